// SPDX-License-Identifier: Apache-2.0
// The pages that browsers get instead of a redirect, in the visitor's language. They contain nothing from the
// request, and only the card from the link.
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import type { LinkCard } from '@shortlink/common/links/link-attributes.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import { bestLanguage } from '../../services/analytics/visitors/language.ts';
import type { TextName } from '../../services/links/domains/site/page-translations.ts';
import { cardTags } from './card-page.ts';
import type { FormName } from './form-pages.ts';
import { PageDesign } from './page-design.ts';
import type { DesignOptions } from './page-design.ts';
import type { Page, Translate } from './page-template.ts';
import { textOf } from './visit-queue.ts';
import type { RequestHead } from './visit-queue.ts';

/** Without an `action`, the form is posted to the URL that the visitor used, including any proxy prefix and the query. */
const form = (text: Translate, content: string): string =>
  `<form method="post">${content}<button class="button primary">${text('continue')}</button></form>`;

function passwordPage(message: TextName): Page {
  const role = message === 'askPassword' ? '' : ' role="alert"';
  const validity = message === 'wrongPassword' ? ' aria-invalid="true"' : '';
  const input = `<input type="password" name="password" autocomplete="off" required autofocus aria-describedby="note"${validity}>`;
  return {
    icon: 'lock',
    title: 'passwordTitle',
    content: (text) => form(text, `<p id="note"${role}>${text(message)}</p><label>${text('password')}${input}</label>`),
  };
}

const notice = (icon: Page['icon'], title: TextName, ...sentences: TextName[]): Page => ({
  icon,
  title,
  content: (text) => `<p>${sentences.map((name) => text(name)).join(' ')}</p>`,
});
const withRetry = (page: Page): Page => ({
  ...page,
  content: (text) => `${page.content(text)}<a class="button primary" href="">${text('retry')}</a>`,
});

export const pages = {
  notFound: notice('search', 'notFoundTitle', 'notFound'),
  scheduled: notice('clock', 'scheduledTitle', 'scheduled'),
  expired: notice('clock', 'expiredTitle', 'expired', 'askSender'),
  usedUp: notice('minus', 'usedUpTitle', 'usedUp', 'askSender'),
  deleted: notice('minus', 'deletedTitle', 'askSender'),
  blocked: notice('ban', 'blockedTitle', 'blocked'),
  unavailable: withRetry(notice('alert', 'unavailableTitle', 'unavailable')),
  rateLimited: withRetry(notice('clock', 'rateLimitedTitle', 'rateLimited')),
  badRequest: notice('alert', 'badRequestTitle', 'badRequest'),
  askPassword: passwordPage('askPassword'),
  wrongPassword: passwordPage('wrongPassword'),
  tooManyAttempts: passwordPage('tooManyAttempts'),
  confirm: { icon: 'arrow', title: 'confirmTitle', content: (text) => form(text, `<p>${text('confirm')}</p>`) },
} satisfies Record<string, Page>;

export interface PageSettings extends DesignOptions {
  readonly hideScheduledLinks?: boolean;
}

export interface RenderedPage {
  readonly body: string;
  readonly policy: string;
  readonly language: string;
}

interface PageRequest {
  readonly head: RequestHead;
  readonly isHead: boolean;
  readonly close: boolean;
  readonly domain?: Domain | undefined;
}

const noSite: DomainSite = {};

/** Returns whether the client asks for HTML by name, as browsers do. */
export function asksForHtml(head: string): boolean {
  return /\r\naccept:[^\r]*text\/html/i.test(head);
}

export class VisitorPages {
  readonly hidesScheduledLinks: boolean;
  readonly #settings: PageSettings;
  /** Each new cluster map has new site objects, so a design cannot become stale. */
  readonly #designs = new WeakMap<DomainSite, PageDesign>();

  constructor(settings: PageSettings = {}) {
    this.hidesScheduledLinks = settings.hideScheduledLinks === true;
    this.#settings = settings;
  }

  /** Adds the page to a response if the client asks for HTML. */
  add(page: keyof typeof pages | Page, { head, isHead, close, domain }: PageRequest) {
    const fields = textOf(head);
    return {
      isHead,
      close,
      html: asksForHtml(fields)
        ? this.render(typeof page === 'string' ? pages[page] : page, fields, domain)
        : undefined,
    };
  }

  /** Fetchers rarely ask for HTML by name, so every client gets the page of a link with a card. */
  addForm(name: FormName, card: LinkCard | undefined, request: PageRequest) {
    if (card === undefined) return this.add(name, request);
    const { head, isHead, close, domain } = request;
    return { isHead, close, html: this.render({ ...pages[name], metadata: cardTags(card) }, textOf(head), domain) };
  }

  render(page: Page, head: string, domain: Domain | undefined): RenderedPage {
    const accepted = Array.from(head.matchAll(/\r\naccept-language:([^\r]*)/gi), ([, value]) => value).join();
    const design = this.#designOf(domain?.site ?? noSite);
    const language = bestLanguage(accepted, design.texts.languages) ?? 'en';
    return { body: design.template.render(page, design.language(language)), policy: design.template.policy, language };
  }

  #designOf(site: DomainSite): PageDesign {
    const design = this.#designs.get(site) ?? new PageDesign(this.#settings, site);
    this.#designs.set(site, design);
    return design;
  }
}

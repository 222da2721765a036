// SPDX-License-Identifier: Apache-2.0
// The pages that browsers get instead of a redirect, in the visitor's language. They contain nothing from the link or
// the request.
import { bestLanguage } from '../../services/visitors/language.ts';
import { PageTemplate } from './page-template.ts';
import type { Branding, Page, Translate } from './page-template.ts';
import { pageTextsOf } from './page-texts.ts';
import type { PageTexts } from './page-texts.ts';
import { translations } from './page-translations.ts';
import type { Language, TextName } from './page-translations.ts';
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

const pages = {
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

const languages = Object.keys(translations) as readonly Language[];

export interface PageSettings extends Branding {
  /** The value of `redirect.texts`. */
  readonly texts?: string;
  readonly hideScheduledLinks?: boolean;
}

export interface RenderedPage {
  readonly body: string;
  readonly policy: string;
  readonly language: Language;
}

interface PageRequest {
  readonly head: RequestHead;
  readonly isHead: boolean;
  readonly close: boolean;
}

export class VisitorPages {
  readonly hidesScheduledLinks: boolean;
  readonly #template: PageTemplate;
  readonly #texts: PageTexts['texts'];

  constructor(settings: PageSettings = {}) {
    this.hidesScheduledLinks = settings.hideScheduledLinks === true;
    this.#template = new PageTemplate(settings);
    this.#texts = pageTextsOf(settings.texts ?? '').texts;
  }

  /** Adds the page to a response if the client asks for HTML by name, as browsers do. */
  add(page: keyof typeof pages | Page, { head, isHead, close }: PageRequest) {
    const fields = textOf(head);
    const isBrowser = /\r\naccept:[^\r]*text\/html/i.test(fields);
    return {
      isHead,
      close,
      html: isBrowser ? this.render(typeof page === 'string' ? pages[page] : page, fields) : undefined,
    };
  }

  render(page: Page, head: string): RenderedPage {
    const accepted = Array.from(head.matchAll(/\r\naccept-language:([^\r]*)/gi), ([, value]) => value).join();
    const language = bestLanguage(accepted, languages) ?? 'en';
    const body = this.#template.render(page, language, this.#texts[language]);
    return { body, policy: this.#template.policy, language };
  }
}

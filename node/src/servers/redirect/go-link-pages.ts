// SPDX-License-Identifier: Apache-2.0
// What go-link domains (`redirect.goLinkDomains`) serve besides links: a page that offers to create an unknown code,
// and an OpenSearch description, with which browsers resolve `go wiki` in the address bar.
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import { isCodePath } from '../../services/links/fields/link-codes.ts';
import { escapeMarkup } from './page-template.ts';
import type { Page, Translate } from './page-template.ts';
import { textOf } from './visit-queue.ts';
import type { RequestHead } from './visit-queue.ts';

/** No code contains `~`. */
export const openSearchPath = '~opensearch.xml';
const shownMaxLength = 100;

export interface GoLinkOptions {
  readonly domains: ReadonlySet<string>;
  /** `api.publicUrl`. If it is empty, pages cannot link to the console. */
  readonly apiUrl: string;
  /** `links.publicUrl`, which may be empty. */
  readonly linksUrl: string;
}

interface Miss {
  readonly path: string;
  readonly head: RequestHead;
  readonly domain?: Domain | undefined;
}

export class GoLinks {
  readonly #options: GoLinkOptions;

  constructor(options: GoLinkOptions) {
    this.#options = options;
  }

  has(domain: Domain | undefined): boolean {
    return this.#options.domains.has(domain?.name ?? defaultDomain);
  }

  /** Returns the page for the root or an unknown path. */
  page({ path, head, domain }: Miss): Page {
    const { base, name } = this.#addressOf(textOf(head), domain);
    const metadata = `<link rel="search" type="application/opensearchdescription+xml" title="${name}" href="${base}/${openSearchPath}">`;
    const domainName = domain?.name ?? defaultDomain;
    if (path === '') {
      const content = (text: Translate): string =>
        `<p>${text('goLinks')}</p>${this.#button(text('browse'), {}, 'primary')}`;
      return { icon: 'arrow', title: 'goLinksTitle', content, metadata };
    }
    const shown = path.length > shownMaxLength ? `${path.slice(0, shownMaxLength).toWellFormed()}…` : path;
    const code = path.toLowerCase();
    const content = (text: Translate): string =>
      `<p>${text('unknownGoLink', `<strong dir="auto">${escapeMarkup(shown)}</strong>`)}</p>` +
      (isCodePath(code) ? this.#button(text('create'), { code, domain: domainName }, 'primary') : '') +
      this.#button(text('search'), { q: code.replace(/(?<=.)\/.*/s, '').slice(0, shownMaxLength) }, '');
    return { icon: 'search', title: 'notFoundTitle', content, metadata };
  }

  openSearch(head: string, domain: Domain | undefined): string {
    const { base, name } = this.#addressOf(head, domain);
    return (
      '<?xml version="1.0" encoding="UTF-8"?>\n<OpenSearchDescription xmlns="http://a9.com/-/spec/opensearch/1.1/">' +
      `<ShortName>${name}</ShortName><Description>Open a go link</Description><InputEncoding>UTF-8</InputEncoding>` +
      `<Url type="text/html" method="get" template="${base}/{searchTerms}"/></OpenSearchDescription>\n`
    );
  }

  #button(label: string, parameters: Record<string, string>, style: string): string {
    const { apiUrl } = this.#options;
    if (apiUrl === '') return '';
    const href = `${apiUrl.replace(/\/+$/, '')}/console/#/?${new URLSearchParams(parameters).toString()}`;
    return `<a class="button ${style}" href="${escapeMarkup(href)}">${label}</a>`;
  }

  /**
   * Returns the base URL of the domain's links and a name for it, both escaped. The request's headers can be trusted
   * here, because the response is not cached and so affects only their sender.
   */
  #addressOf(head: string, domain: Domain | undefined): { readonly base: string; readonly name: string } {
    const configured =
      (domain?.primaryHost ?? domain?.name ?? defaultDomain) === defaultDomain ? this.#options.linksUrl : '';
    const scheme = /\r\nx-forwarded-proto:\s*https/i.test(head) ? 'https' : 'http';
    const host = /\r\nhost:[ \t]*([\w.:[\]-]+)/i.exec(head)?.[1] ?? '';
    // A proxy that serves the links under a path sends the name of the default domain instead of a host.
    const origin =
      host === defaultDomain && domain?.primaryHost !== undefined
        ? `https://${domain.primaryHost}`
        : `${scheme}://${host}`;
    const base = configured.replace(/\/+$/, '') || origin;
    // OpenSearch limits the name to 16 characters.
    return { base: escapeMarkup(base), name: escapeMarkup((URL.parse(base)?.hostname ?? 'go').slice(0, 16)) };
  }
}

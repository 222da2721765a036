// SPDX-License-Identifier: Apache-2.0
// Builds the redirects (`redirect.status`, `redirect.maxAgeSeconds`) and error pages that are sent to visitors.
import { uncached } from '@shortlink/common/links/cache-control.ts';
import type { RedirectStatus } from '@shortlink/common/links/link-attributes.ts';
import type { Clock } from '../../ports/clock.ts';
import { encodeSpaces } from '../../services/links/fields/allowed-urls.ts';
import { preflightMaxAgeSeconds } from '../shared/cors.ts';
import { readyTexts } from '../shared/ready-route.ts';
import { formPages, formPolicy, withFormId } from './form-pages.ts';
import type { FormName } from './form-pages.ts';
import type { RenderedPage } from './visitor-pages.ts';

export type PageStatus = 400 | 403 | 404 | 405 | 408 | 410 | 413 | 414 | 429 | 431 | 503 | 505;

const redirectReasons: Readonly<Record<RedirectStatus, string>> = {
  301: 'Moved Permanently',
  302: 'Found',
  303: 'See Other',
  307: 'Temporary Redirect',
  308: 'Permanent Redirect',
};

const pages: Readonly<
  Record<PageStatus, { readonly reason: string; readonly text: string; readonly fields?: string }>
> = {
  400: { reason: 'Bad Request', text: 'The request is malformed.' },
  403: { reason: 'Forbidden', text: 'Short links cannot be prefetched. Reload the page to open this one.' },
  404: { reason: 'Not Found', text: 'This short link does not exist.' },
  405: {
    reason: 'Method Not Allowed',
    text: 'Only GET and HEAD requests are supported.',
    fields: 'Allow: GET, HEAD\r\n',
  },
  408: { reason: 'Request Timeout', text: 'The request timed out.' },
  410: { reason: 'Gone', text: 'This link has been removed or has expired.' },
  413: { reason: 'Content Too Large', text: 'The request must not have a body.' },
  414: { reason: 'URI Too Long', text: 'The URL is too long.' },
  429: { reason: 'Too Many Requests', text: 'Your network has requested too many unknown links. Try again later.' },
  431: { reason: 'Request Header Fields Too Large', text: 'The request headers are too large.' },
  503: {
    reason: 'Service Unavailable',
    text: 'The service is temporarily unavailable. Please try again in a moment.',
    fields: 'Retry-After: 1\r\n',
  },
  505: { reason: 'HTTP Version Not Supported', text: 'Only HTTP/1.0 and HTTP/1.1 are supported.' },
};

/** The options `redirect.noindex` and `redirect.corsOrigin`. */
export interface HeaderSettings {
  readonly noindex?: boolean;
  readonly corsOrigin?: string;
}

export interface ResponseOptions {
  readonly headers?: HeaderSettings | undefined;
  readonly status: RedirectStatus;
  /** How long clients may cache a redirect. 0 disables caching (no-store). */
  readonly maxAgeSeconds: number;
  readonly clock: Clock;
}

interface PageResponse {
  readonly isHead: boolean;
  readonly close: boolean;
  readonly retryAfterMs?: number | undefined;
  /** The page for a browser, which replaces the minimal body. */
  readonly html?: RenderedPage | undefined;
}

interface RedirectRequest {
  readonly close: boolean;
  readonly form?: string | undefined;
}

const closeField = 'Connection: close\r\n';
/**
 * Matches a URL whose characters are all safe in the Location header. In a URL from the WHATWG parser, the only unsafe
 * character that can occur is the space.
 */
const printableAscii = /^[!-~]+$/;

/** Builds complete HTTP responses as Latin-1 text. The parts of a redirect that do not depend on the link are precomputed. */
export class Responses {
  readonly #options: ResponseOptions;
  readonly #redirectStart: string;
  readonly #corsField: string;
  readonly #redirectFields: string;
  #second = -1;
  #dateField = '';
  /** The text after the URL, for redirects that may be cached for `maxAgeSeconds`. */
  #redirectEnd = '';

  constructor(options: ResponseOptions) {
    this.#options = options;
    this.#redirectStart = redirectStart(options.status);
    const { noindex = true, corsOrigin = '' } = options.headers ?? {};
    // Browsers compare the value with their serialized origin, which has no capitals, default port or trailing slash.
    this.#corsField = corsOrigin && `Access-Control-Allow-Origin: ${URL.parse(corsOrigin)?.origin ?? corsOrigin}\r\n`;
    this.#redirectFields = `${noindex ? 'X-Robots-Tag: noindex\r\n' : ''}${this.#corsField}Content-Length: 0\r\n`;
  }

  /**
   * Builds a redirect that is not cached beyond the link's expiry. Returns undefined if the URL is unsafe in a header.
   */
  redirect(url: string, expiresAtMs: number | undefined, close: boolean, status?: RedirectStatus): string | undefined {
    const location = locationOf(url);
    if (location === undefined) return undefined;
    const nowMs = this.#tick();
    const { maxAgeSeconds } = this.#options;
    const secondsLeft = expiresAtMs === undefined ? maxAgeSeconds : Math.floor((expiresAtMs - nowMs) / 1000);
    const end = secondsLeft >= maxAgeSeconds ? this.#redirectEnd : this.#endWithMaxAge(secondsLeft);
    const start = status === undefined ? this.#redirectStart : redirectStart(status);
    return `${start}${location}${end}${close ? closeField : ''}\r\n`;
  }

  /** Builds a redirect from stale data. It is not cacheable, and reports the data's age in the `Age` header. */
  staleRedirect(url: string, ageMs: number, close: boolean): string | undefined {
    return this.temporaryRedirect(url, { close }, ageMs);
  }

  /**
   * Builds a redirect that is never cached. It ignores the configured status, because clients would cache a permanent
   * redirect despite no-store. After a form submission the status is 303, so that the password is not forwarded.
   */
  temporaryRedirect(url: string, { close, form }: RedirectRequest, ageMs?: number): string | undefined {
    const location = locationOf(url);
    if (location === undefined) return undefined;
    this.#tick();
    const age = ageMs === undefined ? '' : `Age: ${Math.ceil(ageMs / 1000)}\r\n`;
    const fields = `${this.#endWithMaxAge(0)}${age}${close ? closeField : ''}`;
    return `HTTP/1.1 ${form === undefined ? '302 Found' : '303 See Other'}\r\nLocation: ${location}${fields}\r\n`;
  }

  form(name: FormName, response: PageResponse, id?: string): string {
    const { status, body } = formPages[name];
    const withId = (html: string): string => (id === undefined ? html : withFormId(html, id));
    const html = response.html && { ...response.html, body: withId(response.html.body) };
    return this.#html(`${status}\r\n`, { body: withId(body), policy: formPolicy }, { ...response, html });
  }

  /** Builds an error page. It is never cached (no-store), because a link with this code may be created at any time. */
  page(status: PageStatus, response: PageResponse): string {
    const { reason, text, fields = '' } = pages[status];
    const body = `<!doctype html><html lang="en"><meta charset="utf-8"><title>${reason}</title><h1>${status} ${reason}</h1><p>${text}</p></html>\n`;
    return this.#html(`${status} ${reason}\r\n${fields}`, { body, policy: "default-src 'none'" }, response);
  }

  preview(html: RenderedPage, { isHead, close }: PageResponse): string {
    return this.#html('200 OK\r\n', html, { isHead, close, html });
  }

  /** No cache may store the page. `Vary` also keeps it from people if a cache is configured to ignore that. */
  card(html: RenderedPage, { isHead, close }: PageResponse): string {
    return this.#html('200 OK\r\n', html, { isHead, close, html }, ', User-Agent');
  }

  /** Permits a script's request with any header, without a lookup. Returns undefined if no origin is allowed. */
  preflight(): string | undefined {
    if (this.#corsField === '') return undefined;
    this.#tick();
    // The wildcard does not cover Authorization.
    const allowed = 'Access-Control-Allow-Methods: GET, HEAD\r\nAccess-Control-Allow-Headers: *, Authorization\r\n';
    const caching = `Access-Control-Max-Age: ${preflightMaxAgeSeconds}\r\nCache-Control: ${uncached}\r\n`;
    return `HTTP/1.1 204 No Content\r\n${this.#corsField}${allowed}${caching}${this.#dateField}${closeField}\r\n`;
  }

  readiness(status: keyof typeof readyTexts, response: PageResponse): string {
    const line = `${status} ${status === 200 ? 'OK' : pages[status].reason}`;
    return this.#uncached(`${line}\r\nContent-Type: text/plain\r\n`, '', readyTexts[status], response);
  }

  json(text: string, response: PageResponse): string {
    const start = '200 OK\r\nContent-Type: application/json\r\n';
    return this.#uncached(start, 'X-Content-Type-Options: nosniff\r\n', Buffer.from(text).toString('latin1'), response);
  }

  openSearch(xml: string, response: PageResponse): string {
    return this.#uncached('200 OK\r\nContent-Type: application/opensearchdescription+xml\r\n', '', xml, response);
  }

  #html(
    start: string,
    minimal: { readonly body: string; readonly policy: string },
    response: PageResponse,
    alsoVariesBy = '',
  ): string {
    const { body, policy, language } = response.html ?? { ...minimal, language: 'en' };
    const negotiation = `Content-Language: ${language}\r\nVary: Accept, Accept-Language${alsoVariesBy}\r\n`;
    const fields = `X-Robots-Tag: noindex\r\nX-Content-Type-Options: nosniff\r\nContent-Security-Policy: ${policy}\r\n${negotiation}`;
    return this.#uncached(`${start}Content-Type: text/html; charset=utf-8\r\n`, fields, body, response);
  }

  /** `start` begins with the status code, and `body` has one character per byte. */
  #uncached(start: string, fields: string, body: string, { isHead, close, retryAfterMs }: PageResponse): string {
    this.#tick();
    const end = `${this.#dateField}${retryField(retryAfterMs)}${close ? closeField : ''}\r\n${isHead ? '' : body}`;
    return `HTTP/1.1 ${start}Content-Length: ${body.length}\r\nCache-Control: ${uncached}\r\n${fields}${this.#corsField}${end}`;
  }

  #endWithMaxAge(seconds: number): string {
    const cache = seconds > 0 ? `private, max-age=${seconds}` : uncached;
    return `\r\nCache-Control: ${cache}\r\n${this.#redirectFields}${this.#dateField}`;
  }

  #tick(): number {
    const nowMs = this.#options.clock.nowMs();
    const second = Math.floor(nowMs / 1000);
    if (second !== this.#second) {
      this.#second = second;
      this.#dateField = `Date: ${new Date(second * 1000).toUTCString()}\r\n`;
      this.#redirectEnd = this.#endWithMaxAge(this.#options.maxAgeSeconds);
    }
    return nowMs;
  }
}

function locationOf(url: string): string | undefined {
  if (printableAscii.test(url)) return url;
  const encoded = encodeSpaces(url);
  return printableAscii.test(encoded) ? encoded : undefined;
}

function redirectStart(status: RedirectStatus): string {
  return `HTTP/1.1 ${status} ${redirectReasons[status]}\r\nLocation: `;
}

function retryField(retryAfterMs: number | undefined): string {
  return retryAfterMs === undefined ? '' : `Retry-After: ${Math.ceil(retryAfterMs / 1000)}\r\n`;
}

// SPDX-License-Identifier: Apache-2.0
// Describes the visitor behind a request: person, bot or link preview, device, browser, country and referrer. It needs
// only the request head and the peer address, so any thread can use it. The result never contains an address.
import type { VisitorTraits } from '@shortlink/common/links/redirect-rules.ts';
import type { Geolocator } from '../../../ports/geolocator.ts';
import { fetchesCards } from './card-fetchers.ts';
import { languageHeaderMaxLength, preferredLanguage } from './language.ts';
import { referrerHost } from './referrer.ts';
import { classifyUserAgent, userAgentMaxLength } from './user-agent.ts';
import type { UserAgent } from './user-agent.ts';

export interface Visitor extends UserAgent {
  /** ISO 3166-1 alpha-2. */
  readonly country?: string | undefined;
  /** True if the query has the parameter `qr`, which the console adds to the short URL in QR codes. */
  readonly isScan?: boolean | undefined;
  readonly hasReferrer: boolean;
  /** Undefined if there is no referrer, or if it has no usable host name. */
  readonly referrerHost?: string | undefined;
}

const cachedHeadersMax = 4096;
const scanRequest = /^\s*\S+ [^\s?]*\?(?:\S*&)?qr=?[& ]/;
const userAgentField = /\r\nuser-agent:[ \t]*([^\r]*)/i;
const usedNames = /\r\n(?:user-agent|accept-language|referer|x-forwarded-for|(?:sec-|x-)?purpose|x-moz):/gi;

const fetcherOf = memoize((header) => ({ fetchesCards: fetchesCards(header) }), userAgentMaxLength);

/** Whether a chat or social app requests the link in order to show its card. */
export function isCardRequest(head: string): boolean {
  return fetcherOf(userAgentField.exec(head)?.[1] ?? '').fetchesCards;
}

export class VisitorClassifier {
  readonly #geolocator: Geolocator;
  readonly #agentOf = memoize(classifyUserAgent, userAgentMaxLength);
  readonly #languagesOf = memoize(preferredLanguage, languageHeaderMaxLength);

  constructor(geolocator: Geolocator) {
    this.#geolocator = geolocator;
  }

  /** `head` is a well-formed HTTP/1.x request head, decoded as Latin-1. */
  classify(head: string, peerAddress: string): Visitor {
    const { userAgent, referrer: given, forwardedFor, isPrefetch } = fieldsOf(head);
    const { kind, device, system, browser, app } = this.#agentOf(userAgent);
    const isHead = head.trimStart().startsWith('HEAD ');
    // The referrer of a submitted form is the short link itself.
    const referrer = head.trimStart().startsWith('POST ') ? '' : given;
    const host = referrerHost(referrer);
    return {
      // A person cannot follow a link with HEAD, and may never open a page that is prefetched or previewed.
      kind: kind !== 'person' ? kind : isHead ? 'bot' : isPrefetch ? 'preview' : kind,
      device,
      system,
      browser,
      app,
      country: this.#geolocator.countryOf(peerAddress, forwardedFor, head),
      isScan: scanRequest.test(head),
      hasReferrer: referrer !== '',
      referrerHost: host && detached(host),
    };
  }

  /** Returns the values that redirect rules are compared with. */
  traitsOf(head: string, peerAddress: string): VisitorTraits {
    const { userAgent, languages, forwardedFor } = fieldsOf(head);
    const { device, system } = this.#agentOf(userAgent);
    const country = this.#geolocator.countryOf(peerAddress, forwardedFor, head);
    return {
      devices: [device, system].filter((value) => value !== undefined),
      languages: this.#languagesOf(languages),
      countries: country === undefined ? [] : [country],
    };
  }
}

/** Caches the results of a header parser that reads at most `maxLength` characters. */
export function memoize<T extends object>(parse: (header: string) => T, maxLength: number): (header: string) => T {
  const results = new Map<string, T>();
  return (header) => {
    let result = results.get(header.slice(0, maxLength));
    if (result === undefined) {
      if (results.size >= cachedHeadersMax) results.clear();
      const text = detached(header.slice(0, maxLength));
      result = parse(text);
      results.set(text, result);
    }
    return result;
  };
}

/** Copies a substring. V8 would otherwise keep the whole request head, with its cookies and addresses, in memory. */
function detached(text: string): string {
  return ` ${text}`.slice(1);
}

export function fieldsOf(head: string) {
  const fields = { userAgent: '', languages: '', referrer: '', forwardedFor: '', isPrefetch: false };
  // Unlike `matchAll`, `test` allocates nothing. It leaves `lastIndex` after the colon, and resets it at the end.
  while (usedNames.test(head)) {
    const colon = usedNames.lastIndex - 1;
    const end = head.indexOf('\r', colon);
    const name = head.slice(head.lastIndexOf('\n', colon) + 1, colon).toLowerCase();
    const value = head.slice(colon + 1, end === -1 ? head.length : end);
    if (name === 'user-agent') fields.userAgent = value.trim();
    else if (name === 'accept-language') fields.languages += `,${value}`;
    else if (name === 'referer') fields.referrer = value.trim();
    else if (name === 'x-forwarded-for') fields.forwardedFor += `,${value}`;
    else fields.isPrefetch ||= /prefetch|prerender|preview/i.test(value);
  }
  return fields;
}

// SPDX-License-Identifier: Apache-2.0
// Fetches the title of a destination, which the console suggests for a new link. Creating a link never calls it.
// Redirects are followed one hop at a time, so that the destination policy and the sender's address policy apply to
// each. The result does not say why there is no title, because that would reveal which hosts and ports exist.
import { ServiceError } from '@shortlink/common/errors.ts';
import { RateLimiter } from '@shortlink/common/throttling/rate-limiter.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Content, HttpSender } from '../../../ports/http-sender.ts';
import { checkUrl, parseDestination } from '../fields/allowed-urls.ts';
import type { DestinationPolicy } from '../fields/allowed-urls.ts';
import { CookieJar } from '../link-check/cookie-jar.ts';
import { nextHop } from '../link-check/next-hop.ts';

export interface TitleDependencies {
  readonly sender: Pick<HttpSender, 'send'>;
  readonly clock: Clock;
  readonly destinations: DestinationPolicy;
  readonly userAgent: string;
}

/** Covers all redirects. */
const totalTimeoutMs = 3000;
const maxRedirects = 5;
const read = { contentType: /^\s*(?:text\/html|application\/xhtml\+xml)/i, maxBytes: 2 ** 20 };
const callerRate = { perSecond: 30 / 60, burst: 30 };
const maxConcurrent = 16;

export class Titles {
  readonly #dependencies: TitleDependencies;
  readonly #callers = new RateLimiter(10_000);
  #running = 0;

  constructor(dependencies: TitleDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws ServiceError invalid, rateLimited or overloaded */
  async fetch(url: string, callerId: string): Promise<string | undefined> {
    const { clock, destinations } = this.#dependencies;
    const first = new URL(checkUrl(url, destinations));
    if (this.#running >= maxConcurrent)
      throw new ServiceError('overloaded', `this node is already fetching ${maxConcurrent} titles; try again later`);
    const retryAfterMs = this.#callers.take(callerId, callerRate, clock.monotonicMs());
    if (retryAfterMs > 0)
      throw new ServiceError('rateLimited', `a caller may fetch ${callerRate.burst} titles a minute`, { retryAfterMs });
    this.#running++;
    try {
      const content = await this.#download(first);
      // The table of HTML entities is loaded on first use, because most nodes never need it.
      return content && (await import('./html-title.ts')).titleOf(content);
    } finally {
      this.#running--;
    }
  }

  async #download(first: URL): Promise<Content | undefined> {
    const { sender, clock, destinations, userAgent } = this.#dependencies;
    const deadlineMs = clock.monotonicMs() + totalTimeoutMs;
    const jar = new CookieJar();
    let url: URL | null | undefined = first;
    for (let hop = 0; url && hop <= maxRedirects; hop++) {
      const { href, protocol } = url;
      const timeoutMs = Math.floor(deadlineMs - clock.monotonicMs());
      if (timeoutMs <= 0 || !/^https?:$/.test(protocol) || !parseDestination(href, destinations).ok) return undefined;
      const headers = {
        'user-agent': userAgent,
        accept: 'text/html',
        'accept-encoding': 'identity',
        ...jar.headersFor(href),
      };
      const result = await sender.send({ method: 'GET', url: href, headers, timeoutMs, read });
      if (result.kind !== 'response') return undefined;
      if (result.content !== undefined) return result.content;
      jar.store(href, result.setCookies ?? []);
      url = nextHop(result, href);
    }
    return undefined;
  }
}

// SPDX-License-Identifier: Apache-2.0
import { CookieJar as Cookies } from 'tough-cookie';

const maxCookiesPerResponse = 50;

/**
 * Holds the cookies of one chain of redirects, because some sites redirect until a cookie comes back. Paths are
 * ignored, because the library never matches one that has a percent escape, and the jar holds no credentials.
 */
export class CookieJar {
  readonly #cookies = new Cookies(undefined, { looseMode: true });

  store(url: string, setCookies: readonly string[]): void {
    for (const line of setCookies.slice(0, maxCookiesPerResponse))
      this.#cookies.setCookieSync(line, url, { ignoreError: true });
  }

  headersFor(url: string): { readonly cookie?: string } {
    const cookie = this.#cookies.getCookieStringSync(url, { allPaths: true });
    return cookie === '' ? {} : { cookie };
  }
}

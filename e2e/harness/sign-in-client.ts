// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';

/** Returns the absolute URL to which a response redirects. */
export function target(response: Response): string {
  return new URL(response.headers.get('location') ?? assert.fail(`status ${response.status}`), response.url).href;
}

/** Signs in through `startOidcProvider` as a browser would, one redirect at a time. */
export class SignInClient {
  readonly cookies = new Map<string, string>();
  readonly #api: string;

  constructor(publicUrl: string) {
    this.#api = `${publicUrl}/api/v1`;
  }

  async get(url: string): Promise<Response> {
    return this.#keepCookies(await fetch(url, { redirect: 'manual', headers: this.#headers() }));
  }

  /** Accepts an invitation, and returns the status. */
  async accept(token: string): Promise<number> {
    const headers = { ...this.#headers(), 'content-type': 'application/json' };
    const body = JSON.stringify({ token, retryKey: crypto.randomUUID() });
    return this.#keepCookies(await fetch(`${this.#api}/session:accept`, { method: 'POST', headers, body })).status;
  }

  #keepCookies(response: Response): Response {
    for (const [pair = ''] of response.headers.getSetCookie().map((line) => line.split(';')))
      this.cookies.set(pair.slice(0, pair.indexOf('=')), pair);
    return response;
  }

  async login(next = ''): Promise<Response> {
    return this.get(`${this.#api}/session:login?next=${encodeURIComponent(next)}`);
  }

  /** Signs in at the provider, and returns the callback URL without opening it. */
  async callbackUrl(account: string, next?: string): Promise<string> {
    const page = target(await this.get(target(await this.login(next))));
    return target(await this.get(target(await this.get(`${page}?account=${account}`))));
  }

  async signIn(account: string, next?: string): Promise<Response> {
    return this.get(await this.callbackUrl(account, next));
  }

  async createKey(name: string): Promise<{ readonly id: string; readonly token: string }> {
    const headers = { ...this.#headers(), 'content-type': 'application/json' };
    const response = await fetch(`${this.#api}/personal-keys`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ name }),
    });
    assert.equal(response.status, 201);
    return response.json() as never;
  }

  async session(): Promise<{ readonly userId?: string; readonly status?: number }> {
    return (await this.get(`${this.#api}/session`)).json() as never;
  }

  #headers(): Record<string, string> {
    return { cookie: [...this.cookies.values()].join('; '), 'x-shortlink-session': '1' };
  }
}

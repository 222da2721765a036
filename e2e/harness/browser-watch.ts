// SPDX-License-Identifier: Apache-2.0
// Runs a watch through the `EventSource` of a browser page.
import type { Page } from 'playwright-core';

export interface SeenEvent {
  /** `closed` means that the `EventSource` has stopped reconnecting. */
  readonly type: 'open' | 'change' | 'mark' | 'reset' | 'closed';
  readonly data?: Readonly<Record<string, unknown>>;
}

const script = (url: string, withCredentials: boolean): string => `
const source = new EventSource(${JSON.stringify(url)}, { withCredentials: ${withCredentials} });
source.addEventListener('open', () => tell({ type: 'open' }));
source.addEventListener('error', () => source.readyState === EventSource.CLOSED && tell({ type: 'closed' }));
for (const type of ['change', 'mark', 'reset'])
  source.addEventListener(type, ({ data }) => tell({ type, data: JSON.parse(data) }));
`;

export class BrowserWatch {
  readonly events: SeenEvent[] = [];
  readonly #page: Page;
  readonly #url: string;

  private constructor(page: Page, url: string) {
    this.#page = page;
    this.#url = url;
  }

  static async open(page: Page, url: string, { withCredentials = false } = {}): Promise<BrowserWatch> {
    const watch = new BrowserWatch(page, url);
    await page.exposeFunction('tell', (event: SeenEvent) => watch.events.push(event));
    await page.addScriptTag({ content: script(url, withCredentials) });
    return watch;
  }

  count(type: SeenEvent['type']): number {
    return this.events.filter((event) => event.type === type).length;
  }

  /** Makes the page exchange a bearer token for a cookie that carries the given grants. */
  async renew(token: string, grants: readonly string[]): Promise<void> {
    const request = {
      url: new URL('/api/v1/tokens', this.#url).href,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ grants, cookie: true }),
    };
    await this.#page.evaluate(async ({ url, headers, body }) => {
      const answer = await fetch(url, { method: 'POST', credentials: 'include', headers, body });
      if (!answer.ok) throw new Error(await answer.text());
    }, request);
  }
}

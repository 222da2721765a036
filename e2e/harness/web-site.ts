// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, Page } from 'playwright-core';

export interface WebSite extends Disposable {
  readonly origin: string;
  /** Opens a page with its own cookies and connections. */
  open(browser: Browser): Promise<Page>;
}

/**
 * Serves an empty page and the given scripts, which are keyed by path. The site's origin differs from the origins of
 * all nodes.
 */
export async function startWebSite(scripts?: ReadonlyMap<string, Buffer>): Promise<WebSite> {
  const server = createServer(({ url = '' }, response) => {
    const script = scripts?.get(url);
    response.setHeader('content-type', script === undefined ? 'text/html' : 'text/javascript');
    response.end(script ?? '<!doctype html>');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    origin,
    open: async (browser) => {
      const page = await browser.newPage();
      await page.goto(origin);
      return page;
    },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

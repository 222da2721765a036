// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { stripTypeScriptTypes } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { root } from './program.ts';

export interface WebSite extends Disposable {
  readonly origin: string;
  /** Each page has cookies and connections of its own. */
  open(browser: Browser): Promise<Page>;
}

const sources = join(root, 'client', 'src');

/** Serves an empty page, and the client as `/index.ts`, from another origin than that of any node. */
export async function startWebSite(): Promise<WebSite> {
  const server = createServer(({ url }, response) => {
    const file = readdirSync(sources).find((name) => url === `/${name}`);
    response.setHeader('content-type', file === undefined ? 'text/html' : 'text/javascript');
    response.end(
      file === undefined ? '<!doctype html>' : stripTypeScriptTypes(readFileSync(join(sources, file), 'utf8')),
    );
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

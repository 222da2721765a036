// SPDX-License-Identifier: Apache-2.0
// Starts real nodes and Chromium for the tests of one file.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Shortlink } from '@shortlink/client';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeEach, expect, onTestFinished } from 'vitest';
import { startBrowser } from '../../harness/browser.ts';
import { TestCluster } from '../../harness/test-cluster.ts';
import type { ClusterOptions } from '../../harness/test-cluster.ts';

export const adminToken = 'admin-token-of-the-console-tests';

export interface Site {
  readonly cluster: TestCluster;
  /** An API client with admin permissions, independent of the browser session. */
  readonly api: Shortlink['api'];
  /** Opens a route in a new browser profile. The test fails on a script error, a CSP violation or a request outside `baseURL`. */
  open(route?: string, options?: BrowserContextOptions): Promise<Page>;
  /** Requests a short link and returns its destination, or the HTTP status if the response is not a redirect. */
  visit(code: string, userAgent?: string): Promise<string | number>;
}

export function useSite({ authentication, ...options }: Partial<ClusterOptions> & { authentication: boolean }): Site {
  let browser: Browser;
  let cluster: TestCluster;
  beforeEach(async ({ skip }) => {
    browser ??= await startBrowser(skip);
    cluster ??= await startCluster(options, authentication);
  });
  afterAll(async () => {
    await browser?.close();
    await cluster?.[Symbol.asyncDispose]();
  });
  return {
    get cluster() {
      return cluster;
    },
    get api() {
      return connect({ nodes: [cluster.node(0).api], token: authentication ? adminToken : undefined }).api;
    },
    open: async (route = '/', more = {}) => openPage(browser, route, { baseURL: `${cluster.node(0).api}/`, ...more }),
    visit: async (code, userAgent = 'node') => {
      const response = await fetch(`${cluster.node(0).redirect}/${code}`, {
        redirect: 'manual',
        headers: { 'user-agent': userAgent },
      });
      return response.headers.get('location') ?? response.status;
    },
  };
}

async function startCluster(options: Partial<ClusterOptions>, authentication: boolean): Promise<TestCluster> {
  const data = mkdtempSync(join(tmpdir(), 'shortlink-console-'));
  writeFileSync(join(data, 'token'), adminToken);
  const set = (options.set ?? []).concat(authentication ? `auth.adminTokenFile=${join(data, 'token')}` : []);
  return TestCluster.start({ nodes: 1, shards: 2, ...options, data, set });
}

async function openPage(
  browser: Browser,
  route: string,
  options: BrowserContextOptions & { baseURL: string },
): Promise<Page> {
  const context = await browser.newContext({
    reducedMotion: 'reduce',
    permissions: ['clipboard-read', 'clipboard-write'],
    ...options,
  });
  const page = await context.newPage();
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(error.message));
  page.on('console', (message) => {
    if (/Content Security Policy|Trusted/.test(message.text())) problems.push(message.text());
  });
  page.on('request', (request) => {
    if (
      !request
        .url()
        .replace(/^blob:/, '')
        .startsWith(options.baseURL)
    )
      problems.push(`requested ${request.url()}`);
  });
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') console.log(await page.locator('body').ariaSnapshot());
    await context.close();
    expect(problems).toEqual([]);
  });
  await page.goto(`console#${route}`);
  return page;
}

// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { BrowserWatch } from '../harness/browser-watch.ts';
import { startBrowser } from '../harness/browser.ts';
import { TcpProxy } from '../harness/tcp-proxy.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';
import { startWebSite } from '../harness/web-site.ts';

const grants = ['watch prefix=k'];
const serverToken = 'token-of-the-server';
const line = `api ${createHash('sha256').update(serverToken).digest('hex')} server\n`;

interface Issued {
  readonly id: string;
  readonly token: string;
  readonly expiresAt: string;
}

async function sendRequest(method: string, url: string, body: unknown): Promise<Response> {
  const headers = { authorization: `Bearer ${serverToken}`, 'content-type': 'application/json' };
  return fetch(url, { method, headers, body: JSON.stringify(body) });
}

/**
 * Issues a token in the same way as a web application's backend. The request is retried because a new cluster has no
 * signing keys yet.
 */
async function issue(node: TestNode, ttlSeconds: number): Promise<Issued> {
  let issued: Issued | undefined;
  await eventually('a signed token', async () => {
    const response = await sendRequest('POST', `${node.api}/api/v1/tokens`, { grants, ttlSeconds });
    if (response.ok) issued = (await response.json()) as Issued;
    return response.ok;
  });
  return issued ?? expect.fail('no token');
}

it('an EventSource survives a node shutdown and token renewals, and closes when its token is revoked', async ({
  skip,
}) => {
  await using browser = await startBrowser(skip);
  using site = await startWebSite();
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-tokens-'));
  using _ = { [Symbol.dispose]: () => rmSync(directory, { recursive: true }) };
  const tokensFile = join(directory, 'tokens');
  writeFileSync(tokensFile, line);
  const set = [
    'shutdown.lameDuckMs=500',
    `auth.tokensFile=${tokensFile}`,
    `live.origins=${site.origin}`,
    'log.level=trace',
  ];
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
  const [first, second, third] = [cluster.node(0), cluster.node(1), cluster.node(2)];
  const portOf = ({ live }: TestNode): number => Number(new URL(live).port);
  await using balancer = await TcpProxy.open({ host: '127.0.0.1', port: portOf(first) });
  // Open the tabs before issuing the first token. Otherwise, opening them would use up part of the token's lifetime.
  const [tab, otherTab] = [await site.open(browser), await site.open(browser)];
  const watch = async (page: Page, url: string) => BrowserWatch.open(page, url, { withCredentials: true });

  // Each token is signed by one node and verified by another.
  const inQuery = await issue(third, 15);
  const page = await watch(
    tab,
    `http://127.0.0.1:${balancer.port}/api/v1/watch?prefix=k&access_token=${inQuery.token}`,
  );
  let written = 0;
  const expectWriteDelivered = async (): Promise<void> => {
    const key = `k${written++}`;
    await eventually(`${key} to be written`, async () => {
      return (await sendRequest('PUT', `${third.api}/api/v1/keys/${key}`, { value: 'v' })).ok;
    });
    await eventually(`${key} to be reported`, () => page.events.some(({ data }) => data?.['id'] === key));
  };
  await expectWriteDelivered();

  const cookies: Issued[] = [];
  const renew = async (): Promise<void> => {
    // This lifetime gives the page enough time to reconnect twice after the previous token has expired.
    const next = await issue(third, 23);
    await page.renew(next.token, grants);
    cookies.push(next);
  };
  const untilExpired = async ({ expiresAt }: Issued): Promise<void> =>
    eventually('the token to expire', () => Date.now() > Date.parse(expiresAt));
  balancer.retarget(portOf(second));
  await first.terminate();
  await renew();
  await untilExpired(inQuery);
  await expectWriteDelivered();
  await renew();
  await untilExpired(cookies[0] ?? inQuery);
  await expectWriteDelivered();
  expect([page.count('closed'), page.count('reset')]).toEqual([0, 0]);

  const denied = await issue(third, 900);
  const deniedPage = await watch(otherTab, `${second.live}/api/v1/watch?prefix=k&access_token=${denied.token}`);
  await eventually('the watch on the second page to start', () => deniedPage.count('mark') > 0);
  // Revoking a token also revokes the cookie that was obtained with it.
  await deniedPage.renew(denied.token, grants);
  await renew();
  expect((await sendRequest('DELETE', `${third.api}/api/v1/tokens/${denied.id}`, undefined)).status).toBe(204);
  await eventually('the watch with the revoked token to be closed', () => deniedPage.count('closed') === 1);
  await expectWriteDelivered();

  const seen = [first, second, third].map(({ log }) => log);
  for (const { ops } of [second, third]) seen.push(await (await fetch(`${ops}/metrics`)).text());
  for (const { token } of [inQuery, ...cookies])
    for (const text of seen) expect(text.includes(token) || text.includes(token.slice(-40))).toBe(false);

  writeFileSync(tokensFile, line.replace('server', 'another one'));
  await eventually('the watch on the first page to be closed', () => page.count('closed') === 1);
});

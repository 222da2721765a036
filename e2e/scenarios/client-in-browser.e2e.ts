// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, JSHandle } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { ConnectOptions, Shortlink } from '../../client/src/index.ts';
import { compileClient } from '../../tools/package/client.ts';
import { startBrowser } from '../harness/browser.ts';
import { root } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { startWebSite } from '../harness/web-site.ts';
import type { WebSite } from '../harness/web-site.ts';

const token = 'token-of-the-page';
const stack = new AsyncDisposableStack();
const scripts = new Map<string, Buffer>();
let site: WebSite;
let cluster: TestCluster;

beforeAll(async () => {
  const directory = stack.adopt(mkdtempSync(join(tmpdir(), 'shortlink-page-')), (path) =>
    rmSync(path, { recursive: true }),
  );
  const tokensFile = join(directory, 'tokens');
  writeFileSync(tokensFile, `api ${createHash('sha256').update(token).digest('hex')} page\n`);
  compileClient(root, directory);
  for (const file of globSync('*.js', { cwd: directory })) scripts.set(`/${file}`, readFileSync(join(directory, file)));
  site = stack.use(await startWebSite(scripts));
  const set = [`auth.tokensFile=${tokensFile}`, `live.origins=${site.origin}`];
  cluster = stack.use(await TestCluster.start({ nodes: 3, shards: 2, set }));
  for (const { api } of cluster.nodes) {
    const stream = connect({ nodes: [api], token }).stream('first');
    await eventually('a node to accept appends', async () => stream.append(0).then(Boolean, () => false));
  }
}, 300_000);
afterAll(async () => stack.disposeAsync(), 300_000);

async function connectPage(
  browser: Browser,
  options: Partial<ConnectOptions> = {},
  from = site,
): Promise<JSHandle<Shortlink>> {
  const [nodes, live] = [cluster.nodes.map((node) => node.api), cluster.nodes.map((node) => node.live)];
  const all = JSON.stringify({ nodes, live, token, timeoutMs: 30_000, ...options });
  return (await from.open(browser)).evaluateHandle(`import('/index.js').then(({ connect }) => connect(${all}))`);
}

/**
 * Makes the page follow a stream. Returns a function that lists the values received so far. If an error stopped the
 * consumer, the list ends with that error.
 */
async function follow(client: JSHandle<Shortlink>, stream: string) {
  const got = await client.evaluateHandle((shortlink, name) => {
    const values: unknown[] = [];
    (async () => {
      for await (const { messages } of shortlink.stream(name).follow())
        values.push(...messages.map(({ value }) => value));
    })().catch((error: unknown) => values.push(String(error)));
    return values;
  }, stream);
  return async () => got.jsonValue();
}

const pollOptions = { timeout: 60_000 };

it('a page from an allowed origin writes and reads links, keys and streams', async ({ skip }) => {
  await using browser = await startBrowser(skip);
  const client = await connectPage(browser);
  const seen = await client.evaluate(async ({ links, keys, stream }) => {
    await links.create({ code: 'hello', url: 'https://example.com/' });
    await links.get('hello');
    await links.update('hello', { url: 'https://example.com/new' });
    await keys.set('grüße/1', '👋');
    const log = stream('{hello}.log');
    const numbers = await log.appendAll(['a', 'b', 'c', 'd']);
    await log.trim(2);
    await log.deleteMessage(3);
    await log.keep({ messages: 10 });
    const refusal = await log.set(1, 'e').catch((error: unknown) => (error as { status: number }).status);
    await log.close();
    const values = [];
    for await (const value of log.read({ from: 2 })) values.push(value);
    await log.delete();
    return { link: await links.get('hello'), key: await keys.get('grüße/1'), numbers, refusal, values };
  });
  expect(seen).toMatchObject({
    link: { url: 'https://example.com/new' },
    key: { value: '👋' },
    numbers: { firstNumber: 1, nextNumber: 5 },
    refusal: 412,
    values: ['b', 'd'],
  });
});

it('a page from an origin that is not allowed cannot write', async ({ skip }) => {
  await using browser = await startBrowser(skip);
  using other = await startWebSite(scripts);
  const client = await connectPage(browser, { timeoutMs: 10_000 }, other);
  await expect(client.evaluate(async ({ keys }) => keys.set('foreign', 'x'))).rejects.toThrow('Failed to fetch');
  expect(await connect({ nodes: [cluster.node(0).api], token }).keys.get('foreign')).toBeUndefined();
});

it.for([
  [{ live: undefined }, 'pass connect({ nodes, live })'],
  [{ token: 'wrong' }, 'ShortlinkError'],
] as const)('a page gets a descriptive error when it connects with %o', async ([options, cause], { skip }) => {
  await using browser = await startBrowser(skip);
  const client = await connectPage(browser, options);
  await expect(client.evaluate(async (shortlink) => shortlink.watch({ keys: ['k'] }).next())).rejects.toThrow(cause);
});

it('a page gets a descriptive error when it appends an oversized message', async ({ skip }) => {
  await using browser = await startBrowser(skip);
  const client = await connectPage(browser);
  await expect(client.evaluate(async ({ stream }) => stream('first').append('x'.repeat(2e7)))).rejects.toThrow(
    'the request body exceeds the limit',
  );
});

it('a page can append messages even if its watches and consumers outnumber the browser’s connections', async ({
  skip,
}) => {
  await using browser = await startBrowser(skip);
  const { api, live } = cluster.node(0);
  // The timeout is shorter than a long poll, so an append that had to wait for a connection would fail.
  const client = await connectPage(browser, { nodes: [api], live: [live], timeoutMs: 10_000 });
  const names = Array.from({ length: 12 }, (_, i) => `room.${i}`);
  const followers = [];
  for (const name of names) {
    await client.evaluate(async ({ stream }, one) => stream(one).append(1), name);
    const got = await follow(client, name);
    await expect.poll(got, pollOptions).toEqual([1]);
    followers.push(got);
  }
  for (const key of ['a', 'b', 'c']) {
    const watch = await client.evaluateHandle((shortlink, one) => shortlink.watch({ keys: [one] }), key);
    await watch.evaluate(async (changes) => changes.next());
  }
  await client.evaluate(async ({ stream }, all) => Promise.all(all.map(async (one) => stream(one).append(2))), names);
  for (const got of followers) await expect.poll(got, pollOptions).toEqual([1, 2]);
});

it('if a node crashes, a page that was connected to it neither misses nor repeats a message', async ({ skip }) => {
  await using browser = await startBrowser(skip);
  const client = await connectPage(browser);
  const append = async (value: number) =>
    client.evaluate(async ({ stream }, one) => stream('orders').append(one), value);
  await append(0);
  const got = await follow(client, 'orders');
  const watch = await client.evaluateHandle((shortlink) => shortlink.watch({ streams: ['orders'] }));
  await watch.evaluate(async (changes) => changes.next());
  const values = Array.from({ length: 20 }, (_, i) => i);
  for (const value of values.slice(1))
    await Promise.all([append(value), value === 10 ? cluster.node(0).kill() : undefined]);
  await expect.poll(got, pollOptions).toEqual(values);
  await expect
    .poll(async () => watch.evaluate(async (changes) => JSON.stringify(await changes.next())), pollOptions)
    .toContain('"nextNumber":21');
});

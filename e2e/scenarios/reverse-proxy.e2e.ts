// SPDX-License-Identifier: Apache-2.0
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { stream as durableStream } from '@durable-streams/client';
import { defined } from '@shortlink/common/assert.ts';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { startBrowser } from '../harness/browser.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import type { Nginx } from '../harness/nginx.ts';
import { root } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const nginx = await findNginx();
if ('why' in nginx) process.stderr.write(`the reverse proxy tests are skipped: ${nginx.why}\n`);
const isSkipped = 'why' in nginx || !hasOpenssl();
const token = 'proxy-test-token';
const headers = { authorization: `Bearer ${token}` };
const prefixes = ['', '/apps/shortlink'];
const patiently = { timeout: 60_000 };
const proxies = new Map<string, Nginx>();
const stack = new AsyncDisposableStack();
let cluster: TestCluster;

function through(prefix: string) {
  const { url, accessLog } = defined(proxies.get(prefix), 'proxy');
  return { url, accessLog, client: connect({ nodes: [url], token, timeoutMs: 30_000 }) };
}

beforeAll(async () => {
  if (isSkipped) return;
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-proxy-'));
  stack.defer(() => rmSync(directory, { recursive: true }));
  stack.adopt(getCACertificates(), setDefaultCACertificates);
  setDefaultCACertificates([makePair(directory, 'shortlink').cert]);
  writeFileSync(join(directory, 'tokens'), `api ${createHash('sha256').update(token).digest('hex')} app\n`);
  const set = [`auth.tokensFile=${directory}/tokens`, 'shutdown.lameDuckMs=1500'];
  cluster = stack.use(await TestCluster.start({ nodes: 3, shards: 1, set }));
  for (const prefix of prefixes)
    proxies.set(
      prefix,
      stack.use(await startNginx(nginx.path, { folder: directory, basePort: cluster.basePort, prefix })),
    );
  for (const { live } of cluster.nodes)
    await eventually(
      'streams to be enabled',
      async () => (await fetch(`${live}/streams/first`, { method: 'PUT', headers })).ok,
    );
}, 120_000);
afterAll(async () => stack.disposeAsync());

/** Opens a same-origin page that has a token cookie and the `subscribe` function from the manual. */
async function signIn(browser: Browser, url: string): Promise<{ readonly page: Page; readonly id: string }> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(`${url}/openapi.json`);
  const body = JSON.stringify({ grants: ['read stream=>'], cookie: true });
  const request = { method: 'POST', headers: { ...headers, 'content-type': 'application/json' }, body };
  const { id } = await page.evaluate(
    async (init) => (await (await fetch('api/v1/tokens', init)).json()) as { id: string },
    request,
  );
  const example = /^function subscribe.*?^}/ms.exec(readFileSync(join(root, 'docs/watches.md'), 'utf8'));
  await page.evaluate(`void (globalThis.subscribe = ${defined(example?.[0], 'example')})`);
  return { page, id };
}

describe.skipIf(isSkipped).each(prefixes)('behind nginx at "%s/"', (prefix) => {
  it('the proxy preserves special characters in keys and stream names', async () => {
    const { client, url } = through(prefix);
    const name = `https://example.com//a%2Fb c?ü#${randomUUID()}`;
    await client.keys.set(name, 'v');
    expect(await connect({ nodes: [cluster.node(0).api], token }).keys.get(name)).toMatchObject({ key: name });
    await client.stream(name).append('m');
    expect(await client.stream(name).get(1)).toMatchObject({ value: 'm' });
    expect(await client.keys.get('missing')).toBeUndefined();
    await expect(connect({ nodes: [`${url}/wrong`], token }).keys.get(name)).rejects.toThrow(`${url}/wrong`);
  });

  it('the proxy forwards large uploads and long watch URLs', async () => {
    const { client, url, accessLog } = through(prefix);
    const address = `${url}/streams/${randomUUID()}`;
    const created = await fetch(address, { method: 'PUT', headers, body: new Uint8Array(3_000_000) });
    expect([created.status, created.headers.get('location')]).toEqual([201, address]);
    expect((await (await fetch(`${address}?access_token=${token}`)).arrayBuffer()).byteLength).toBe(3_000_000);
    let count = 0;
    for await (const { changes, mark } of client.watch({
      links: Array.from({ length: 1000 }, (_, i) => `a-long-code-${i}`),
    })) {
      count += changes.length;
      if (mark !== undefined) break;
    }
    expect(count).toBe(1000);
    expect(accessLog()).not.toContain(token);
  });

  it('the proxy routes console requests to the API port and short-link requests to the redirect port', async () => {
    const { client, url } = through(prefix);
    // Each node embeds its own redirect address in the page.
    const pages = await Promise.all(cluster.nodes.map(async ({ api }) => (await fetch(`${api}/console/`)).text()));
    const proxied = await fetch(`${url}/console/`);
    expect(proxied.status).toBe(200);
    expect(pages).toContain(await proxied.text());
    const link = await client.links.create({ url: `https://example.com/${'a'.repeat(8000)}` });
    const request = get(new URL(`/${link.code}`, url), {
      headers: { host: 'go.example.com' },
      servername: '',
      agent: false,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect(response.resume().headers.location).toBe(link.url);
  });

  it('a browser reads a stream with a token cookie, and revoking the token clears the cookie', async ({ skip }) => {
    await using browser = await startBrowser(skip);
    const { client, url } = through(prefix);
    const { page, id } = await signIn(browser, url);
    expect(await page.context().cookies()).toMatchObject([{ secure: true, httpOnly: true, path: `${prefix}/` }]);
    const name = randomUUID();
    await client.stream(name).append(1);
    await client.stream(name).close();
    await page.evaluate(
      `seen = []; source = new EventSource('streams/${name}?offset=-1&live=sse'); source.addEventListener('data', (e) => seen.push(e.data))`,
    );
    await expect.poll(async () => page.evaluate('[source.readyState, seen]'), patiently).toEqual([2, ['[1]']]);
    expect(await page.evaluate(`fetch('api/v1/tokens/${id}', { method: 'DELETE' }).then((r) => r.status)`)).toBe(204);
    expect(await page.context().cookies()).toEqual([]);
  });
});

/** Starts one consumer of each kind on the stream "log". Returns a function that reports what they have received. */
async function consume(prefix: string, browser: Browser, signal: AbortSignal): Promise<() => Promise<object>> {
  const { client, url } = through(prefix);
  const seen = {
    typed: [] as number[],
    sse: [] as number[],
    'long-poll': [] as number[],
    watch: 0,
    errors: [] as unknown[],
  };
  const run = (work: () => Promise<void>): void => void work().catch((error: unknown) => seen.errors.push(error));
  run(async () => {
    for await (const { messages } of client.stream<number>('log').follow({ signal }))
      seen.typed.push(...messages.map(({ value }) => value));
  });
  run(async () => {
    for await (const { changes } of client.watch({ streams: ['log'], signal }))
      for (const change of changes)
        if (!('deleted' in change) && change.kind === 'stream') seen.watch = change.value.nextNumber - 1;
  });
  for (const live of ['sse', 'long-poll'] as const)
    run(async () => {
      const backoffOptions = { initialDelay: 100, maxDelay: 2000, multiplier: 1.3 };
      const response = await durableStream<number>({
        url: `${url}/streams/log`,
        headers,
        live,
        signal,
        backoffOptions,
      });
      response.subscribeJson(({ items }) => void seen[live].push(...items));
      await response.closed;
    });
  const { page } = await signIn(browser, url);
  await page.evaluate(`seen = { browser: [] };
    subscribe('streams/log?offset=-1&live=sse', { data: (data) => seen.browser.push(...data) });
    void subscribe('api/v1/watch?stream=log', { change: ({ value }) => (seen.browserWatch = value.nextNumber - 1) })`);
  return async () => ({ ...seen, ...(await page.evaluate<object>('seen')) });
}

it.skipIf(isSkipped)(
  'consumers receive each message exactly once across a rolling restart and a full outage',
  { timeout: 300_000 },
  async ({ skip }) => {
    await using browser = await startBrowser(skip);
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const { client, accessLog } = through('');
    const sent: number[] = [];
    const append = async (): Promise<unknown> => client.stream('log').append(sent.push(sent.length + 1));
    await append();
    const consumers = await Promise.all(prefixes.map(async (prefix) => consume(prefix, browser, stop.signal)));
    const appendAndReceive = async (): Promise<void> => {
      await append();
      const all = {
        typed: sent,
        sse: sent,
        'long-poll': sent,
        browser: sent,
        watch: sent.length,
        browserWatch: sent.length,
      };
      // A buffering proxy would deliver the data only when the node closes the response, after 60 s. This timeout is
      // shorter than 60 s, so such a proxy fails the test.
      for (const received of consumers)
        await expect.poll(received, { timeout: 40_000 }).toEqual({ ...all, errors: [] });
    };
    await appendAndReceive();
    for (const node of cluster.nodes) {
      await Promise.all([node.terminate(), appendAndReceive()]);
      await appendAndReceive();
      node.start();
      await cluster.ready();
    }
    const logged = accessLog().length;
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    await eventually('a 502 from nginx', () => accessLog().includes('watch" 502', logged));
    for (const node of cluster.nodes) node.start();
    await cluster.ready();
    await appendAndReceive();
  },
);

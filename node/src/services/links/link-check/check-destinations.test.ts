// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { loopbackSender, startLoopback } from '../../../adapters/outbound/testing/loopback.ts';
import { systemTimers } from '../../../adapters/system/system-timers.ts';
import { HostLists } from '../fields/host-lists.ts';
import { checkDestinations } from './check-destinations.ts';
import type { CheckSettings } from './check-destinations.ts';

async function check(urls: readonly string[], settings: Partial<CheckSettings> = {}): Promise<string[]> {
  const verdicts = await checkDestinations(new Set(urls), {
    sender: loopbackSender(),
    timers: systemTimers,
    hosts: new HostLists({ allowed: [], blocked: ['evil.test'] }),
    userAgent: 'test',
    concurrency: 4,
    hostDelayMs: 0,
    timeoutMs: 5000,
    onProgress: () => undefined,
    ...settings,
  });
  return urls.map((url) => `${verdicts.get(url)?.status}: ${verdicts.get(url)?.detail}`);
}

test('reports a destination as dead only if it repeatedly returns 404 or 410, or its host name does not exist', async () => {
  let flakyRequests = 0;
  const { origin } = await startLoopback(({ path }) =>
    path === '/flaky' ? [404, 200][flakyRequests++] : Number(path.slice(1)),
  );
  const urls = ['200', '404', '410', 'flaky', '403', '429', '500'].map((path) => `${origin}/${path}`);
  expect(await check([...urls, 'http://missing.invalid/', 'mailto:a@example.com'])).toEqual([
    'ok: HTTP 200',
    'dead: HTTP 404',
    'dead: HTTP 410',
    'ok: HTTP 200',
    'unknown: HTTP 403',
    'unknown: HTTP 429',
    'unknown: HTTP 500',
    'dead: the host name does not exist',
    'skipped: not an HTTP URL',
  ]);
});

test('applies the host lists and the address policy to every redirect hop', async () => {
  const hidden = await startLoopback();
  const locations: Record<string, string> = {
    '/evil': `http://EVIL.test:${hidden.port}/`,
    '/private': `http://private.test:${hidden.port}/`,
    '/loop': 'loop',
    '/moved': '/gone',
    '/utf8': Buffer.from('/ü').toString('latin1'),
  };
  const { origin } = await startLoopback(({ path }, response) => {
    const location = locations[path];
    if (location === undefined) return path === '/%C3%BC' ? 200 : 410;
    return response.writeHead(302, { location }).end();
  });
  const [open, strict] = [loopbackSender(), loopbackSender([])];
  const sender: CheckSettings['sender'] = {
    send: async (request) => (request.url.includes('private.test') ? strict : open).send(request),
  };
  const urls = [...Object.keys(locations).map((path) => origin + path), `http://evil.test:${hidden.port}/`];
  expect(await check(urls, { sender })).toEqual([
    'blocked: redirects to evil.test, which is blocked by links.blockedDestinations',
    expect.stringMatching(/^unknown: redirects to .* is not a public address/),
    'unknown: more than 20 redirects',
    `dead: redirects to ${origin}/gone: HTTP 410`,
    `ok: redirects to ${origin}/%C3%BC: HTTP 200`,
    'blocked: points to evil.test, which is blocked by links.blockedDestinations',
  ]);
  expect(hidden.connections()).toBe(0);
});

test('sends one request at a time to a host, even if other hosts redirect to it', async () => {
  let [active, most] = [0, 0];
  const shared = await startLoopback(async () => {
    most = Math.max(most, ++active);
    await sleep(5);
    active--;
    return 200;
  });
  const { port } = await startLoopback((_, response) => response.writeHead(301, { location: shared.origin }).end());
  await check([...['a', 'b', 'c'].map((name) => `http://${name}.test:${port}/`), `${shared.origin}/1`]);
  expect([shared.requests.length, most]).toEqual([4, 1]);
});

test('backs off exponentially from a host that returns 429, and eventually skips its remaining URLs', async () => {
  const server = await startLoopback(() => 429);
  const delays: number[] = [];
  const timers: CheckSettings['timers'] = { after: (ms, run) => systemTimers.after(delays.push(ms) && 0, run) };
  const urls = Array.from({ length: 8 }, (_, i) => `${server.origin}/${i}`);
  expect((await check(urls, { timers, hostDelayMs: 100 })).at(-1)).toMatch(/^unknown: not checked/);
  expect([server.requests.length, delays]).toEqual([5, [200, 400, 800, 1600]]);
});

test('waits as long as Retry-After requests, up to a minute, and then repeats the request once', async () => {
  const server = await startLoopback(({ path }, response) => {
    const isFirst = server.requests.filter((request) => request.path === path).length === 1;
    return isFirst || path === '/3' ? response.writeHead(429, { 'retry-after': path.slice(1) }).end() : 200;
  });
  const delays: number[] = [];
  const timers: CheckSettings['timers'] = { after: (ms, run) => systemTimers.after(delays.push(ms) && 0, run) };
  const urls = [2, 3, 61, 1].map((seconds) => `${server.origin}/${seconds}`);
  expect(await check(urls, { timers })).toEqual([
    'ok: HTTP 200',
    'unknown: HTTP 429',
    'unknown: HTTP 429',
    expect.stringMatching(/^unknown: not checked/),
  ]);
  expect([server.requests.length, delays]).toEqual([5, [2000, 0, 3000, 3000]]);
});

test('returns cookies within a chain of redirects, but only to the domain that set them', async () => {
  const server = await startLoopback(({ path, headers }, response) => {
    if (path !== '/') return headers.cookie === (path === '/sibling' ? 'wide=2' : undefined) ? 200 : 500;
    const cookies = ['own=1; Path=/', 'wide=2; Domain=.shop.test', 'foreign=3; Domain=other.test'];
    if (headers.cookie !== 'own=1; wide=2')
      return response.writeHead(302, { 'set-cookie': cookies, location: '/' }).end();
    const next = headers.host?.startsWith('a.') === true ? 'c.shop.test:PORT/sibling' : 'other.test:PORT/other';
    return response.writeHead(302, { location: `http://${next.replace('PORT', String(server.port))}` }).end();
  });
  const verdicts = await check(['a', 'b'].map((name) => `http://${name}.shop.test:${server.port}/`));
  expect(verdicts).toEqual([expect.stringMatching(/^ok: .*sibling/), expect.stringMatching(/^ok: .*other/)]);
});

test('reads the status of a response with large headers', async () => {
  const headers = { 'content-security-policy': 'x'.repeat(40_000) };
  const { origin } = await startLoopback(({ path }, response) =>
    response.writeHead(Number(path.slice(1)), headers).end(),
  );
  expect(await check([`${origin}/200`, `${origin}/404`])).toEqual(['ok: HTTP 200', 'dead: HTTP 404']);
});

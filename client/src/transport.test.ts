// SPDX-License-Identifier: Apache-2.0
import { getEventListeners, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { forwardAbort, sleep } from './abort.ts';
import { connect } from './index.ts';
import { Transport } from './transport.ts';

const [down, up] = ['http://down.invalid', 'http://up.invalid'];
afterEach(() => void vi.unstubAllGlobals());

it('if concurrent requests fail on the same node, they all fail over to the next node', async () => {
  const requests: string[] = [];
  vi.stubGlobal('fetch', async (url: string) => {
    requests.push(new URL(url).origin);
    if (url.startsWith(down)) throw new TypeError('fetch failed');
    return new Response();
  });
  const transport = new Transport({ nodes: [down, up] });
  await Promise.all([1, 2].map(async () => transport.ask({ method: 'GET', path: '/' })));
  expect(requests).toEqual([down, down, up, up]);
});

it('in a browser, a stream call fails without retrying if the `live` option is not set', async () => {
  const hidden = vi.fn<() => Promise<object>>(async () => ({ type: 'opaqueredirect', status: 0, body: null }));
  vi.stubGlobal('fetch', hidden);
  const stream = connect({ nodes: [up] }).stream('a');
  await expect(stream.follow().next()).rejects.toThrow('connect({ nodes, live })');
  await expect(stream.append(1)).rejects.toThrow('connect({ nodes, live })');
  expect(hidden).toHaveBeenCalledTimes(2);
});

it.each([301, 302, 307, 308])(
  'the client does not follow a %i redirect to a rewritten path, which could refer to a different key',
  async (status) => {
    const paths: string[] = [];
    await using proxy = createServer(({ url = '' }, response) => {
      paths.push(url);
      const rewritten = decodeURIComponent(url).replaceAll('//', '/');
      if (rewritten === url) response.end('{}');
      else response.writeHead(status, { location: rewritten }).end();
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const nodes = [`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`];
    const client = connect({ nodes, live: nodes });
    await expect(client.keys.set('a//b', 'v')).rejects.toThrow('/a%2F%2Fb redirects to /api/v1/keys/a/b;');
    await expect(client.keys.get('a//b')).rejects.toThrow('redirects to');
    await expect(client.stream('a b//c').append(1)).rejects.toThrow('redirects to');
    expect(paths).toHaveLength(3);
  },
);

it('a watch selects links by code or by creator', async () => {
  const requests: string[] = [];
  vi.stubGlobal('fetch', async (url: string) => {
    requests.push(new URL(url).search);
    return new Response('event: mark\nid: 1\ndata: {}\n\n');
  });
  for (const links of [['a'], { creator: 'ann' }, { creator: ['ann', 'bob'], codes: ['a'] }]) {
    const watching = connect({ nodes: [up], live: [up] }).watch({ links });
    await watching.next();
    await watching.return(undefined);
  }
  expect(requests).toEqual(['?code=a', '?creatorId=ann', '?code=a&creatorId=ann&creatorId=bob']);
});

it.each([408, 429])(
  "if a proxy responds with status %i, the client retries its request for the live port's address",
  async (status) => {
    const live = 'http://live.invalid';
    const responses = [new Response('later', { status }), Response.redirect(`${live}/api/v1/watch`, 307)];
    const requests: string[] = [];
    vi.stubGlobal('fetch', async (url: string) => {
      requests.push(url);
      return responses.shift() ?? new Response();
    });
    await connect({ nodes: [up] })
      .stream('a')
      .close();
    expect(requests).toEqual([`${up}/api/v1/watch`, `${up}/api/v1/watch`, `${live}/streams/a`]);
  },
);

it('the client leaks no abort listeners and works without AbortSignal.any, which Node.js 20.0 lacks', async () => {
  const { signal } = new AbortController();
  vi.stubGlobal('AbortSignal', {});
  vi.stubGlobal('fetch', async () => new Response('event: mark\nid: 1\ndata: {}\n\n'));
  await new Transport({ nodes: [up], timeoutMs: 1000 }).ask({ method: 'GET', path: '/', signal });
  const watching = connect({ nodes: [up], live: [up] }).watch({ keys: ['a'], signal });
  expect((await watching.next()).value).toMatchObject({ mark: '1' });
  await watching.return(undefined);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

it('calls with the same signal share one abort listener, so Node.js 20 does not warn about too many listeners', async () => {
  const stop = new AbortController();
  const left = new AbortController();
  const others = Array.from({ length: 12 }, () => new AbortController());
  forwardAbort(stop.signal, new AbortController())();
  const release = forwardAbort(stop.signal, left);
  for (const other of others) forwardAbort(stop.signal, other);
  const pauses = others.map(async () => sleep(3_600_000, stop.signal));
  release();
  expect(getEventListeners(stop.signal, 'abort')).toHaveLength(1);
  stop.abort('enough');
  await Promise.all(pauses);
  expect(left.signal.aborted).toBe(false);
  for (const { signal } of others) expect(signal.reason).toBe('enough');
});

it.each([
  ['PUT', 'timeout', 'timeout'],
  ['PUT', 'overloaded', 'unavailable'],
  ['GET', 'timeout', 'unavailable'],
])('a %s that fails as %s and then as unavailable is reported as %s', async (method, first, kind) => {
  const responses = [
    Response.json({ type: first, detail: 'first' }, { status: 503 }),
    Response.json({ type: 'unavailable', detail: 'second' }, { status: 503, headers: { 'retry-after': '3600' } }),
  ];
  vi.stubGlobal('fetch', async () => responses.shift());
  await expect(new Transport({ nodes: [up] }).ask({ method, path: '/' })).rejects.toMatchObject({ kind });
});

it('waits for statistics that take the node its whole request timeout', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  vi.stubGlobal('fetch', async (_: string, { signal }: RequestInit) => {
    await sleep(5000, signal ?? undefined);
    signal?.throwIfAborted();
    return Response.json({ total: 1 });
  });
  const { api } = connect({ nodes: [up] });
  const results = Promise.allSettled([api.getClicks({ top: 1 }), api.readSharedReport({ body: { token: 't' } })]);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await results).toMatchObject([{ value: { total: 1 } }, { value: { total: 1 } }]);
});

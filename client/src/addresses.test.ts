// SPDX-License-Identifier: Apache-2.0
import { afterEach, expect, it, vi } from 'vitest';
import { baseUrl } from './addresses.ts';
import { connect } from './index.ts';

const proxy = 'https://proxy.invalid/sl';
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Stubs `fetch` with `respond`, and returns an array that collects the requested URLs. */
function respondWith(respond: (url: string) => Response): readonly string[] {
  const urls: string[] = [];
  vi.stubGlobal('fetch', async (url: string) => {
    urls.push(url);
    return respond(url);
  });
  return urls;
}

it.each(['localhost:7500', '127.0.0.1:7500', '', 'ws://a', 'http://a?b'])('rejects the address "%s"', (address) => {
  expect(() => connect({ nodes: [address] })).toThrow('is not a base URL');
  expect(() => connect({ nodes: [proxy], live: [address] })).toThrow('is not a base URL');
});

it('resolves relative addresses in a browser', () => {
  vi.stubGlobal('location', { href: 'https://a.invalid/app/page?x' });
  expect(['', '/sl/', '..'].map(baseUrl)).toEqual(['https://a.invalid', 'https://a.invalid/sl', 'https://a.invalid']);
  expect(() => baseUrl('127.0.0.1:7500')).toThrow('is not a base URL');
});

it('does not follow a redirect from HTTPS to HTTP', async () => {
  const urls = respondWith(() => Response.redirect('http://proxy.invalid:8084/api/v1/watch', 307));
  const shortlink = connect({ nodes: [proxy], token: 'secret' });
  await expect(shortlink.watch({ keys: ['a'] }).next()).rejects.toThrow('not encrypted');
  await expect(shortlink.stream('a').append(1)).rejects.toThrow('not encrypted');
  expect(new Set(urls)).toEqual(new Set([`${proxy}/api/v1/watch`]));
});

it('keeps the path prefix of an advertised live URL', async () => {
  const live = 'https://live.invalid/prefix';
  const urls = respondWith((url) =>
    url.startsWith(live) ? new Response() : Response.redirect(`${live}/api/v1/watch`, 307),
  );
  await connect({ nodes: [proxy] })
    .stream('a')
    .close();
  expect(urls.at(-1)).toBe(`${live}/streams/a`);
});

it.each(['<h1>Not Found</h1>', '{"type":"https://shortlink.dev/problems/no-such-resource"}'])(
  "if the body of a 404 response is not the API's not-found error, the client throws (body: %s)",
  async (body) => {
    respondWith(() => new Response(body, { status: 404 }));
    const shortlink = connect({ nodes: [proxy] });
    const stream = shortlink.stream('a');
    const calls = [
      shortlink.keys.get('a'),
      stream.get(1),
      stream.deleteMessage(1),
      stream.follow({ waitForCreation: true }).next(),
    ];
    await Promise.all(calls.map(async (call) => expect(call).rejects.toThrow('returned status 404')));
  },
);

it('rejects a write if the response is an HTML page or an opaque redirect', async () => {
  const shortlink = connect({ nodes: [proxy], timeoutMs: 10 });
  respondWith(() => new Response('Sign in', { headers: { 'content-type': 'text/html' } }));
  await expect(shortlink.links.delete('a')).rejects.toThrow('returned a web page');
  respondWith(() => Object.defineProperty(Response.error(), 'type', { value: 'opaqueredirect' }));
  await expect(shortlink.links.delete('a')).rejects.toThrow('redirects to another URL');
});

it("if a watch cannot reach a node, the error contains the node's address", async () => {
  respondWith(() => {
    throw new TypeError('fetch failed');
  });
  const stop = new AbortController();
  await connect({ nodes: [proxy], onRetry: (error) => stop.abort(error) })
    .watch({ keys: ['a'], signal: stop.signal })
    .next();
  expect(String(stop.signal.reason)).toBe(`TypeError: fetch failed: cannot reach ${proxy}`);
});

it.each([
  { uploadsMs: [6000], timeoutMs: 10_000 },
  { uploadsMs: [14_000, 14_000], timeoutMs: 30_000 },
  { uploadsMs: [3_600_000, 100], timeoutMs: 10_000 },
])('completes a large write when the upload attempts take $uploadsMs ms', async ({ uploadsMs, timeoutMs }) => {
  vi.useFakeTimers();
  let attempts = 0;
  vi.stubGlobal(
    'fetch',
    async (_: string, { signal }: { readonly signal: AbortSignal }) =>
      new Promise((resolve, reject) => {
        setTimeout(() => resolve(Response.json({ revision: 1 })), uploadsMs[attempts++]);
        signal.addEventListener('abort', () => reject(signal.reason));
      }),
  );
  const written = connect({ nodes: [proxy], timeoutMs }).keys.set('a', 'x'.repeat(700_000));
  await vi.advanceTimersByTimeAsync(timeoutMs);
  expect([await written, attempts]).toEqual([{ revision: 1 }, uploadsMs.length]);
});

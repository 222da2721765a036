// SPDX-License-Identifier: Apache-2.0
import { afterEach, expect, it, vi } from 'vitest';
import { connect } from './index.ts';

afterEach(() => void vi.unstubAllGlobals());

const problem = (status: number, kind: string, field?: string): Response =>
  Response.json({ type: `https://example.com/${kind}`, detail: kind, field, retryable: status === 503 }, { status });
const networkError = (code: string): TypeError =>
  new TypeError('fetch failed', { cause: Object.assign(new Error(code), { code }) });

/** Returns a cache client whose first request fails with `failure`, and whose later requests succeed. */
function cacheAfter(failure: Response | Error) {
  const fetch = vi.fn<() => Promise<Response>>(async () => Response.json({ value: '1' }));
  vi.stubGlobal(
    'fetch',
    failure instanceof Error ? fetch.mockRejectedValueOnce(failure) : fetch.mockResolvedValueOnce(failure),
  );
  return { fetch, cache: connect({ nodes: ['http://a.invalid', 'http://b.invalid'] }).cache('c') };
}

it.each([
  ['an unavailable cache', problem(503, 'unavailable'), 2],
  ['a refused connection', networkError('ECONNREFUSED'), 2],
  ['a timeout', problem(503, 'timeout'), 1],
  ['a broken connection', networkError('ECONNRESET'), 1],
  ['a proxy error', new Response('', { status: 502 }), 1],
])(
  'retries a cache write only if the failed attempt certainly had no effect (failure: %s)',
  async (_, failure, attempts) => {
    const { cache, fetch } = cacheAfter(failure);
    const [{ status }] = await Promise.allSettled([cache.increment('n')]);
    expect([status, fetch.mock.calls.length]).toEqual([attempts === 2 ? 'fulfilled' : 'rejected', attempts]);
  },
);

it('a cache read is retried after a timeout', async () => {
  expect(await cacheAfter(problem(503, 'timeout')).cache.get('n')).toEqual({ value: '1' });
});

it('get returns undefined for a missing key, but throws for a missing cache', async () => {
  expect(await cacheAfter(problem(404, 'not-found')).cache.get('n')).toBeUndefined();
  await expect(cacheAfter(problem(404, 'not-found', 'cache')).cache.get('n')).rejects.toMatchObject({ status: 404 });
});

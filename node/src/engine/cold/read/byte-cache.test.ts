// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { ByteCache } from './byte-cache.ts';

const cacheOf = (maxBytes: number): ByteCache<string> => new ByteCache<string>(maxBytes, (value) => value.length);
const loaderOf = (value: string) => async (): Promise<string> => value;
const never = async (): Promise<string> => {
  throw new Error('loaded again');
};

it('keeps the most recently used values within its byte limit', async () => {
  const cache = cacheOf(10);
  await cache.get('a', loaderOf('1234'));
  await cache.get('b', loaderOf('1234'));
  expect(await cache.get('a', never)).toBe('1234');
  await cache.get('c', loaderOf('1234'));
  expect(await cache.get('a', never)).toBe('1234');
  expect(await cache.get('b', loaderOf('again'))).toBe('again');
  expect(cache.bytes).toBeLessThanOrEqual(10);
  expect(await cache.get('huge', loaderOf('x'.repeat(11)))).toHaveLength(11);
  expect(cache.bytes).toBeLessThanOrEqual(10);
});

it('limits heap bytes separately from total bytes', async () => {
  const sizeOf = (value: string): number => (value.startsWith('heap') ? value.length : 0);
  const cache = new ByteCache<string>(1000, (value) => value.length, { maxBytes: 10, sizeOf });
  await cache.get('a', loaderOf('heap-a'));
  await cache.get('b', loaderOf('x'.repeat(900)));
  await cache.get('c', loaderOf('heap-c'));
  expect(await cache.get('b', never)).toHaveLength(900);
  expect(await cache.get('c', never)).toBe('heap-c');
  expect(await cache.get('a', loaderOf('again'))).toBe('again');
});

it('shares one load between concurrent callers, and reloads after a failure', async () => {
  const cache = cacheOf(10);
  let loads = 0;
  const load = async (): Promise<string> => {
    loads++;
    await Promise.resolve();
    if (loads === 1) throw new Error('unavailable');
    return 'v';
  };
  const both = await Promise.allSettled([cache.get('k', load), cache.get('k', load)]);
  expect(both.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  expect(await Promise.all([cache.get('k', load), cache.get('k', load)])).toEqual(['v', 'v']);
  expect(loads).toBe(2);
});

it('does not cache a value if it was dropped while it was being loaded', async () => {
  const cache = cacheOf(10);
  const { promise, resolve } = Promise.withResolvers<string>();
  const first = cache.get('a/1', async () => promise);
  cache.dropPrefix('a/');
  resolve('old');
  expect(await first).toBe('old');
  expect(await cache.get('a/1', loaderOf('new'))).toBe('new');
});

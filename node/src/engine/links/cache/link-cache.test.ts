// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import { LinkVersions } from '../../contract/link-versions.ts';
import { LinkCache } from './link-cache.ts';

const shard = 1;
const view = { slot: 3, timeMs: 1000, chunkSetVersion: 5 };

function found(url: string, expiresAtMs?: number): LinkResolution {
  return { kind: 'found', url, expiresAtMs, createRevision: 1, creatorId: 'ann' };
}

function cached(maxBytes = 1_000_000) {
  const versions = new LinkVersions();
  const cache = new LinkCache(versions, maxBytes);
  const keep = (code: string, resolution: LinkResolution): void =>
    cache.put(code, cache.stamp(shard, code), { slot: view.slot, resolution });
  return { versions, cache, keep };
}

it('returns a cached entry until the version of its code is incremented', () => {
  const { versions, cache, keep } = cached();
  expect(cache.find('a', view)).toBeUndefined();
  keep('a', found('https://a.example/'));
  keep('b', { kind: 'gone' });
  versions.increment(shard, utf8('a'));
  expect(cache.find('a', view)).toBeUndefined();
  expect(cache.find('b', view)).toEqual({ kind: 'gone' });
  keep('a', found('https://a.example/2'));
  expect(cache.find('a', view)).toEqual(found('https://a.example/2'));
});

it('ignores an entry if the link changed after its version stamp was taken', () => {
  const { versions, cache } = cached();
  const stamp = cache.stamp(shard, 'a');
  versions.increment(shard, utf8('a'));
  cache.put('a', stamp, { slot: view.slot, resolution: found('https://old.example/') });
  expect(cache.find('a', view)).toBeUndefined();
});

it('ignores entries from a slot that a snapshot has replaced', () => {
  const { cache, keep } = cached();
  keep('a', found('https://a.example/'));
  expect(cache.find('a', { ...view, slot: 4 })).toBeUndefined();
});

it('checks expiry against the time of each view', () => {
  const { cache, keep } = cached();
  keep('a', found('https://a.example/', 2000));
  expect(cache.find('a', { ...view, timeMs: 1999 })?.kind).toBe('found');
  expect(cache.find('a', { ...view, timeMs: 2000 })?.kind).toBe('gone');
});

it.each<LinkResolution>([
  found('https://bücher.example/書?q=😀', 253_402_300_799_999),
  found(`https://a.example/${'x'.repeat(8000)}`),
  { kind: 'found', url: 'https://a.example/', expiresAtMs: undefined, createRevision: 2 ** 53 - 1, creatorId: 'zoë' },
  {
    kind: 'conditional',
    url: 'https://a.example/',
    expiresAtMs: 5000,
    createRevision: 7,
    creatorId: '',
    isEarly: true,
    options: { validFromMs: 2000, forwardPath: true, rules: [{ countries: ['DE'], url: 'https://a.example/de' }] },
  },
  { kind: 'notFound', reason: 'blocked' },
  { kind: 'gone', reason: 'expired', expiredUrl: 'https://a.example/over' },
])('returns a resolution exactly as it was cached: %#', (resolution) => {
  const { cache, keep } = cached();
  keep('go.example/größe', resolution);
  expect(cache.find('go.example/größe', view)).toStrictEqual(resolution);
});

it('keeps working after the version of a code has wrapped around', () => {
  const { versions, cache, keep } = cached();
  versions.words[2 * versions.bucketOf(shard, 'a')] = 2 ** 31 - 1;
  versions.increment(shard, utf8('a'));
  keep('a', found('https://a.example/'));
  expect(cache.find('a', view)?.kind).toBe('found');
});

it('holds a link with a URL of 80 bytes in 140 bytes', () => {
  const { cache, keep } = cached(140 * 5000);
  const codes = Array.from({ length: 5000 }, (_, i) => `c${100_000 + i}`);
  for (const code of codes) keep(code, found(`https://a.example/${code}`.padEnd(80, 'x')));
  expect(codes.filter((code) => cache.find(code, view) !== undefined).length).toBeGreaterThan(4500);
});

it('stays within its byte limit and keeps frequently used entries', () => {
  const maxBytes = 30_000;
  const { cache, keep } = cached(maxBytes);
  keep('hot', found('https://hot.example/'));
  for (let i = 0; i < 10_000; i++) {
    keep(`cold${i}`, found('https://cold.example/'));
    expect(cache.find('hot', view)?.kind).toBe('found');
    expect(cache.takeStats().bytes).toBeLessThanOrEqual(maxBytes);
  }
  expect(cache.find('cold0', view)).toBeUndefined();
  expect(cache.find('cold9999', view)?.kind).toBe('found');
});

it('stores an offered link at once if there is space, and otherwise at its second visit or after a change', () => {
  const { versions, cache, keep } = cached(30_000);
  const isStoredAfterOffer = (code: string): boolean => {
    cache.offer(code, cache.stamp(shard, code), { slot: view.slot, resolution: found('https://a.example/') });
    return cache.has(code, view);
  };
  expect(isStoredAfterOffer('early')).toBe(true);
  for (let i = 0; i < 1000; i++) keep(`filler${i}`, found('https://filler.example/'));
  expect(isStoredAfterOffer('late')).toBe(false);
  expect(isStoredAfterOffer('late')).toBe(true);
  for (let i = 0; i < 5000; i++) isStoredAfterOffer(`once${i}`);
  expect(cache.has('late', view)).toBe(true);
  versions.increment(shard, utf8('late'));
  expect(isStoredAfterOffer('late')).toBe(true);
});

it('caches a "not found" result until the link is created, or until the slot or chunk set changes', () => {
  const { versions, cache } = cached();
  cache.putAbsent('none', cache.stamp(shard, 'none'), view);
  expect(cache.find('none', view)).toEqual({ kind: 'notFound' });
  expect(cache.find('none', { ...view, slot: 4 })).toBeUndefined();
  expect(cache.find('none', { ...view, chunkSetVersion: 6 })).toBeUndefined();
  versions.increment(shard, utf8('none'));
  expect(cache.find('none', view)).toBeUndefined();
});

it('does not evict cached links to make space for "not found" results', () => {
  const maxBytes = 30_000;
  const { cache, keep } = cached(maxBytes);
  keep('a', found('https://a.example/'));
  for (let i = 0; i < 10_000; i++) cache.putAbsent(`none${i}`, cache.stamp(shard, `none${i}`), view);
  expect(cache.find('a', view)?.kind).toBe('found');
  expect(cache.find('none0', view)).toBeUndefined();
  expect(cache.find('none9999', view)?.kind).toBe('notFound');
  expect(cache.takeStats().bytes).toBeLessThanOrEqual(maxBytes / 16 + 100);
});

it("does not count an entry's bytes twice when the same code is cached again", () => {
  const { cache, keep } = cached();
  keep('a', found('https://a.example/'));
  const { bytes } = cache.takeStats();
  for (let i = 0; i < 100; i++) keep('a', found('https://a.example/'));
  expect(cache.takeStats().bytes).toBe(bytes);
});

it('counts hits and misses since the last takeStats call', () => {
  const { cache, keep } = cached();
  keep('a', found('https://a.example/'));
  cache.find('a', view);
  cache.find('a', view);
  cache.find('b', view);
  expect(cache.takeStats()).toMatchObject({ hits: 2, misses: 1 });
  expect(cache.takeStats()).toMatchObject({ hits: 0, misses: 0 });
});

it('forgets that a link has expired once the time is corrected', () => {
  const { cache } = cached();
  const resolution = { kind: 'gone', reason: 'expired' } as const;
  const ahead = { ...view, timeMs: 86_400_000 };
  cache.put('a', cache.stamp(shard, 'a'), { ...ahead, resolution });
  expect(cache.find('a', ahead)).toEqual(resolution);
  expect(cache.find('a', view)).toBeUndefined();
});

it('keeps the revision at which the clicks of a link were reset', () => {
  const { cache, keep } = cached();
  const link = { url: 'https://a.example/', expiresAtMs: undefined, createRevision: 1, creatorId: '' };
  const resolution = { kind: 'found', ...link, resetRevision: 2 ** 50 } as const;
  keep('a', resolution);
  expect(cache.find('a', view)).toStrictEqual(resolution);
});

// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
import { buildChunk, openBytes } from '../../../core/chunk/testing/chunks.ts';
import { plausibleLinks, rowsOfLinks } from '../../../core/chunk/testing/state-rows.ts';
import { TailCache } from './tail-cache.ts';

const rows = rowsOfLinks(plausibleLinks(200));
const { tail } = await openBytes(buildChunk(rows).bytes);

function cacheOf(maxBytes: number) {
  const state = { nowMs: 0, releasedBytes: 0 };
  const cache = new TailCache({
    maxBytes,
    clock: { monotonicMs: () => state.nowMs },
    onReleased: (bytes) => (state.releasedBytes += bytes),
  });
  return { state, cache, load: async (name: string) => cache.get(name, async () => tail) };
}

it('keeps one copy of a filter, an index and a model for all threads', async () => {
  const { cache, load } = cacheOf(tail.memoryBytes);
  await load('a');
  const [first, second] = [0, 1].map(() => structuredClone(defined(cache.share('a'), 'a shared tail')).data);
  const own = await load('a');
  const other = new ChunkTail(defined(first, 'a tail'));
  for (const { key } of rows) expect(other.candidatePage(key)).toBe(defined(tail.candidatePage(key), 'a page'));
  expect(other.index.entry(1)).toEqual(tail.index.entry(1));

  // A change through one reference is visible through the others only if they are the same memory.
  second?.index.offsets.fill(7, 0, 1);
  second?.model.creators.names.fill(1);
  second?.filter?.fill(0, 5);
  for (const one of [own, other]) {
    expect(one.index.entry(0).offset).toBe(7);
    expect(one.model.links.creators.nameOf(1)).toEqual(Uint8Array.of(1));
    expect(rows.slice(0, 100).some(({ key }) => one.candidatePage(key) === undefined)).toBe(true);
  }
});

it('revokes a tail that is forgotten or evicted', async () => {
  const { state, cache, load } = cacheOf(2 * tail.requiredBytes);
  await Promise.all(['a', 'ab'].map(load));
  const shared = ['a', 'ab'].map((name) => cache.share(name));
  const flags = () => shared.map((one) => one?.isRevoked[0]);
  cache.forget('a');
  expect(flags()).toEqual([1, 0]);
  await Promise.all(['b', 'c'].map(load));
  expect(flags()).toEqual([1, 1]);
  expect(state.releasedBytes).toBe(2 * tail.requiredBytes);
});

it('counts an evicted index as needed until its chunk is gone', async () => {
  const { cache, load } = cacheOf(tail.requiredBytes);
  await Promise.all(['a', 'b'].map(load));
  expect(cache.bytes).toBe(tail.requiredBytes);
  expect(cache.needed).toEqual({
    index: 2 * tail.requiredBytes,
    pages: 2 * tail.indexBytes,
    filter: 2 * tail.filterBytes,
  });
  cache.retain({ newer: [], oldest: ['b'] });
  expect(cache.needed.index).toBe(tail.requiredBytes);
});

it('revokes a tail that loses its filter, and shares its index at once', async () => {
  const { cache, load } = cacheOf(2 * tail.memoryBytes - 1);
  cache.retain({ newer: [], oldest: ['old'] });
  await load('old');
  const shared = cache.share('old');
  expect((await load('new')).has('filter')).toBe(true);
  expect(shared?.isRevoked[0]).toBe(1);
  expect(cache.share('old')).toMatchObject({ data: { filter: undefined }, isRevoked: Int32Array.of(0) });
});

it('shares no tail while indexes are being evicted', async () => {
  const { state, cache, load } = cacheOf(tail.requiredBytes);
  await Promise.all(['a', 'b'].map(load));
  expect(cache.share('b')).toBeUndefined();
  state.nowMs += 10_000;
  expect(cache.share('a')).toBeUndefined();
  expect(cache.share('b')).toBeDefined();
});

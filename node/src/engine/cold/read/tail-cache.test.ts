// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { zlibChunkCodec as codec } from '../../../adapters/system/zlib-chunk-codec.ts';
import { ChunkTail } from '../../../core/chunk/tail/chunk-tail.ts';
import { buildChunk, openBytes } from '../../../core/chunk/testing/chunks.ts';
import { plausibleLinks, rowsOfLinks } from '../../../core/chunk/testing/state-rows.ts';
import { TailCache } from './tail-cache.ts';

const rows = rowsOfLinks(plausibleLinks(200));
const { tail } = await openBytes(buildChunk(rows).bytes);

function cacheOf(tails: number) {
  const state = { nowMs: 0, releasedBytes: 0 };
  const cache = new TailCache({
    maxBytes: tails * tail.memoryBytes,
    codec,
    clock: { monotonicMs: () => state.nowMs },
    onReleased: (bytes) => (state.releasedBytes += bytes),
  });
  return { state, cache, load: async (name: string) => cache.get(name, async () => tail) };
}

it('keeps one copy of a filter and an index for all threads', async () => {
  const { cache, load } = cacheOf(1);
  await load('a');
  const [first, second] = [0, 1].map(() => structuredClone(defined(cache.share('a'), 'a shared tail')).data);
  const own = await load('a');
  const other = new ChunkTail(defined(first, 'a tail'), codec);
  for (const { key } of rows) expect(other.candidateBlock(key)).toBe(defined(tail.candidateBlock(key), 'a block'));
  expect(other.index.entry(1)).toEqual(tail.index.entry(1));

  // A change through one reference is visible through the others only if they are the same memory.
  second?.index.crcs.fill(7);
  second?.filter?.fill(0, 5);
  for (const one of [own, other]) {
    expect(one.index.entry(1).crc).toBe(7);
    expect(rows.slice(0, 100).some(({ key }) => one.candidateBlock(key) === undefined)).toBe(true);
  }
});

it('revokes a tail that is forgotten or evicted', async () => {
  const { state, cache, load } = cacheOf(2);
  await Promise.all(['a', 'ab'].map(load));
  const shared = ['a', 'ab'].map((name) => cache.share(name));
  const flags = () => shared.map((one) => one?.isRevoked[0]);
  cache.forget('a');
  expect(flags()).toEqual([1, 0]);
  await Promise.all(['b', 'c'].map(load));
  expect(flags()).toEqual([1, 1]);
  expect(state.releasedBytes).toBe(2 * tail.memoryBytes);
});

it('counts an evicted index as needed until its chunk is gone', async () => {
  const { cache, load } = cacheOf(1);
  await Promise.all(['a', 'b'].map(load));
  expect(cache.bytes).toBe(tail.memoryBytes);
  expect(cache.needed).toEqual({ indexBytes: 2 * tail.indexMemoryBytes, filterBytes: 2 * tail.filterBytes });
  cache.retain(['b']);
  expect(cache.needed.indexBytes).toBe(tail.indexMemoryBytes);
});

it('revokes a tail that loses its filter, and shares its index at once', async () => {
  const { cache, load } = cacheOf(2 - tail.filterBytes / 2 / tail.memoryBytes);
  cache.retain(['old']);
  await load('old');
  const shared = cache.share('old');
  expect((await load('new')).hasFilter).toBe(true);
  expect(shared?.isRevoked[0]).toBe(1);
  expect(cache.share('old')).toMatchObject({ data: { filter: undefined }, isRevoked: Int32Array.of(0) });
});

it('shares no tail while indexes are being evicted', async () => {
  const { state, cache, load } = cacheOf(1);
  await Promise.all(['a', 'b'].map(load));
  expect(cache.share('b')).toBeUndefined();
  state.nowMs += 10_000;
  expect(cache.share('a')).toBeUndefined();
  expect(cache.share('b')).toBeDefined();
});

// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { MemoryCacheFiles } from '../../../../sim/disk/memory-cache-files.ts';
import { MemoryChunkFiles } from '../../../../sim/disk/memory-chunk-files.ts';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../../sim/object-store/sim-object-store.ts';
import { zlibChunkCodec as codec } from '../../../adapters/system/zlib-chunk-codec.ts';
import { defaultChunkParameters } from '../../../core/chunk/format/chunk-parameters.ts';
import { buildChunk } from '../../../core/chunk/testing/chunks.ts';
import { linkRow, plausibleLinks, rowsOfLinks } from '../../../core/chunk/testing/state-rows.ts';
import type { HeldObject } from '../../../core/lifecycle/plan-holdings.ts';
import { chunkObject } from '../../../core/statemachine/testing/lifecycle.ts';
import type { ChunkPeers, ChunkCopyRange } from '../../../ports/chunk-peers.ts';
import { ChunkLibrary } from './chunk-library.ts';
import type { ReadTier } from './chunk-library.ts';
import { DiskCache } from './disk-cache.ts';

const links = plausibleLinks(4000);
const built = buildChunk(rowsOfLinks(links), defaultChunkParameters);
const name = 'cluster/chunks/1.chunk';

interface Read {
  readonly tier: ReadTier;
  readonly bytes: number;
}

/** Creates a library with one chunk in the object store and no block cache. */
function newLibrary({ tailCacheBytes = 1 << 20, diskCacheBytes = 1 << 24, holders = [] as readonly string[] } = {}) {
  const bucket = new MemoryBucket();
  bucket.put(name, built.bytes, 0);
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const gets: number[] = [];
  const objects = new SimObjectStore({ bucket, clock, timers: { after: () => () => {} } });
  const getRange = objects.getRange.bind(objects);
  objects.getRange = async (object, range, options) => {
    gets.push(range.length);
    return getRange(object, range, options);
  };
  const copies = new MemoryChunkFiles();
  const requests: string[] = [];
  const peers: ChunkPeers = {
    read: async (node, { name: of, offset, length }: ChunkCopyRange) => {
      requests.push(node);
      if (node.startsWith('gone')) return undefined;
      return node.startsWith('slow') ? 'late' : copies.read(of, offset, length);
    },
  };
  const cacheFiles = new MemoryCacheFiles();
  let damaged = 0;
  const diskCache = new DiskCache({
    files: cacheFiles,
    maxBytes: diskCacheBytes,
    clock,
    crc32: (bytes) => codec.crc32(bytes),
    observer: { onSize: () => {}, switchedOff: () => {}, damaged: () => damaged++ },
  });
  const reads: Read[] = [];
  const reported: string[] = [];
  const files = new MemoryChunkFiles();
  const library = new ChunkLibrary({
    files,
    peers,
    self: 'self',
    objects,
    codec,
    clock,
    tailCacheBytes,
    blockCacheBytes: 0,
    diskCache,
    onRead: (tier, bytes) => void reads.push({ tier, bytes }),
    onCorruptCopy: (object, isLocal) => void reported.push(`${isLocal ? 'local' : 'remote'} copy of ${object}`),
    onCorruptObject: (object) => void reported.push(`stored ${object}`),
  });
  const { chunkBytes: sizeBytes, tailBytes } = built.summary;
  const chunk: HeldObject = { object: { ...chunkObject(name), sizeBytes, tailBytes }, holders };
  const lookUp = async (key: Uint8Array) => {
    reads.length = 0;
    gets.length = 0;
    const value = await library.with(chunk, async (reader) => reader.get(key));
    for (let i = 0; i < 5; i++) await nextTurn();
    return { value, tiers: reads.map(({ tier }) => tier), gets: [...gets] };
  };
  return { library, lookUp, files, copies, cacheFiles, bucket, reported, requests, damagedCount: () => damaged };
}

const rowOf = (place: number): ReturnType<typeof linkRow> => linkRow(links[place] ?? expect.fail('no such link'));

describe('a chunk that is only in the object store', () => {
  it('is opened with one tail read, and serves each lookup with one block of at most 32 KiB', async () => {
    const { lookUp } = newLibrary({ diskCacheBytes: 0 });
    const first = await lookUp(rowOf(0).key);
    expect(first.value).toEqual(rowOf(0).value);
    expect(first.gets).toEqual([built.summary.tailBytes, expect.any(Number)]);
    for (let i = 1; i < 300; i++) {
      const { value, gets } = await lookUp(rowOf(i).key);
      expect(value).toEqual(rowOf(i).value);
      expect(gets).toHaveLength(1);
      expect(gets[0]).toBeLessThanOrEqual(32 * 1024);
    }
  });

  it('needs no read for most absent keys', async () => {
    const { lookUp } = newLibrary();
    await lookUp(rowOf(0).key);
    let reads = 0;
    for (const link of plausibleLinks(2000, 99).filter(({ code }) => !code.startsWith('Custom'))) {
      const { value, gets } = await lookUp(linkRow(link).key);
      expect(value).toBeUndefined();
      reads += gets.length;
    }
    expect(reads).toBeLessThan(20);
  });
});

it.each([
  ['is truncated', built.bytes.subarray(0, -1)],
  ['has a corrupt byte', built.bytes.map((byte, i, { length }) => (i === length - 1 ? ~byte : byte))],
])("if the stored object %s, reads fail until a holder's copy is available", async (_, damaged) => {
  const { lookUp, bucket, copies } = newLibrary({ holders: ['other'] });
  bucket.delete(name);
  bucket.put(name, damaged, 0);
  await expect(lookUp(rowOf(0).key)).rejects.toMatchObject({ kind: 'unavailable' });
  copies.files.set(name, built.bytes);
  expect(await lookUp(rowOf(0).key)).toMatchObject({ value: rowOf(0).value, tiers: ['holder', 'holder'] });
});

it('reports a corrupt copy on another node, and a corrupt stored object, once each', async () => {
  const { lookUp, bucket, copies, reported } = newLibrary({ holders: ['other'] });
  bucket.corrupt(name, built.bytes.length - 1);
  copies.files.set(name, new Uint8Array(built.bytes.length));
  for (let i = 0; i < 3; i++) await expect(lookUp(rowOf(0).key)).rejects.toMatchObject({ kind: 'unavailable' });
  expect(reported).toEqual([`remote copy of ${name}`, `stored ${name}`]);
});

it('reports a corrupt local copy, and reads from the object store instead', async () => {
  const { lookUp, files, reported } = newLibrary();
  files.files.set(name, new Uint8Array(built.bytes.length));
  expect(await lookUp(rowOf(0).key)).toMatchObject({ value: rowOf(0).value, tiers: ['local', 'store', 'store'] });
  expect(reported).toEqual([`local copy of ${name}`]);
});

it('skips holders that have left the cluster', async () => {
  const { lookUp, copies } = newLibrary({ holders: ['gone1', 'gone2', 'gone3', 'other'] });
  copies.files.set(name, built.bytes);
  expect(await lookUp(rowOf(0).key)).toMatchObject({ value: rowOf(0).value, tiers: ['holder', 'holder'] });
});

it('waits for at most two slow holders, which leaves time to read from the object store', async () => {
  const { lookUp, requests } = newLibrary({ holders: ['slow1', 'gone', 'slow2', 'slow3'] });
  expect(await lookUp(rowOf(0).key)).toMatchObject({ value: rowOf(0).value, tiers: ['store', 'store'] });
  // Two slow holders are tried for the tail, and two for the block.
  expect(requests.filter((node) => node.startsWith('slow'))).toHaveLength(4);
});

it('spreads the reads of a chunk over its holders', async () => {
  const { lookUp, copies, requests } = newLibrary({ holders: ['a', 'self', 'b', 'c'], diskCacheBytes: 0 });
  copies.files.set(name, built.bytes);
  for (let i = 0; i < 60; i++) await lookUp(rowOf(Math.floor((i * links.length) / 60)).key);
  const shares = ['a', 'b', 'c'].map((node) => requests.filter((one) => one === node).length / requests.length);
  expect(Math.min(...shares)).toBeGreaterThan(0.1);
});

describe('the disk cache', () => {
  it('serves repeated reads of a block, and of a tail that does not fit in memory', async () => {
    const { lookUp } = newLibrary({ tailCacheBytes: 0 });
    expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['store', 'store'] });
    expect(await lookUp(rowOf(7).key)).toEqual({ value: rowOf(7).value, tiers: ['cache', 'cache'], gets: [] });
  });

  it('caches data read from a holder, and is bypassed when the node has a local copy', async () => {
    const { lookUp, copies, files, cacheFiles } = newLibrary({ tailCacheBytes: 0, holders: ['other'] });
    copies.files.set(name, built.bytes);
    expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['holder', 'holder'] });
    expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['cache', 'cache'] });
    files.files.set(name, built.bytes);
    const kept = cacheFiles.bytes;
    expect(await lookUp(rowOf(2000).key)).toMatchObject({ value: rowOf(2000).value, tiers: ['local', 'local'] });
    expect(cacheFiles.bytes).toBe(kept);
  });

  it('never returns corrupt cached data, and reads that data from the source again', async () => {
    const { lookUp, cacheFiles, damagedCount } = newLibrary();
    await lookUp(rowOf(7).key);
    for (const bytes of cacheFiles.files.values())
      for (let i = 0; i < bytes.length; i += 100) bytes[i] = ~(bytes[i] ?? 0);
    expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['store'] });
    expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['cache'] });
    expect(damagedCount()).toBe(1);
  });

  it('does not cache corrupt data from a holder or the store', async () => {
    const { lookUp, copies, bucket } = newLibrary({ tailCacheBytes: 0, holders: ['other'] });
    const wrong = built.bytes.map((byte, i) => (i % 50 === 0 ? byte ^ 1 : byte));
    copies.files.set(name, wrong);
    expect(await lookUp(rowOf(7).key), 'a damaged copy').toMatchObject({
      value: rowOf(7).value,
      tiers: ['holder', 'store', 'store'],
    });
    expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['cache', 'cache'] });
    const other = newLibrary({ tailCacheBytes: 0 });
    other.bucket.delete(name);
    other.bucket.put(name, wrong, 0);
    await expect(other.lookUp(rowOf(7).key)).rejects.toThrow('cannot read a chunk');
    await expect(other.lookUp(rowOf(7).key)).rejects.toThrow('cannot read a chunk');
    other.bucket.delete(name);
    other.bucket.put(name, bucket.get(name) ?? expect.fail('no object'), 0);
    expect(await other.lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['store', 'store'] });
  });

  it('is disabled when the disk is full, and reads continue without it', async () => {
    const { lookUp, cacheFiles } = newLibrary({ tailCacheBytes: 0 });
    cacheFiles.maxBytes = 10_000;
    for (let i = 0; i < 3; i++)
      expect(await lookUp(rowOf(7).key)).toMatchObject({ value: rowOf(7).value, tiers: ['store', 'store'] });
    expect(cacheFiles.bytes).toBe(0);
  });
});

it('preloads only large tails whose required part fits in the cache, starting with local copies', () => {
  const chunks = Object.entries({ remote: 100_000, small: 1000, huge: 1_000_000, self: 100_000 }).map(
    ([holder, tailBytes]) => ({ object: chunkObject(holder, { tailBytes }), holders: [holder] }),
  );
  const preloaded = (tailCacheBytes: number): string[] =>
    [...newLibrary({ tailCacheBytes }).library.toPreload(chunks)].map(({ object }) => object.name);
  expect(preloaded(200_000)).toEqual(['self', 'remote']);
  expect(preloaded(600_000)).toEqual(['self', 'remote', 'huge']);
});

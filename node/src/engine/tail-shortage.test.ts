// SPDX-License-Identifier: Apache-2.0
import { setImmediate as nextTurn } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../sim/disk/disk.ts';
import { MemoryChunkFiles } from '../../sim/disk/memory-chunk-files.ts';
import { MemoryBucket } from '../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../sim/object-store/sim-object-store.ts';
import type { ChunkRow } from '../core/chunk/format/chunk-row.ts';
import { footerBytes } from '../core/chunk/tail/chunk-footer.ts';
import { buildChunk, codec, openBytes, sortedRows } from '../core/chunk/testing/chunks.ts';
import { linkRow, plausibleLinks } from '../core/chunk/testing/state-rows.ts';
import { encodeChunkRecord } from '../core/lifecycle/records-codec.ts';
import { namespaces, objectKey, shardStateKey } from '../core/statemachine/rows/keys.ts';
import { encodeShardState, initialShardState } from '../core/statemachine/state/shard-state.ts';
import { objectOf } from './cold/object-store/chunk-object.ts';
import { ChunkLibrary } from './cold/read/chunk-library.ts';
import { ColdService } from './cold/read/cold-service.ts';
import { LocalChunkReader } from './links/cache/local-chunk-reader.ts';

const scope = { shard: 1, slot: 1 };
const links = plausibleLinks(520).map(linkRow);
const absent = links.slice(500);
const old = await chunkOf(1, links.slice(0, 300));
const middle = await chunkOf(2, links.slice(300, 440));
const recent = await chunkOf(3, links.slice(440, 500));
const chunks = [old, middle, recent];
const requiredBytes = chunks.reduce((sum, { tail }) => sum + tail.requiredBytes, 0);
const pageBytes = chunks.reduce((sum, { tail }) => sum + tail.indexBytes, 0);
const newerFilterBytes = middle.tail.filterBytes + recent.tail.filterBytes;
const oldRows = old.rows.slice(0, 50);

async function chunkOf(generation: number, rows: readonly ChunkRow[]) {
  const { bytes, summary } = buildChunk(sortedRows(rows));
  const name = `cluster/chunks/${generation}.chunk`;
  const generations = { firstGeneration: generation, lastGeneration: generation, level: 0, addedVersion: 1 };
  const record = { object: objectOf(name, summary), ...generations, holders: ['self'] };
  return { name, rows, bytes, record, tail: (await openBytes(bytes)).tail };
}

/** Opens a node that has loaded all three runs. By default, the oldest filter would fit, but only without the others. */
async function openNode({ spareBytes = pageBytes + old.tail.filterBytes, blockCacheBytes = 0 } = {}) {
  const reader = new FakeDisk(new FakePlatter());
  const files = new MemoryChunkFiles();
  const clock = { nowMs: () => 0, monotonicMs: () => 0, cpuWaitMs: () => 0 };
  const timers = { after: () => () => {} };
  const bucket = new MemoryBucket();
  const reads: number[] = [];
  const corruptCopies: string[] = [];
  const library = new ChunkLibrary({
    files,
    peers: { read: async () => undefined },
    self: 'self',
    objects: new SimObjectStore({ bucket, clock, timers }),
    codec,
    clock,
    tailCacheBytes: requiredBytes + spareBytes,
    blockCacheBytes,
    onRead: (_, bytes) => void reads.push(bytes),
    onCorruptCopy: (name, isLocal) => void corruptCopies.push(`${isLocal ? 'local' : 'remote'} ${name}`),
  });
  const fail = (error: unknown): void => expect.fail(String(error));
  const cold = new ColdService({ reader, library, clock, timers, onMissing: fail, onFatal: fail });
  const onRead = (bytes: number): void => void reads.push(bytes);
  const local = new LocalChunkReader({
    reader,
    files: files.blocking,
    tails: cold,
    codec,
    clock,
    onRead,
    onSlowRead: () => {},
  });
  let version = 0;
  const setChunks = async (current: typeof chunks): Promise<void> => {
    const batch = reader.batch();
    batch.put('state', shardStateKey(scope), encodeShardState({ ...initialShardState(), chunkSetVersion: ++version }));
    for (const { name } of chunks) batch.delete('state', objectKey(namespaces.chunk, scope, name));
    for (const { name, record } of current)
      batch.put('state', objectKey(namespaces.chunk, scope, name), encodeChunkRecord(record));
    reader.write(batch, { sync: true });
    await cold.refreshTails([scope], { aborted: false });
  };
  const query = async (kind: 'row' | 'free', { key }: ChunkRow) => {
    const needs = [{ kind, namespace: namespaces.link, suffix: key.subarray(1) }];
    const response = await cold.query({ ...scope, version, needs }, 1000);
    return response.kind === 'found' ? response.found[0] : response;
  };
  await setChunks(chunks);
  for (const { name, bytes, record } of chunks) {
    files.files.set(name, bytes.slice());
    bucket.put(name, bytes, 0);
    await cold.shareTail(record);
  }
  for (const { key } of absent) {
    local.find(scope, version, key.subarray(1));
    await nextTurn();
  }
  reads.length = 0;
  return { library, cold, bucket, local, files, reads, corruptCopies, setChunks, query };
}

it('drops the filter of the largest run first, and still reads one block for each old link', async () => {
  const { library, local, reads, query } = await openNode();
  expect(library.tailBytes).toBe(requiredBytes + pageBytes + newerFilterBytes);
  for (const row of oldRows) {
    expect(local.find(scope, 1, row.key.subarray(1))).toEqual(row.value);
    expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
  }
  // The margin is for false positives of the newer filters.
  expect(reads.length).toBeLessThanOrEqual(2 * (oldRows.length + 2));
});

it('keeps the filters of newer runs rather than pages, and reads one page and one block for each old link', async () => {
  const { library, local, reads } = await openNode({ spareBytes: newerFilterBytes });
  expect(library.tailBytes).toBe(requiredBytes + newerFilterBytes);
  for (const row of oldRows) expect(local.find(scope, 1, row.key.subarray(1))).toEqual(row.value);
  expect(reads.length).toBeGreaterThanOrEqual(2 * oldRows.length);
  expect(reads.length).toBeLessThanOrEqual(2 * (oldRows.length + 2));
});

it('reads at most one page and one block per run, and never a tail, with only the required memory', async () => {
  const { library, local, reads, query } = await openNode({ spareBytes: 0 });
  for (const row of oldRows) {
    expect(local.find(scope, 1, row.key.subarray(1))).toEqual(row.value);
    expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
  }
  expect(reads.length).toBeLessThanOrEqual(2 * 2 * chunks.length * oldRows.length);
  for (const { tail } of chunks) expect(reads).not.toContain(tail.tailBytes);
  expect(library.tailBytes).toBe(requiredBytes);
});

it('opens a chunk of the oldest run without reading a filter that does not fit', async () => {
  const { library, reads, query } = await openNode({ spareBytes: 0 });
  library.forget(old.name);
  await library.shareTail(old.record);
  expect(reads.reduce((sum, bytes) => sum + bytes, 0)).toBe(old.tail.tailBytes - old.tail.filterBytes + footerBytes);
  for (const row of oldRows) expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
});

it('keeps the pages that it has read in the block cache', async () => {
  const { reads, query } = await openNode({ spareBytes: 0, blockCacheBytes: 2 ** 20 });
  const row = defined(oldRows[0], 'a row');
  await query('row', row);
  reads.length = 0;
  expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
  expect(reads).toEqual([]);
});

it('reports a copy with a damaged page, and reads the link from another source', async () => {
  const { local, files, corruptCopies, query } = await openNode({ spareBytes: 0 });
  const row = defined(middle.rows[0], 'a row');
  const { offset } = middle.tail.rangeOfPage(middle.tail.index.pageOf(row.key));
  files.files.get(middle.name)?.set([(middle.bytes[offset] ?? 0) ^ 1], offset);
  // A serving thread gives up, also for a link in an older run, which the damaged page might supersede.
  const hidden = old.rows.find(
    ({ key }) =>
      middle.tail.without('filter').candidatePage(key) === middle.tail.index.pageOf(row.key) &&
      compareBytes(key, middle.record.object.firstKey) > 0 &&
      compareBytes(key, middle.record.object.lastKey) < 0,
  );
  for (const { key } of [row, defined(hidden, 'an older row')])
    expect(local.find(scope, 1, key.subarray(1))).toBeUndefined();
  expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
  expect(corruptCopies).toEqual([`local ${middle.name}`]);
});

it('restores the pages of an index when they fit again, but not from a damaged copy', async () => {
  const { library, files, corruptCopies, setChunks, query } = await openNode({ spareBytes: 0 });
  const { offset, length } = recent.tail.rangeOf('pages');
  files.files.get(recent.name)?.fill(0, offset, offset + length);
  await setChunks([recent]);
  expect(corruptCopies).toEqual([`local ${recent.name}`]);
  expect(library.tailBytes).toBe(recent.tail.memoryBytes);
  for (const row of recent.rows) expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
});

it('distinguishes free codes from used ones without filters', async () => {
  const { local, query } = await openNode({ spareBytes: 0 });
  for (const row of [...absent, ...oldRows]) {
    const isFree = absent.includes(row);
    expect(await query('free', row)).toEqual({ kind: 'free', isFree });
    expect(local.mayContain(scope, 1, row.key.subarray(1))).toBe(!isFree);
  }
});

it('releases chunks that have left the set, and then reads only the filter that fits again', async () => {
  const { library, reads, setChunks, query } = await openNode();
  await setChunks([old]);
  expect(library.tailBytes).toBe(old.tail.memoryBytes);
  for (const row of oldRows) expect(await query('free', row)).toEqual({ kind: 'free', isFree: false });
  expect(await query('free', defined(absent[0], 'a row'))).toEqual({ kind: 'free', isFree: true });
  expect(reads).toEqual([old.tail.filterBytes]);
});

it('restores a filter once its chunk can be read again', async () => {
  const { library, cold, bucket, files, setChunks } = await openNode();
  files.files.delete(old.name);
  bucket.delete(old.name);
  await setChunks([old]);
  expect(library.tailBytes).toBe(old.tail.memoryBytes - old.tail.filterBytes);
  files.files.set(old.name, old.bytes);
  await cold.refreshTails([scope], { aborted: false });
  expect(library.tailBytes).toBe(old.tail.memoryBytes);
});

it('does not restore a corrupt filter, which would hide links', async () => {
  const { files, setChunks, query } = await openNode();
  const start = old.tail.index.dataBytes + old.tail.modelBytes;
  files.files.get(old.name)?.fill(0, start + 5, start + old.tail.filterBytes);
  await setChunks([old]);
  for (const row of oldRows) expect(await query('row', row)).toEqual({ kind: 'row', value: row.value });
});

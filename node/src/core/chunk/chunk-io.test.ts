// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { InvariantError } from '@shortlink/common/assert.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { namespaces } from '../statemachine/rows/keys.ts';
import { sizeOfRows } from './chunk-reader.ts';
import { ChunkWriter } from './chunk-writer.ts';
import type { Block } from './format/block.ts';
import { defaultChunkParameters } from './format/chunk-parameters.ts';
import { describeStateRow } from './rows/describe-state-row.ts';
import {
  allRows,
  buildChunk,
  BytesSource,
  codec,
  openBytes,
  smallBlocks,
  testOrigin,
  verifyBytes,
} from './testing/chunks.ts';
import { linkTombstoneRow, kvRow, linkRow, plausibleLinks, rowsOfLinks } from './testing/state-rows.ts';

const links = plausibleLinks(4000);
const rows = rowsOfLinks(links);
// The training sample covers only some of the links. The other links therefore contain values that the model has not
// seen.
const parameters = { ...defaultChunkParameters, sampleBytes: 150_000 };
const { bytes, pieces, summary } = buildChunk(rows, parameters);

function noise(length: number, seed: number): Uint8Array {
  let state = seed;
  return Uint8Array.from({ length }, () => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return state >>> 24;
  });
}

describe('a chunk of many links', () => {
  it('returns all rows and has correct properties', async () => {
    expect(await allRows(await openBytes(bytes))).toEqual(rows);
    await verifyBytes(bytes);
  });

  it('has a compression model that was trained on the first links', async () => {
    const { links: model } = (await openBytes(bytes)).tail.model;
    expect(model.dictionary?.length).toBeGreaterThan(1000);
    expect(model.timeline.count).toBeGreaterThan(50);
    expect(model.creators.count).toBe(50);
    expect(model.prefixes.list.map((prefix) => Buffer.from(prefix).toString())).toEqual([
      'https://example.com/articles/',
    ]);
  });

  it('counts its rows by namespace', () => {
    const [byCode, byCreator, byExpiry] = summary.properties.namespaces;
    expect(byCode).toMatchObject({ namespace: 0x10, rowCount: 4000, tombstoneCount: 0, hasFilter: true });
    expect(byCreator).toMatchObject({ namespace: 0x11, rowCount: 4000, hasFilter: false });
    expect(byExpiry?.rowCount).toBe(links.filter((link) => link.expiresAtMs !== undefined).length);
    const last = Math.max(...links.map((link) => link.revision));
    expect(summary.properties.revisions).toEqual({ first: 1, last });
  });
});

describe('reading a chunk', () => {
  it('ends a scan with the block that exceeds the byte limit', async () => {
    const reader = await openBytes(bytes);
    const found = await reader.scan({ gte: Uint8Array.of(0x10) }, { limit: rows.length, maxBytes: 50_000 });
    expect(found).toEqual(rows.slice(0, found.length));
    expect(sizeOfRows(found)).toBeGreaterThan(50_000);
    expect(sizeOfRows(found)).toBeLessThan(100_000);
  });

  it('takes one read to open it, one read of at most 32 KiB per row, and usually no read for an absent key', async () => {
    const source = new BytesSource(bytes);
    const reader = await openBytes(bytes, { source, tailBytes: summary.tailBytes });
    expect(source.reads).toEqual([{ offset: bytes.length - summary.tailBytes, length: summary.tailBytes }]);
    for (const link of links.slice(0, 50)) {
      source.reads.length = 0;
      expect(await reader.get(linkRow(link).key)).toEqual(linkRow(link).value);
      expect(source.reads).toHaveLength(1);
      expect(source.reads[0]?.length).toBeLessThanOrEqual(32 * 1024);
    }
    source.reads.length = 0;
    for (let i = 0; i < 1000; i++) {
      expect(await reader.get(linkTombstoneRow(`absent${i}`, 1, 1).key)).toBeUndefined();
    }
    expect(source.reads.length).toBeLessThan(20);
  });

  it('needs one additional read if the length of the tail is unknown', async () => {
    const source = new BytesSource(bytes);
    await openBytes(bytes, { source });
    expect(source.reads).toHaveLength(2);
  });

  it('reads each block at most once in getMany, and uses a single read for a full scan', async () => {
    const source = new BytesSource(bytes);
    const reader = await openBytes(bytes, { source });
    source.reads.length = 0;
    const keys = rows.slice(0, 1500).map((row) => row.key);
    expect(await reader.getMany(keys)).toEqual(rows.slice(0, 1500).map((row) => row.value));
    expect(new Set(source.reads.map((read) => read.offset)).size).toBe(source.reads.length);
    source.reads.length = 0;
    await allRows(reader);
    expect(source.reads).toHaveLength(1);
  });

  it('loads blocks through the loadBlock hook, so that lookups and scans can use a cache', async () => {
    const kept = new Map<number, Block>();
    const source = new BytesSource(bytes);
    const loadBlock = async (block: number, read: () => Promise<Block>): Promise<Block> => {
      const found = kept.get(block) ?? (await read());
      kept.set(block, found);
      return found;
    };
    const reader = await openBytes(bytes, { source, loadBlock });
    source.reads.length = 0;
    for (let round = 0; round < 3; round++) {
      expect(await reader.scan({ gte: Uint8Array.of(0x10) }, { limit: 1000 })).toEqual(rows.slice(0, 1000));
      expect(await reader.get(rows[500]?.key ?? Uint8Array.of(0))).toEqual(rows[500]?.value);
    }
    // Link blocks are small, and are read eight at a time.
    expect(kept.size).toBeGreaterThan(16);
    expect(source.reads).toHaveLength(Math.ceil(kept.size / 8));
    expect([...kept.values()].every((block) => block.memoryBytes > 0 && block.rowCount > 0)).toBe(true);
  });
});

describe('the memory estimate of a link block', () => {
  it('includes its objects and its decompressed URLs, however well they compress', async () => {
    const alike = links
      .slice(0, 100)
      .map((link) => ({ ...link, url: `https://${link.code}.example/${'a'.repeat(900)}` }));
    const blocks: Block[] = [];
    const loadBlock = async (_block: number, read: () => Promise<Block>): Promise<Block> => {
      const block = await read();
      blocks.push(block);
      return block;
    };
    const reader = await openBytes(buildChunk(rowsOfLinks(alike), parameters).bytes, { loadBlock });
    expect(await reader.scan({ gte: Uint8Array.of(0x10), lt: Uint8Array.of(0x11) }, { limit: 200 })).toHaveLength(100);
    for (const { memoryBytes, heapBytes, rowCount } of blocks)
      expect(memoryBytes).toBeGreaterThan(heapBytes + 900 * rowCount);
  });
});

describe('writing a chunk', () => {
  it('emits finished blocks early, and keeps at most the sample and one block in memory', () => {
    let emitted = 0;
    let given = 0;
    const emit = (piece: Uint8Array): void => void (emitted += piece.length);
    const writer = new ChunkWriter({
      codec,
      origin: testOrigin,
      describe: describeStateRow,
      emit,
      parameters: smallBlocks,
    });
    let waiting = 0;
    let flushed = 0;
    for (const row of rows) {
      writer.add(row);
      given += row.key.length + row.value.length;
      waiting += row.key.length + row.value.length;
      if (emitted > flushed) waiting = 0;
      flushed = emitted;
      expect(waiting).toBeLessThan(2 * smallBlocks.blockMaxBytes + smallBlocks.sampleBytes);
    }
    expect(emitted).toBeGreaterThan(given / 20);
  });

  it('returns the length of the chunk and of its tail', () => {
    expect(summary.chunkBytes).toBe(bytes.length);
    expect(pieces.reduce((sum, piece) => sum + piece.length, 0)).toBe(bytes.length);
  });

  it('keeps blocks below 32 KiB even if nothing can be compressed', async () => {
    const random = Array.from({ length: 3000 }, (_, i) => kvRow(noise(6, i + 1), noise(i % 60, i), i + 1));
    const sorted = random
      .toSorted((a, b) => Buffer.compare(a.key, b.key))
      .filter((row, i, all) => !equalBytes(row.key, all[i - 1]?.key ?? Uint8Array.of()));
    const built = buildChunk(sorted, defaultChunkParameters);
    const { index } = (await openBytes(built.bytes)).tail;
    for (let block = 0; block < index.blockCount; block++) {
      expect(index.entry(block).storedBytes).toBeLessThanOrEqual(32 * 1024);
      expect(index.entry(block).rawBytes).toBeLessThanOrEqual(32 * 1024);
      if (block < index.blockCount - 1) expect(index.entry(block).rawBytes).toBeGreaterThanOrEqual(16 * 1024);
    }
    await verifyBytes(built.bytes);
  });

  it.each([
    [{}, 4096],
    [{ blockMaxBytes: 128 * 1024 }, 16 * 1024],
    [{ isScanOnly: true }, 32 * 1024],
  ])(
    'with the parameters %o, writes link blocks of %i bytes and other blocks of the full size',
    async (more, linkBytes) => {
      const pairs = Array.from({ length: 200 }, (_, i) => kvRow(Uint8Array.of(i), noise(1000, i), i + 1));
      const chosen = { ...defaultChunkParameters, compressionLevel: 1, ...more };
      const { tail } = await openBytes(buildChunk([...rowsOfLinks(plausibleLinks(500)), ...pairs], chosen).bytes);
      const largest = (namespace: number | undefined): number =>
        Math.max(
          ...Array.from({ length: tail.index.blockCount }, (_, block) =>
            tail.namespaceOf(block) === namespace ? tail.index.entry(block).rawBytes : 0,
          ),
        );
      expect(largest(namespaces.link) / linkBytes).toBeCloseTo(0.95, 1);
      expect(largest(namespaces.kv) / chosen.blockMaxBytes).toBeGreaterThan(0.9);
    },
  );

  it('accepts a value that is larger than a block', async () => {
    const large = [kvRow(Uint8Array.of(1), noise(5, 1), 1), kvRow(Uint8Array.of(2), noise(1_000_000, 2), 2)];
    const built = buildChunk(large, defaultChunkParameters);
    expect(await allRows(await openBytes(built.bytes))).toEqual(large);
  });

  it('writes a chunk that has no rows', async () => {
    const empty = buildChunk([]);
    const reader = await openBytes(empty.bytes);
    expect(await allRows(reader)).toEqual([]);
    expect(await reader.get(Uint8Array.of(0x10, 1))).toBeUndefined();
    expect(await reader.scan({ gte: Uint8Array.of(0) }, { limit: 10, reverse: true })).toEqual([]);
    await verifyBytes(empty.bytes);
  });

  it('rejects keys that are unsorted, duplicate, empty or too large', () => {
    const [first, second] = rows;
    if (first === undefined || second === undefined) throw new Error('no rows');
    expect(() => buildChunk([second, first])).toThrow(InvariantError);
    expect(() => buildChunk([first, first])).toThrow(InvariantError);
    expect(() => buildChunk([{ key: new Uint8Array(0), value: first.value }])).toThrow(InvariantError);
    expect(() => buildChunk([{ key: new Uint8Array(70_000).fill(0x20), value: first.value }])).toThrow(InvariantError);
  });

  it('stores the latest expiry of each block', async () => {
    const [link] = plausibleLinks(1);
    if (link === undefined) throw new Error('no link');
    const day = 86_400_000;
    const expiring = ['aaaaaaaa', 'bbbbbbbb'].map((code, i) => linkRow({ ...link, code, expiresAtMs: day * (i + 1) }));
    const { index } = (await openBytes(buildChunk(expiring).bytes)).tail;
    expect(index.entry(0).latestExpiryMs).toBe(2 * day);
    const withTombstone = [...expiring, linkTombstoneRow('cccccccc', 9, day)];
    const other = (await openBytes(buildChunk(withTombstone).bytes)).tail;
    expect(other.index.entry(0).latestExpiryMs).toBeUndefined();
    expect(other.properties.namespaces[0]?.tombstoneCount).toBe(1);
  });
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { decodeChunkModel } from '../links/chunk/chunk-model.ts';
import { decodeBlock } from './blocks/decode-block.ts';
import { openTail } from './chunk-source.ts';
import { ChunkCorruptError } from './format/chunk-corrupt-error.ts';
import type { ChunkRow } from './format/chunk-row.ts';
import { decodeBlockIndex } from './tail/block-index.ts';
import { footerBytes } from './tail/chunk-footer.ts';
import { decodeChunkProperties } from './tail/chunk-properties.ts';
import type { ChunkTail } from './tail/chunk-tail.ts';
import { FuseFilter } from './tail/fuse-filter.ts';
import { buildChunk, BytesSource, codec, openBytes, sortedRows, verifyBytes } from './testing/chunks.ts';
import { linkTombstoneRow, kvRow, plausibleLinks, rowsOfLinks } from './testing/state-rows.ts';

const rows: readonly ChunkRow[] = sortedRows([
  ...rowsOfLinks(plausibleLinks(24)),
  linkTombstoneRow('gone', 50, 1_800_000_000_000),
  ...Array.from({ length: 8 }, (_, i) => kvRow(Uint8Array.of(1, i), new Uint8Array(i * 9).fill(i), 60 + i)),
]);
const { bytes, summary } = buildChunk(rows);
let tail: ChunkTail;
beforeAll(async () => {
  tail = (await openBytes(bytes)).tail;
});

/** Returns a copy with one byte changed. */
function flipped(original: Uint8Array, at: number, by: number): Uint8Array {
  const copy = original.slice();
  copy[at] = (copy[at] ?? 0) ^ by;
  return copy;
}

/** Returns a copy in which the bytes at `from` overwrite the bytes at `to`. */
function spliced(original: Uint8Array, from: number, to: number, length: number): Uint8Array {
  const copy = original.slice();
  copy.set(original.subarray(from, from + Math.min(length, original.length - to)), to);
  return copy;
}

/** Returns one section of the chunk's tail. */
function section(name: 'model' | 'filter' | 'index' | 'properties'): Uint8Array {
  const { modelBytes, filterBytes, indexBytes } = summary;
  const start = bytes.length - summary.tailBytes;
  const parts = {
    model: [start, modelBytes],
    filter: [start + modelBytes, filterBytes],
    index: [start + modelBytes + filterBytes, indexBytes],
    properties: [
      start + modelBytes + filterBytes + indexBytes,
      summary.tailBytes - modelBytes - filterBytes - indexBytes - footerBytes,
    ],
  } as const;
  const [offset, length] = parts[name];
  return bytes.subarray(offset, offset + length);
}

describe('chunk corruption', () => {
  it('the intact test chunk is valid and has blocks in all four namespaces', async () => {
    await expect(verifyBytes(bytes)).resolves.toBeUndefined();
    expect(tail.properties.namespaces.map((one) => one.namespace)).toEqual([0x10, 0x11, 0x12, 0x20]);
    expect(tail.index.blockCount).toBeGreaterThan(8);
  });

  it('a chunk is rejected if any byte is changed', { tags: ['slow'] }, async () => {
    for (let at = 0; at < bytes.length; at++) {
      const by = 1 << (at % 8);
      await expect(verifyBytes(flipped(bytes, at, by)), `byte ${at} changed by ${by}`).rejects.toThrow(
        ChunkCorruptError,
      );
    }
  });

  it('a lookup in a corrupt chunk either returns the correct value or throws ChunkCorruptError', async () => {
    const dataBytes = bytes.length - summary.tailBytes;
    for (let at = 0; at < dataBytes; at += 11) {
      const reader = await openBytes(flipped(bytes, at, 0x10));
      const responses = await Promise.allSettled(rows.map(async (row) => reader.get(row.key)));
      for (const [i, response] of responses.entries()) {
        if (response.status === 'fulfilled') expect(response.value).toEqual(rows[i]?.value);
        else expect(response.reason).toBeInstanceOf(ChunkCorruptError);
      }
      expect(responses.some((response) => response.status === 'rejected')).toBe(true);
    }
  });

  it('a chunk is rejected if it is truncated at any point', async () => {
    for (let length = 0; length < bytes.length; length += 3) {
      await expect(openBytes(bytes.subarray(0, length)), `${length} bytes`).rejects.toThrow(ChunkCorruptError);
    }
  });

  it('a chunk is rejected if its actual size or tail size differs from the expected size', async () => {
    const source = new BytesSource(bytes.subarray(0, -10));
    await expect(openTail(source, { codec, chunkBytes: bytes.length })).rejects.toThrow(ChunkCorruptError);
    await expect(
      openTail(new BytesSource(bytes), { codec, chunkBytes: bytes.length, tailBytes: summary.tailBytes - 1 }),
    ).rejects.toThrow(ChunkCorruptError);
    await expect(
      openTail(new BytesSource(bytes), { codec, chunkBytes: bytes.length, tailBytes: bytes.length + 1 }),
    ).rejects.toThrow(ChunkCorruptError);
  });

  it('a chunk is rejected if a byte range or a whole block is copied to another position', async () => {
    const place = fc.nat({ max: bytes.length - 1 });
    await fc.assert(
      fc.asyncProperty(place, place, fc.integer({ min: 1, max: 300 }), async (from, to, length) => {
        const copy = spliced(bytes, from, to, length);
        fc.pre(Buffer.compare(copy, bytes) !== 0);
        await expect(verifyBytes(copy)).rejects.toThrow(ChunkCorruptError);
      }),
      { numRuns: 300 },
    );
    const [first, second] = [tail.index.entry(0), tail.index.entry(1)];
    const swapped = spliced(bytes, second.offset, first.offset, first.storedBytes);
    await expect(verifyBytes(swapped)).rejects.toThrow(ChunkCorruptError);
  });

  it('a chunk is rejected if its tail belongs to another chunk', async () => {
    const other = buildChunk(rows.slice(1));
    const mixed = new Uint8Array(bytes.length - summary.tailBytes + other.summary.tailBytes);
    mixed.set(bytes.subarray(0, bytes.length - summary.tailBytes));
    mixed.set(other.bytes.subarray(-other.summary.tailBytes), bytes.length - summary.tailBytes);
    await expect(verifyBytes(mixed)).rejects.toThrow(ChunkCorruptError);
  });
});

describe('decoding damaged bytes without checksum verification', () => {
  type Decode = (bytes: Uint8Array) => unknown;

  /**
   * Flips, truncates, overwrites and appends bytes at random positions. A decoder must accept the result or throw
   * DecodeError.
   */
  function survives(original: () => Uint8Array, decode: Decode): void {
    fc.assert(
      fc.property(
        fc.nat(),
        fc.integer({ min: 1, max: 255 }),
        fc.nat(),
        fc.constantFrom('flip' as const, 'cut' as const, 'splice' as const, 'append' as const),
        (a, by, b, how) => {
          const whole = original();
          const at = a % whole.length;
          const broken = {
            flip: () => flipped(whole, at, by),
            cut: () => whole.subarray(0, at),
            splice: () => spliced(whole, at, b % whole.length, by),
            append: () => Uint8Array.of(...whole, by),
          }[how]();
          try {
            decode(broken);
          } catch (error) {
            expect(error).toBeInstanceOf(DecodeError);
          }
        },
      ),
      { numRuns: 1000 },
    );
  }

  it.each(['model', 'index', 'properties', 'filter'] as const)(
    'decoding a damaged %s section either succeeds or throws DecodeError',
    (name) => {
      const decoders: Record<typeof name, Decode> = {
        model: (broken) => decodeChunkModel(broken, codec),
        index: (broken) => decodeBlockIndex(broken, codec),
        properties: decodeChunkProperties,
        filter: (broken) => FuseFilter.decode(broken),
      };
      survives(() => section(name), decoders[name]);
    },
  );

  it('decoding a damaged block either succeeds or throws DecodeError', { tags: ['slow'] }, () => {
    for (let block = 0; block < tail.index.blockCount; block++) {
      const { offset, storedBytes, rowCount, rawBytes } = tail.index.entry(block);
      const namespace = tail.namespaceOf(block);
      const stored = bytes.subarray(offset, offset + storedBytes);
      const key = rows.find((row) => row.key[0] === namespace)?.key ?? stored;
      survives(
        () => stored,
        (broken) => {
          const decoded = decodeBlock(broken, { codec, model: tail.model, namespace, rowCount, rawBytes });
          decoded.get(key);
          return decoded.rows();
        },
      );
    }
  });
});

describe('a declared length that exceeds the available data', () => {
  const huge = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f];

  it.each([
    ['the blocks of an index', () => decodeBlockIndex(Uint8Array.from([...huge, 0]), codec)],
    ['URL prefixes', () => decodeChunkModel(Uint8Array.from([...huge, 0]), codec)],
    ['knots', () => decodeChunkModel(Uint8Array.from([0, ...huge, 0]), codec)],
    ['a frame', () => decodeChunkModel(Uint8Array.from([0, 0, 0, 0, 0, 1, ...huge, 0]), codec)],
    ['a filter', () => FuseFilter.decode(Uint8Array.from([16, ...huge, 0]))],
  ])('is rejected before memory is allocated for %s', (_, decode) => {
    const before = process.memoryUsage();
    expect(decode).toThrow(DecodeError);
    const after = process.memoryUsage();
    expect(after.arrayBuffers - before.arrayBuffers).toBeLessThan(16 * 1024 * 1024);
  });
});

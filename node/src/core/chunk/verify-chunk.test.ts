// SPDX-License-Identifier: Apache-2.0
import { DecodeError, ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { beforeAll, describe, expect, it } from 'vitest';
import { IndexBlock } from '../links/chunk/index-block.ts';
import { RowBlock } from './blocks/row-block.ts';
import { ChunkCorruptError } from './format/chunk-corrupt-error.ts';
import { encodeNumbers } from './format/number-column.ts';
import { encodeBlockIndex } from './tail/block-index.ts';
import type { BlockIndexEntry } from './tail/block-index.ts';
import { encodeFooter, footerBytes } from './tail/chunk-footer.ts';
import { encodeChunkProperties } from './tail/chunk-properties.ts';
import type { ChunkProperties } from './tail/chunk-properties.ts';
import type { ChunkTail } from './tail/chunk-tail.ts';
import { buildChunk, codec, openBytes, sortedRows, verifyBytes } from './testing/chunks.ts';
import { linkTombstoneRow, kvRow, linkRow, plausibleLinks, rowsOfLinks } from './testing/state-rows.ts';

const expiring = plausibleLinks(12).map((link, i) => linkRow({ ...link, expiresAtMs: 1_900_000_000_000 + i }));
const { bytes, summary } = buildChunk(
  sortedRows([
    ...rowsOfLinks(plausibleLinks(20)).filter((row) => row.key[0] !== 0x10),
    ...expiring,
    linkTombstoneRow('zzzzzzzz', 900, 1_800_000_000_000),
    kvRow(Uint8Array.of(1), Uint8Array.of(2), 901),
  ]),
);
let tail: ChunkTail;
beforeAll(async () => {
  tail = (await openBytes(bytes)).tail;
});

interface Falsification {
  readonly properties?: (actual: ChunkProperties) => ChunkProperties;
  readonly blocks?: (actual: BlockIndexEntry[]) => BlockIndexEntry[];
}

/** Returns a copy of the test chunk with a falsified tail. The blocks are unchanged, and the checksums are valid. */
function withFalsification({
  properties = (actual) => actual,
  blocks = (actual) => actual,
}: Falsification): Uint8Array {
  const start = bytes.length - summary.tailBytes;
  const model = bytes.subarray(start, start + summary.modelBytes);
  const filter = bytes.subarray(start + summary.modelBytes, start + summary.modelBytes + summary.filterBytes);
  const entries = Array.from({ length: tail.index.blockCount }, (_, block) => ({
    ...tail.index.entry(block),
    separator: tail.index.separator(block),
  }));
  const index = encodeBlockIndex(blocks(entries), tail.index.filters);
  const encoded = encodeChunkProperties(properties(tail.properties));
  const section = (part: Uint8Array) => ({ bytes: part.length, crc: codec.crc32(part) });
  const body = concatBytes(bytes.subarray(0, start), model, filter, index, encoded);
  const parts = {
    model: section(model),
    filterBytes: filter.length,
    index: section(index),
    properties: section(encoded),
  };
  return concatBytes(body, encodeFooter({ ...parts, chunkBytes: body.length + footerBytes }, codec));
}

/** Changes the properties of the first namespace. */
function first(change: Partial<ChunkProperties['namespaces'][number]>): Falsification {
  return {
    properties: (actual) => ({
      ...actual,
      namespaces: actual.namespaces.map((one, i) => (i === 0 ? { ...one, ...change } : one)),
    }),
  };
}

function firstBlock(change: (actual: BlockIndexEntry) => Partial<BlockIndexEntry>): Falsification {
  return { blocks: (actual) => actual.map((entry, i) => (i === 0 ? { ...entry, ...change(entry) } : entry)) };
}

describe('verifying a chunk whose checksums are valid', () => {
  it('accepts a correct chunk', async () => {
    expect(withFalsification({})).toEqual(bytes);
    await expect(verifyBytes(bytes)).resolves.toBeUndefined();
  });

  const zeros = new Uint8Array(32);
  const falsifications: Record<string, Falsification> = {
    'a wrong content digest': { properties: (actual) => ({ ...actual, contentDigest: zeros }) },
    'a wrong row sum': { properties: (actual) => ({ ...actual, rowSum: zeros }) },
    'a wrong revision range': { properties: (actual) => ({ ...actual, revisions: { first: 0, last: 901 } }) },
    'no revision range': { properties: (actual) => ({ ...actual, revisions: undefined }) },
    'too many rows': first({ rowCount: 14 }),
    'no tombstones': first({ tombstoneCount: 0 }),
    'a wrong uncompressed size for a namespace': first({ rawBytes: 1 }),
    'a wrong stored size for a namespace': first({ storedBytes: 1 }),
    'a wrong first key': first({ firstKey: Uint8Array.of(0x10) }),
    'a wrong last key': first({ lastKey: Uint8Array.of(0x10, 0xff) }),
    'a wrong namespace': first({ namespace: 0x0f }),
    'no filter': first({ hasFilter: false }),
    'a wrong row count for a block': firstBlock(({ rowCount }) => ({ rowCount: rowCount + 1 })),
    'a wrong uncompressed size for a block': firstBlock(({ rawBytes }) => ({ rawBytes: rawBytes + 1 })),
    'a wrong expiry time for a block': firstBlock(({ latestExpiryMs = 0 }) => ({ latestExpiryMs: latestExpiryMs + 1 })),
    'no expiry time for a block': firstBlock(() => ({ latestExpiryMs: undefined })),
    'a separator that is greater than the first key of its block': {
      blocks: (actual) =>
        actual.map((entry, i) =>
          i === 1 ? { ...entry, separator: concatBytes(entry.separator, Uint8Array.of(0xff)) } : entry,
        ),
    },
  };

  it.each(Object.keys(falsifications))('detects a falsified tail that declares %s', async (name) => {
    const falsified = withFalsification(falsifications[name] ?? {});
    expect(falsified).not.toEqual(bytes);
    await expect(verifyBytes(falsified)).rejects.toThrow(ChunkCorruptError);
  });

  it('detects missing bytes before the tail', async () => {
    await expect(openBytes(bytes.subarray(7))).rejects.toThrow(/is corrupt/);
  });
});

describe('a small block that expands to many bytes when decoded', () => {
  it('is rejected if expanding the shared key prefixes makes its rows larger than the declared size', () => {
    const group = new ByteWriter().bytes(new Uint8Array(8000).fill(1)).bytes(new Uint8Array(0));
    for (let i = 1; i < 16; i++) group.varint(8000).bytes(Uint8Array.of(i)).bytes(new Uint8Array(0));
    const payload = new ByteWriter().varint(group.length).raw(group.view()).finish();
    const valid = 8000 * 16 + 15;
    expect(new RowBlock(payload, { rowCount: 16, rawBytes: valid }).rows()).toHaveLength(16);
    expect(() => new RowBlock(payload, { rowCount: 16, rawBytes: valid - 1 }).rows()).toThrow(DecodeError);
  });

  it('is rejected if consecutive index rows share a key prefix that is longer than 256 bytes', () => {
    const blockWith = (headBytes: number): Uint8Array => {
      const text = new ByteWriter().bytes(new Uint8Array(headBytes).fill(1)).finish();
      const columns = [[0, 0], [2], [1], [1], [5, 6]].map(encodeNumbers);
      const writer = new ByteWriter().uint8(8).varint(1);
      for (const column of columns) writer.bytes(column);
      return writer.uint8(0).bytes(text).finish();
    };
    const read = (headBytes: number) =>
      new IndexBlock(new ByteReader(blockWith(headBytes)), 2, { codec, namespace: 0x11 });
    expect(read(256).rows()).toHaveLength(2);
    expect(() => read(257)).toThrow(DecodeError);
  });
});

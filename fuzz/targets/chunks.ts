// SPDX-License-Identifier: Apache-2.0
// Fuzz targets for chunks. Each section of a chunk is also fuzzed separately, without checksum verification. This
// models data that was already corrupt when the chunk was written.
import { assert } from '@shortlink/common/assert.ts';
import { decodeStoredBlock } from '../../node/src/core/chunk/stored-block.ts';
import { BlockIndex, decodeBlockIndex } from '../../node/src/core/chunk/tail/block-index.ts';
import { decodeFooter, footerBytes } from '../../node/src/core/chunk/tail/chunk-footer.ts';
import { decodeChunkProperties } from '../../node/src/core/chunk/tail/chunk-properties.ts';
import { FuseFilter } from '../../node/src/core/chunk/tail/fuse-filter.ts';
import { buildChunk, codec, openBytes, sortedRows, verifyBytes } from '../../node/src/core/chunk/testing/chunks.ts';
import { linkTombstoneRow, kvRow, plausibleLinks, rowsOfLinks } from '../../node/src/core/chunk/testing/state-rows.ts';
import { decodeChunkModel } from '../../node/src/core/links/chunk/chunk-model.ts';
import type { Target } from '../base/target.ts';

const { bytes, summary } = buildChunk(
  sortedRows([
    ...rowsOfLinks(plausibleLinks(24)),
    linkTombstoneRow('gone', 50, 9),
    kvRow(Uint8Array.of(1), new Uint8Array(90), 60),
  ]),
);
const { tail } = await openBytes(bytes);
const footer = decodeFooter(bytes.subarray(-footerBytes), codec);
const blocks = Array.from({ length: tail.index.blockCount }, (_, i) => tail.index.entry(i));

/** Returns the section that starts at offset `before` within the chunk's tail. The sections are contiguous. */
function section(before: number, length: number): Uint8Array {
  const start = bytes.length - summary.tailBytes + before;
  return bytes.subarray(start, start + length);
}
const modelBytes = footer.model.bytes;
const indexStart = modelBytes + footer.filterBytes;

/** Decodes a block. A byte of the input selects the index entry to use, so the entry may describe a different block. */
function parseBlock(stored: Uint8Array): void {
  const position = (stored[1] ?? 0) % blocks.length;
  const entry = tail.index.entry(position);
  const block = decodeStoredBlock(tail, entry, stored, { ...codec, crc32: () => entry.crc });
  block.get(Uint8Array.of(tail.namespaceOf(position), 1, 2, 3));
  block.rows();
}

/** Pages are read without checks, so every index that is accepted must find each of its blocks. */
function parseIndex(stored: Uint8Array): void {
  const index = new BlockIndex(decodeBlockIndex(stored, codec));
  for (let block = 0; block < index.blockCount; block++)
    assert(index.blockOf(index.separator(block)) === block, 'a separator leads to its block');
}

const errors = ['DecodeError'];

export const targets: readonly Target[] = [
  { name: 'chunk', samples: [bytes], parse: verifyBytes, errors: ['ChunkCorruptError'], runsMax: 50 },
  { name: 'chunk-model', samples: [section(0, modelBytes)], parse: (input) => decodeChunkModel(input, codec), errors },
  {
    name: 'chunk-filter',
    samples: [section(modelBytes, footer.filterBytes)],
    parse: (input) => FuseFilter.decode(input),
    errors,
  },
  {
    name: 'chunk-index',
    samples: [section(indexStart, footer.index.bytes)],
    parse: parseIndex,
    errors,
  },
  {
    name: 'chunk-properties',
    samples: [section(indexStart + footer.index.bytes, footer.properties.bytes)],
    parse: decodeChunkProperties,
    errors,
  },
  {
    name: 'chunk-block',
    samples: blocks.map(({ offset, storedBytes }) => bytes.subarray(offset, offset + storedBytes)),
    parse: parseBlock,
    errors,
  },
];

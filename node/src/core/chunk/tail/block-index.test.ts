// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { BlockIndex, encodeBlockIndex } from './block-index.ts';
import type { BlockIndexEntry } from './block-index.ts';

function blocksOf(storedBytes: number, rowCount: number, expiringBlock?: number): BlockIndexEntry[] {
  return Array.from({ length: 1024 }, (_, i) => ({
    separator: Uint8Array.of(i >> 8, i),
    offset: i * storedBytes,
    storedBytes,
    crc: i,
    rowCount,
    rawBytes: storedBytes,
    latestExpiryMs: i === expiringBlock ? 5000 : undefined,
  }));
}

it.each([
  [64, 1],
  [2 ** 16 - 1, 2 ** 16 - 1],
  [2 ** 16, 2 ** 16],
  [2 ** 22, 1],
])('keeps the entries of blocks with %i bytes and %i rows', (storedBytes, rowCount) => {
  const blocks = blocksOf(storedBytes, rowCount, 7);
  const index = new BlockIndex(encodeBlockIndex(blocks, []));
  for (const one of [index, new BlockIndex(index.copyData((bytes) => new ArrayBuffer(bytes)))])
    for (const i of [0, 7, 8, 1023]) expect({ ...one.entry(i), separator: one.separator(i) }).toEqual(blocks[i]);
});

it('needs 16 bytes for a block of links, besides its separator', () => {
  const index = new BlockIndex(encodeBlockIndex(blocksOf(4096, 50), []));
  expect(Math.round(index.memoryBytes / index.blockCount)).toBe(16 + 2);
});

// SPDX-License-Identifier: Apache-2.0
import { compareBytes } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { codec } from '../testing/chunks.ts';
import { BlockIndex, decodeBlockIndex, encodeBlockIndex } from './block-index.ts';
import type { BlockIndexEntry } from './block-index.ts';

function blocksOf(storedBytes: number, rowCount: number, expiringBlock?: number): BlockIndexEntry[] {
  return Array.from({ length: 1024 }, (_, i) => ({
    separator: Uint8Array.of(i >> 8, i),
    offset: i * storedBytes,
    storedBytes,
    crc: 2 ** 32 - 1 - i,
    rowCount,
    rawBytes: storedBytes,
    latestExpiryMs: i === expiringBlock ? 2 ** 42 : undefined,
  }));
}

function indexOf(blocks: readonly BlockIndexEntry[]): BlockIndex {
  return new BlockIndex(decodeBlockIndex(encodeBlockIndex(blocks, []), codec));
}

it.each([
  [64, 1],
  [2 ** 16 - 1, 2 ** 16 - 1],
  [2 ** 16, 2 ** 16],
  [2 ** 22, 1],
])('keeps the entries of blocks with %i bytes and %i rows', (storedBytes, rowCount) => {
  const blocks = blocksOf(storedBytes, rowCount, 7);
  const index = indexOf(blocks);
  for (const one of [index, new BlockIndex(index.copyData((bytes) => new ArrayBuffer(bytes)))])
    for (const i of [0, 7, 8, 63, 64, 1023])
      expect({ ...one.entry(i), separator: one.separator(i) }).toEqual({ ...blocks[i], number: i });
});

it('needs less than half a byte for each block, besides its pages', () => {
  const index = indexOf(blocksOf(4096, 50));
  expect(index.topLevelBytes / index.blockCount).toBeLessThan(0.5);
});

it('finds the same block as a search of all separators', () => {
  // Few distinct bytes produce long shared prefixes, and keys that are prefixes of others.
  const key = fc.array(fc.constantFrom(0, 1, 255), { maxLength: 7 }).map((bytes) => Uint8Array.from(bytes));
  const separators = fc.uniqueArray(key, { maxLength: 200, size: 'max', selector: String });
  const [template] = blocksOf(300, 1, 0) as [BlockIndexEntry];
  fc.assert(
    fc.property(separators, fc.array(key), (unsorted, others) => {
      const sorted = unsorted.toSorted(compareBytes);
      const index = indexOf(sorted.map((separator) => ({ ...template, separator })));
      expect(sorted.map((_, block) => index.separator(block))).toEqual(sorted);
      const keys = [...sorted, ...others];
      const found = keys.map((one) => {
        const page = index.pageOf(one) < 0 ? undefined : index.residentPage(index.pageOf(one));
        return page && { offset: page.entry(page.blockOf(one)).offset, end: page.endBefore(one) };
      });
      const expected = keys.map((one) => {
        const block = sorted.findLastIndex((separator) => compareBytes(separator, one) <= 0);
        const end = sorted.filter((separator) => compareBytes(separator, one) < 0).length;
        return block < 0 ? undefined : { offset: block * template.storedBytes, end };
      });
      expect(found).toEqual(expected);
    }),
    { numRuns: 40 },
  );
});

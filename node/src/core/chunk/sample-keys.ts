// SPDX-License-Identifier: Apache-2.0
import type { ChunkReader } from './chunk-reader.ts';
import { pageOfBlock } from './tail/block-index.ts';

interface Spacing {
  readonly everyBytes: number;
  /** The stored bytes that have passed since the previous sample, in earlier chunks. */
  readonly carriedBytes: number;
}

interface KeySample {
  /** Separators of blocks, each with the stored bytes since the previous one. */
  readonly keys: readonly { readonly key: Uint8Array; readonly bytes: number }[];
  readonly carriedBytes: number;
}

/**
 * Samples a key of a namespace about every `everyBytes` of stored data. It reads no block, and only those pages of the
 * index that hold a sample or the boundary of another namespace.
 */
export async function sampleKeys(reader: ChunkReader, namespace: number, spacing: Spacing): Promise<KeySample> {
  const { index } = reader.tail;
  const { firstBlock, endBlock } = reader.tail.blocksOf(namespace) ?? { firstBlock: 0, endBlock: 0 };
  const keys: { key: Uint8Array; bytes: number }[] = [];
  let bytes = spacing.carriedBytes;
  for (let block = firstBlock; block < endBlock;) {
    const number = pageOfBlock(block);
    const listed = index.blocksOf(number);
    const isWhole = block === listed.firstBlock && listed.endBlock <= endBlock;
    if (isWhole && bytes + index.dataBytesOf(number) < spacing.everyBytes) {
      bytes += index.dataBytesOf(number);
      block = listed.endBlock;
      continue;
    }
    const page = await reader.page(number);
    for (; block < Math.min(endBlock, listed.endBlock); block++) {
      bytes += page.entry(block).storedBytes;
      if (bytes < spacing.everyBytes) continue;
      keys.push({ key: page.separator(block), bytes });
      bytes = 0;
    }
  }
  return { keys, carriedBytes: bytes };
}

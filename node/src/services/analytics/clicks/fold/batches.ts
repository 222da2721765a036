// SPDX-License-Identifier: Apache-2.0

/** Divides items into consecutive batches of up to `maxBytes`. A larger item forms a batch of its own. */
export function batchesOf<T>(items: readonly T[], maxBytes: number, bytesOf: (item: T) => number): T[][] {
  const batches: T[][] = [];
  let batch: T[] = [];
  let bytes = Infinity;
  for (const item of items) {
    const size = bytesOf(item);
    if (bytes + size > maxBytes) {
      batch = [];
      batches.push(batch);
      bytes = 0;
    }
    batch.push(item);
    bytes += size;
  }
  return batches;
}

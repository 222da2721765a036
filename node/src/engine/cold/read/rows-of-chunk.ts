// SPDX-License-Identifier: Apache-2.0
// Reads a chunk's rows for merges and scans, from the nearest undamaged source.
import { compareBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import type { ChunkRange } from '../../../core/chunk/chunk-reader.ts';
import { openTail } from '../../../core/chunk/chunk-source.ts';
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ChunkRun } from '../../../core/lifecycle/chunk-set.ts';
import type { HeldObject } from '../../../core/lifecycle/plan-holdings.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { copySource, nearestSource } from '../copies/nearest-source.ts';
import { objectSource } from '../object-store/object-source.ts';
import { pacedSource } from '../object-store/paced-source.ts';

/**
 * Yields a chunk's rows in these ascending ranges, subject to the rate limit. It tries the nearest copy, then each
 * holder's copy, then the object store. If a source is damaged, the next one resumes after the last row returned. Each
 * call loads the chunk's filter and index, which can take many megabytes.
 * @throws ChunkCorruptError or ObjectMissingError if every source fails, or ObjectStoreError.
 */
export async function* rowsOfChunk(
  context: ChunkContext,
  chunk: HeldObject,
  ranges: readonly ChunkRange[] = [{ gte: emptyBytes }],
): SortedRows {
  const { object, holders } = chunk;
  let lastKey: Uint8Array | undefined;
  async function* remainingRows(plain: ChunkSource): SortedRows {
    const { codec } = context;
    const source = pacedSource(context, plain);
    const tail = await openTail(source, { codec, chunkBytes: object.sizeBytes, tailBytes: object.tailBytes });
    const reader = new ChunkReader({ tail, source, codec });
    for (const range of lastKey === undefined ? ranges : rangesFrom(keyAfter(lastKey), ranges))
      for await (const rows of reader.rows(range)) {
        lastKey = rows.at(-1)?.key ?? lastKey;
        yield rows;
      }
  }
  const copies = [nearestSource(context, chunk), ...holders.map((node) => copySource(context, object, node))];
  for (const copy of copies) {
    try {
      yield* remainingRows(copy);
      return;
    } catch (error) {
      if (!(error instanceof ChunkCorruptError)) throw error;
      if (copy !== copies[0]) continue;
      context.observer.count('corrupt', object.sizeBytes);
      context.observer.failed(`reading ${object.name}`, error);
    }
  }
  yield* remainingRows(objectSource(context.objects, object.name, object.sizeBytes));
}

/** Yields the rows of a run in these ascending ranges. It opens only the chunks that overlap them. */
export async function* rowsOfRun(
  context: ChunkContext,
  { chunks }: ChunkRun,
  ranges: readonly ChunkRange[],
): SortedRows {
  for (const chunk of chunks) {
    const { firstKey, lastKey } = chunk.object;
    const overlapping = rangesFrom(firstKey, ranges).filter(({ gte }) => compareBytes(gte, lastKey) <= 0);
    if (overlapping.length > 0) yield* rowsOfChunk(context, chunk, overlapping);
  }
}

/** Removes the keys below `start` from the ranges. */
export function rangesFrom(start: Uint8Array, ranges: readonly ChunkRange[]): ChunkRange[] {
  return ranges
    .map((range) => (compareBytes(start, range.gte) > 0 ? { ...range, gte: start } : range))
    .filter(({ gte, lt }) => lt === undefined || compareBytes(gte, lt) < 0);
}

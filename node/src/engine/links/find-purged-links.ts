// SPDX-License-Identifier: Apache-2.0
import { compareBytes, concatBytes, fromUtf8, keyAfter } from '@shortlink/common/bytes.ts';
import { candidateOf, runsOf } from '../../core/lifecycle/chunk-set.ts';
import type { ChunkRun } from '../../core/lifecycle/chunk-set.ts';
import type { ChunkRecord } from '../../core/lifecycle/types.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { recordKinds } from '../../core/statemachine/rows/record-row.ts';
import { isOverviewSeries } from '../../core/statemachine/rows/series-row.ts';
import type { ChunkContext } from '../cold/base/chunk-context.ts';
import { rowsOfChunk, rowsOfRun } from '../cold/read/rows-of-chunk.ts';

const marks = {
  gte: Uint8Array.of(namespaces.record, recordKinds.linkPurge),
  lt: Uint8Array.of(namespaces.record, recordKinds.linkPurge + 1),
};

/**
 * Returns the names of the chunks that still contain a purged link, according to the purge markers in newer runs. A
 * link's history and clicks are never older than the link's oldest row. Merging all runs from the newest down to such a
 * chunk therefore also erases the history and the clicks. The marker of an erased owner names that owner's click series,
 * whose head is in every run that has its rows.
 * @throws ObjectStoreError, ObjectMissingError, ChunkCorruptError
 */
export async function findPurgedLinks(
  context: ChunkContext,
  chunks: readonly ChunkRecord[],
  isWanted: () => boolean,
): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  const runs = runsOf(chunks);
  for (const [i, run] of runs.slice(0, -1).entries()) {
    for await (const keys of purgedKeys(context, run)) {
      if (!isWanted()) return found;
      for (const older of runs.slice(i + 1))
        for (const [chunk, ofChunk] of Map.groupBy(keys, (key) => candidateOf(older, key)))
          if (chunk !== undefined && !found.has(chunk.object.name) && (await hasAnyRow(context, chunk, ofChunk)))
            found.add(chunk.object.name);
      await context.yieldThread();
    }
  }
  return found;
}

/** Yields the key of the link row or series head for each purge marker in a run, one block at a time. */
async function* purgedKeys(context: ChunkContext, run: ChunkRun): AsyncGenerator<readonly Uint8Array[]> {
  for await (const rows of rowsOfRun(context, run, [marks]))
    yield rows.map(({ key }) => purgedKey(key.subarray(marks.gte.length))).sort(compareBytes);
}

function purgedKey(id: Uint8Array): Uint8Array {
  const prefix = isOverviewSeries(fromUtf8(id)) ? [namespaces.record, recordKinds.seriesHead] : [namespaces.link];
  return concatBytes(Uint8Array.from(prefix), id);
}

async function hasAnyRow(context: ChunkContext, chunk: ChunkRecord, keys: readonly Uint8Array[]): Promise<boolean> {
  const ranges = keys.map((key) => ({ gte: key, lt: keyAfter(key) }));
  for await (const rows of rowsOfChunk(context, chunk, ranges)) if (rows.length > 0) return true;
  return false;
}

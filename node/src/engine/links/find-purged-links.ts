// SPDX-License-Identifier: Apache-2.0
// Finds the chunks that may still hold data of a purged link or an erased owner, from the purge markers in newer runs.
// Markers are permanent, so a chunk's `erasedRevision` tells which of them a rewrite has already applied.
import { compareBytes, concatBytes, keyAfter, prefixEnd } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { SortedRows } from '../../core/chunk/rows/merge-rows.ts';
import { candidateOf, runsOf } from '../../core/lifecycle/chunk-set.ts';
import type { ChunkRun } from '../../core/lifecycle/chunk-set.ts';
import type { ChunkRecord } from '../../core/lifecycle/types.ts';
import { isIndexTombstone } from '../../core/statemachine/rows/index-row.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { decodeKvValue } from '../../core/statemachine/rows/kv-row.ts';
import { recordKinds, recordRoutingKey } from '../../core/statemachine/rows/record-row.ts';
import type { ChunkContext } from '../cold/base/chunk-context.ts';
import { rowsOfChunk, rowsOfRun } from '../cold/read/rows-of-chunk.ts';

/** A row whose older versions must be erased. */
interface Mark {
  readonly key: Uint8Array;
  /** The revision of the change that erased them. */
  readonly revision: Revision;
  /** For the row of a purged link, the routing key of its records. */
  readonly routingKey?: Uint8Array;
}

/** The kinds that can fill whole chunks, and whose records hold data only of the link or owner that their ID names. */
const orderedKinds = new Set<number | undefined>(
  (['linkHistory', 'seriesHead', 'seriesBucket', 'clickRow', 'event'] as const).map((kind) => recordKinds[kind]),
);

/**
 * Returns the names of the chunks to rewrite. Without witnesses, these are only the chunks with a row of the link. Its
 * history and clicks are never older than that row, so the merge of all runs down to the row erases them too.
 * @throws ObjectStoreError, ObjectMissingError, ChunkCorruptError
 */
export async function findPurgedLinks(
  context: ChunkContext,
  chunks: readonly ChunkRecord[],
  { hasWitnesses, isWanted }: { readonly hasWitnesses: boolean; readonly isWanted: () => boolean },
): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  const runs = runsOf(chunks);
  const newestPurge = { revision: 0 };
  for (const [i, run] of runs.slice(0, -1).entries()) {
    for await (const marks of marksOf(context, run, newestPurge, hasWitnesses)) {
      if (!isWanted()) return found;
      for (const older of runs.slice(i + 1)) {
        for (const chunk of hasWitnesses ? older.chunks : [])
          if (!found.has(chunk.object.name) && mayHaveRecords(chunk, marks)) found.add(chunk.object.name);
        for (const [chunk, ofChunk] of Map.groupBy(marks, ({ key }) => candidateOf(older, key)))
          if (chunk !== undefined && !found.has(chunk.object.name) && (await hasAnyRow(context, chunk, ofChunk)))
            found.add(chunk.object.name);
      }
      await context.yieldThread();
    }
  }
  return found;
}

/** Yields the marks of a run, one block at a time. `newestPurge` covers this run and the newer ones. */
async function* marksOf(
  context: ChunkContext,
  run: ChunkRun,
  newestPurge: { revision: Revision },
  hasWitnesses: boolean,
): AsyncGenerator<readonly Mark[]> {
  const rowsWith = (...prefix: readonly number[]): SortedRows => {
    const gte = Uint8Array.from(prefix);
    return rowsOfRun(context, run, [{ gte, lt: prefixEnd(gte) }]);
  };
  for await (const rows of rowsWith(namespaces.record, recordKinds.linkPurge)) {
    const marks = rows.map(({ key, value }) => ({
      key: concatBytes(Uint8Array.of(namespaces.link), key.subarray(2)),
      revision: decodeKvValue(value).revision,
      routingKey: recordRoutingKey(key.subarray(1)),
    }));
    newestPurge.revision = Math.max(newestPurge.revision, ...marks.map(({ revision }) => revision));
    yield marks;
  }
  if (!hasWitnesses) return;
  // A link that has left the trash loses its former destinations without a marker.
  for await (const rows of rowsWith(namespaces.record, recordKinds.formerDestinations))
    yield rows.flatMap(({ key, value }) => {
      const { revision, value: record } = decodeKvValue(value);
      return record === undefined ? [{ key, revision }] : [];
    });
  const { revision } = newestPurge;
  if (revision === 0) return;
  // A tombstone in the creator index names no link, so any of them may belong to the newest purge.
  for await (const rows of rowsWith(namespaces.linkByCreator))
    yield rows.flatMap(({ key, value }) => (isIndexTombstone(value) ? [{ key, revision }] : []));
}

function unapplied({ erasedRevision = 0 }: ChunkRecord, marks: readonly Mark[]): readonly Mark[] {
  return marks.filter(({ revision }) => revision > erasedRevision);
}

/** Decides from the key range alone, because click segments, reports and the index of events are not ordered by link. */
function mayHaveRecords(chunk: ChunkRecord, marks: readonly Mark[]): boolean {
  const { firstKey, lastKey } = chunk.object;
  if ((lastKey[0] ?? 0) < namespaces.record || (firstKey[0] ?? 0) >= namespaces.stream) return false;
  const purged = unapplied(chunk, marks).flatMap(({ routingKey }) => routingKey ?? []);
  const isOrdered = [firstKey, lastKey].every(
    (key) => key[0] === namespaces.record && key[1] === firstKey[1] && orderedKinds.has(key[1]),
  );
  if (!isOrdered) return purged.length > 0;
  const first = recordRoutingKey(firstKey.subarray(1));
  const last = recordRoutingKey(lastKey.subarray(1));
  return purged.some((key) => compareBytes(first, key) <= 0 && compareBytes(key, last) <= 0);
}

async function hasAnyRow(context: ChunkContext, chunk: ChunkRecord, marks: readonly Mark[]): Promise<boolean> {
  const ranges = unapplied(chunk, marks).map(({ key }) => ({ gte: key, lt: keyAfter(key) }));
  if (ranges.length === 0) return false;
  for await (const rows of rowsOfChunk(context, chunk, ranges)) if (rows.length > 0) return true;
  return false;
}

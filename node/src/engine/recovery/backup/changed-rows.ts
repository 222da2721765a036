// SPDX-License-Identifier: Apache-2.0
// Reads the rows that may have changed since the last checkpoint, in key order and with bounded memory.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { isOrigin } from '../../../core/links/events/link-origin.ts';
import { runKey, runKeys } from '../../../core/statemachine/rows/event-run.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { idempotencyKey, keySuffix, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeKvValue, encodeKvValue } from '../../../core/statemachine/rows/kv-row.ts';
import { decodeStreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { streamBatchKey, streamHeadKey } from '../../../core/statemachine/rows/stream-keys.ts';
import { cursorPageBytes } from '../../../ports/kv-engine.ts';
import { chunkKey } from './checkpoint-rows.ts';
import { HotRowReader } from './hot-row-reader.ts';
import type { ShardSnapshot } from './shard-snapshot.ts';
import type { TouchedRows } from './touched-rows.ts';

/** The result of looking up a chunk key. `value` is undefined if the checkpoint needs no row for that key. */
interface Lookup {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** The maximum number of lookups per page. The thread yields between pages. */
const pageLookups = 4096;

/** Yields pages with the current rows of the touched keys, sorted by key. A page may be empty. */
export function changedRows(snapshot: ShardSnapshot, touched: TouchedRows): Generator<readonly ChunkRow[]> {
  return pagesOf(lookUp(snapshot, touched));
}

/** Like `changedRows`, for the idempotency records of one epoch. */
export function addedRecords(
  snapshot: ShardSnapshot,
  { dedupKeys }: TouchedRows,
  epoch: number,
): Generator<readonly ChunkRow[]> {
  return pagesOf(idempotencyRecords(snapshot, dedupKeys, epoch));
}

function* pagesOf(found: Iterable<Lookup>): Generator<readonly ChunkRow[]> {
  let page: ChunkRow[] = [];
  let [lookups, bytes] = [0, 0];
  for (const { key, value } of found) {
    if (value !== undefined) page.push({ key, value });
    bytes += value?.length ?? 0;
    if (++lookups < pageLookups && bytes < cursorPageBytes) continue;
    yield page;
    [page, lookups, bytes] = [[], 0, 0];
  }
  yield page;
}

function* lookUp(snapshot: ShardSnapshot, { points, appended, runsFrom }: TouchedRows): Generator<Lookup> {
  yield* pointRows(snapshot, namespaces.link, points);
  yield* pointRows(snapshot, namespaces.kv, points);
  yield* mergeSorted(pointRows(snapshot, namespaces.record, points), newRuns(snapshot, runsFrom));
  yield* mergeSorted(pointRows(snapshot, namespaces.stream, points), appendedBatches(snapshot, appended));
}

function* idempotencyRecords(
  snapshot: ShardSnapshot,
  dedupKeys: readonly Uint8Array[],
  epoch: number,
): Generator<Lookup> {
  const reader = snapshot.ascendingReader();
  for (const dedupKey of dedupKeys.toSorted(compareBytes)) {
    const key = idempotencyKey(snapshot.scope, epoch, dedupKey);
    yield { key: chunkKey(namespaces.idempotency, keySuffix(key)), value: reader.get(key) };
  }
}

/** Looks up the newest hot row of each key. A key has no hot row if its generation has been retired into a chunk. */
function* pointRows(
  snapshot: ShardSnapshot,
  namespace: PointRow['namespace'],
  points: readonly PointRow[],
): Generator<Lookup> {
  const { chunkSetVersion, revision } = snapshot.state;
  // A shard without chunks keeps no tombstones. An earlier checkpoint part may still contain the deleted key, so
  // synthesize a tombstone.
  const tombstone =
    namespace === namespaces.link || chunkSetVersion > 0
      ? undefined
      : encodeKvValue({ value: undefined, createRevision: revision, revision, version: 0 });
  const reader = new HotRowReader(snapshot, namespace);
  const suffixes = points.filter((point) => point.namespace === namespace).map(({ suffix }) => suffix);
  for (const suffix of suffixes.sort(compareBytes)) {
    // Few changes write an origin, and it is deleted only after it has expired, so it needs no tombstone.
    const value = reader.get(suffix) ?? (isOrigin({ namespace, suffix }) ? undefined : tombstone);
    yield { key: chunkKey(namespace, suffix), value };
  }
}

function* newRuns(snapshot: ShardSnapshot, from: TouchedRows['runsFrom']): Generator<Lookup> {
  if (from === undefined) return;
  const range = { gte: runKey(from), lt: runKeys.lt };
  for (const { key, value } of new HotRowReader(snapshot, namespaces.record).range(range, Infinity))
    yield { key: chunkKey(namespaces.record, key), value };
}

/**
 * Yields the newly appended stream messages. The log does not record their sequence numbers, so this function counts
 * back from each stream's end.
 */
function* appendedBatches(snapshot: ShardSnapshot, appended: TouchedRows['appended']): Generator<Lookup> {
  const streams = [...appended].map(([name, count]) => ({ name, count, headKey: streamHeadKey(name) }));
  const reader = new HotRowReader(snapshot, namespaces.stream);
  for (const { name, count, headKey } of streams.sort((a, b) => compareBytes(a.headKey, b.headKey))) {
    const row = reader.get(headKey);
    const head = row && decodeKvValue(row).value;
    if (head === undefined) continue;
    const gte = streamBatchKey(name, Math.max(0, decodeStreamHead(head).next - count));
    const lt = streamBatchKey(name, Number.MAX_SAFE_INTEGER);
    for (const { key, value } of reader.range({ gte, lt }, count))
      yield { key: chunkKey(namespaces.stream, key), value };
  }
}

/**
 * Merges two sorted sequences without duplicates. A run, or a stream batch with a deleted message, may appear in both
 * sequences, with the same value.
 */
function* mergeSorted(left: Iterator<Lookup, void>, right: Iterable<Lookup>): Generator<Lookup> {
  let next = left.next();
  for (const lookup of right) {
    for (; next.done !== true && compareBytes(next.value.key, lookup.key) <= 0; next = left.next()) {
      if (compareBytes(next.value.key, lookup.key) < 0) yield next.value;
    }
    yield lookup;
  }
  for (; next.done !== true; next = left.next()) yield next.value;
}

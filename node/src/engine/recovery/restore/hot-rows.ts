// SPDX-License-Identifier: Apache-2.0
// Reads the checkpoint rows that are not in any chunk, and assigns their keys in the restored cluster.
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { holdsHotRows } from '../../../core/backup/checkpoint-plan.ts';
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import type { CheckpointManifest, CheckpointPart, ShardManifest } from '../../../core/backup/manifests.ts';
import { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { openTail } from '../../../core/chunk/chunk-source.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { mergeRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { linkIndexes, recordIndexes } from '../../../core/links/rows/indexes.ts';
import type { IndexForm } from '../../../core/links/rows/indexes.ts';
import { decodeLinkRow } from '../../../core/links/rows/link-row.ts';
import { isIndexed, staleIndexRows } from '../../../core/statemachine/commands/resharding/inherit-row.ts';
import type { RowName } from '../../../core/statemachine/rows/copied-row.ts';
import type { IndexSpec } from '../../../core/statemachine/rows/index-row.ts';
import { generationKey, getUint64, namespaces, noGeneration } from '../../../core/statemachine/rows/keys.ts';
import type { Namespace, ShardScope } from '../../../core/statemachine/rows/keys.ts';
import { decodeKvValue, encodeKvValue } from '../../../core/statemachine/rows/kv-row.ts';
import { isPartsName } from '../../../core/statemachine/rows/message-parts.ts';
import { decodeRecordRow, recordKinds } from '../../../core/statemachine/rows/record-row.ts';
import { decodeStreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { indexRowsOf } from '../../../core/statemachine/rows/stream-index.ts';
import { nameOfHead } from '../../../core/statemachine/rows/stream-keys.ts';
import { sourceOf } from './intact-copies.ts';
import type { SourceStore } from './intact-copies.ts';

/** The key range of the idempotency records, which are the first rows of an object. */
const idempotencyRange = { gte: Uint8Array.of(namespaces.idempotency), lt: Uint8Array.of(namespaces.idempotency + 1) };

/**
 * Yields the newest row of each key that is in the checkpoint but not in the manifest's chunks, and the unexpired
 * idempotency records.
 * @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError
 */
export async function* hotRows(
  store: SourceStore,
  manifest: Pick<ShardManifest, 'generations'>,
  checkpoint: CheckpointManifest,
): AsyncGenerator<readonly ChunkRow[]> {
  const oldestEpochMs = checkpoint.idempotencyEpochs.at(-1) ?? Number.POSITIVE_INFINITY;
  const isAlive = ({ key }: ChunkRow): boolean =>
    key[0] !== namespaces.idempotency || getUint64(key, 1) >= oldestEpochMs;
  const newestFirst = checkpoint.parts.toReversed();
  // Skip the rows of generations that were retired after the checkpoint was taken. Identify those generations from the
  // manifest instead of the chunks, because a chunk merge may have removed all rows of such a generation.
  const sources = newestFirst.map((part) => rowsOf(store, part, holdsHotRows(part, manifest)));
  const merged = mergeRows(sources, { describe: describeCheckpointRow, dropped: () => {}, nothingOlder: () => false });
  for await (const rows of merged) yield rows.filter(isAlive);
}

async function* rowsOf(store: SourceStore, part: CheckpointPart, isHot: boolean): SortedRows {
  yield* (await openReader(store, part.object)).rows(isHot ? undefined : idempotencyRange);
}

/** Opens a chunk or checkpoint part. @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function openReader(store: SourceStore, object: ChunkObject): Promise<ChunkReader> {
  const { codec } = store;
  const { sizeBytes: chunkBytes, tailBytes } = object;
  const source = sourceOf(store, object);
  return new ChunkReader({ tail: await openTail(source, { codec, chunkBytes, tailBytes }), source, codec });
}

/**
 * Converts a checkpoint row to the key that it has in the new replica, and returns the row together with its index
 * rows.
 */
export function placedRows(scope: ShardScope, generation: number, row: ChunkRow, form: IndexForm): ChunkRow[] {
  const namespace = row.key[0] as Namespace;
  const suffix = row.key.subarray(1);
  const inGeneration = namespace === namespaces.idempotency ? noGeneration : generation;
  const placed = [{ key: generationKey(namespace, scope, inGeneration, suffix), value: row.value }];
  if (namespace === namespaces.stream) {
    const name = nameOfHead(suffix);
    const { value, ...revisions } = decodeKvValue(row.value);
    if (name === undefined) return placed;
    const head = value && decodeStreamHead(value);
    // Write a tombstone for a deleted stream, because a chunk may still contain its name.
    const isGone = head === undefined || (head.isDeleted && !isPartsName(name));
    for (const entry of isGone ? [{ key: utf8(name), value: undefined }] : indexRowsOf(name, head)) {
      const key = generationKey(namespaces.streamByName, scope, generation, entry.key);
      placed.push({ key, value: encodeKvValue({ ...revisions, value: entry.value }) });
    }
    return placed;
  }
  for (const entry of indexEntries(row, form))
    placed.push({ key: generationKey(entry.namespace, scope, generation, entry.key), value: entry.value });
  return placed;
}

export interface ChangedRow extends ChunkRow {
  /** The value that it replaces, if any. */
  readonly before: Uint8Array | undefined;
}

/** Like `placedRows`, for a row that replaces another. It adds tombstones for the index rows that only the other has. */
export function placedChange(scope: ShardScope, generation: number, row: ChangedRow, form: IndexForm): ChunkRow[] {
  const { key, value, before } = row;
  const placed = placedRows(scope, generation, row, form);
  if (before === undefined || !isIndexed(nameOf(key))) return placed;
  const revision = defined(describeCheckpointRow(key, value).revision, 'the revision of a changed row');
  for (const stale of staleIndexRows({ ...form, revision }, { ...nameOf(key), value }, before))
    placed.push({ key: generationKey(stale.namespace, scope, generation, stale.suffix), value: stale.value });
  return placed;
}

/**
 * Returns whether a checkpoint row may replace a version in a chunk that has other index rows. A checkpoint omits their
 * tombstones, as it omits all index rows.
 */
export function mayHideIndexRows({ key, value }: ChunkRow, reusesCodes: boolean): boolean {
  if (!isIndexed(nameOf(key))) return false;
  // A change of an event keeps its position in the index.
  if (key[0] === namespaces.record) return key[1] !== recordKinds.event || decodeRecordRow(value) === undefined;
  const row = decodeLinkRow(fromUtf8(key.subarray(1)), value);
  return reusesCodes || row.kind === 'dead' || row.link.revision !== row.link.createRevision;
}

function nameOf(key: Uint8Array): RowName {
  return { namespace: key[0] as RowName['namespace'], suffix: key.subarray(1) };
}

type IndexEntry = ChunkRow & { readonly namespace: Namespace };

function indexEntries({ key, value }: ChunkRow, form: IndexForm): readonly IndexEntry[] {
  const suffix = key.subarray(1);
  const entriesOf = <Source>(indexes: readonly IndexSpec<Source>[], source: Source): readonly IndexEntry[] =>
    indexes.flatMap((index) => {
      const entry = index.entryOf(source);
      return entry === undefined ? [] : { namespace: index.namespace, key: entry.key, value: entry.value };
    });
  if (key[0] === namespaces.link) return entriesOf(linkIndexes(form), decodeLinkRow(fromUtf8(suffix), value));
  const record = key[0] === namespaces.record ? decodeRecordRow(value) : undefined;
  return record === undefined ? [] : entriesOf(recordIndexes, { ...record, suffix });
}

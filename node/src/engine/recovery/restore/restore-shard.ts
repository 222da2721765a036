// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { hasTimeIndex } from '../../../core/cluster/cluster-map.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { encodeChunkRecord, encodeGarbageRecord } from '../../../core/lifecycle/records-codec.ts';
import type { GarbageRecord } from '../../../core/lifecycle/types.ts';
import { firstGeneration, generationKey, namespaces, objectKey } from '../../../core/statemachine/rows/keys.ts';
import type { Namespace, ShardScope } from '../../../core/statemachine/rows/keys.ts';
import { newGeneration } from '../../../core/statemachine/state/shard-state.ts';
import type { GenerationInfo, ShardState } from '../../../core/statemachine/state/shard-state.ts';
import { reshardingLevel } from '../../../core/stored-levels.ts';
import { hotRows, mayHideIndexRows, placedChange } from './hot-rows.ts';
import type { ChangedRow } from './hot-rows.ts';
import type { NewCopy, NewVolumes } from './new-volumes.ts';
import type { RestoreContext } from './restore-context.ts';
import { movedChunk, RowLookup, sourcesOf } from './stored-rows.ts';
import type { Target } from './stored-rows.ts';

/**
 * The number of revisions that a restored shard skips. Lost writes may have used those revisions, and clients may still
 * send them as preconditions. A shard would need several hours at its peak write rate to use this many revisions.
 */
const revisionGap = 2 ** 28;

/** Returns new rows. The revision is above all others in their shard. */
export type ChangeRows = (revision: Revision) => readonly ChangedRow[];

type Changes = readonly { readonly rows: ChangeRows }[];

export interface ShardTarget extends Target {
  /** The shard's entry in the new cluster's map. */
  readonly info: ShardInfo;
  /** The highest revision that the old cluster may have assigned, including in writes after the restored state. */
  readonly usedRevision: number;
  /** The total of the old cluster's corrections of the time. */
  readonly offsetMs: number;
  /** Returns the changes that are written on top of a shard's restored rows. */
  readonly changesOf: (shard: StoredShard) => AsyncIterable<Changes> | Iterable<Changes>;
}

export type ShardSink = Pick<NewVolumes, 'copiesOf' | 'bootstrapShard'>;

export interface RestoredShard {
  /** The number of links and keys in the checkpoint, including tombstones. */
  readonly hotRows: number;
  readonly revision: number;
}

/**
 * Writes a restored shard's rows and records to its new replicas.
 * @throws the errors of `hotRows`
 */
export async function restoreShard(
  context: RestoreContext,
  volumes: ShardSink,
  shard: StoredShard,
  target: ShardTarget,
): Promise<RestoredShard> {
  const { info } = target;
  const copies = volumes.copiesOf(info.id, info.replicas);
  const generation = nextGeneration(shard);
  const form = hasTimeIndex(info) ? { level: reshardingLevel, hasTimeIndex: true } : {};
  const hot = new HotTotals(generation, hotSinceMs(shard));
  const { manifest, checkpoint } = shard;
  if (manifest !== undefined && checkpoint !== undefined) {
    const expected = checkpoint.generations.reduce((sum, { rows }) => sum + rows, 0);
    const chunks = sourcesOf(context, { ...shard, checkpoint: undefined }, target);
    const inChunks = new RowLookup(chunks);
    const mayHide = (row: ChunkRow): boolean =>
      chunks.length > 0 && mayHideIndexRows(row, manifest.policy.reuseDeadCodes);
    for await (const page of hotRows(context.from, manifest, checkpoint)) {
      const keys = page.filter(mayHide).map(({ key }) => key);
      const before = new Map((await inChunks.get(keys)).map((value, i) => [keys[i], value]));
      const rows = page.map(({ key, value }) => ({ key, value, before: before.get(key) }));
      for (const row of rows) hot.add(row);
      writeRows(copies, info, (scope) => rows.flatMap((row) => placedChange(scope, generation, row, form)));
      context.onProgress(
        `rows of shard ${info.id} written`,
        hot.generation.rows,
        Math.max(expected, hot.generation.rows),
      );
    }
  }
  writeRows(copies, info, (scope) => recordsOf(shard, target, scope));
  const checkpointRows = hot.generation.rows;
  let revision = Math.max(hot.maxRevision, target.usedRevision, ...revisionsOf(shard)) + revisionGap;
  for await (const changes of target.changesOf(shard)) {
    const rows = changes.flatMap((change) => change.rows(++revision));
    for (const row of rows) hot.add(row, hotValue(copies, info, generation, row));
    writeRows(copies, info, (scope) => rows.flatMap((row) => placedChange(scope, generation, row, form)));
  }
  const { offsetMs } = target;
  const epochOffsetMs = Math.max(0, (checkpoint?.idempotencyEpochs[0] ?? 0) - timeOf(shard));
  const known: Partial<ShardState> = {
    ...form,
    revision,
    timeMs: timeOf(shard),
    correction: offsetMs > 0 ? { offsetMs, epochOffsetMs } : undefined,
    generations: [hot.generation],
    chunkSetVersion: manifest?.chunkSetVersion ?? 0,
    retiredVersion: manifest?.chunkSetVersion ?? 0,
    lifecycleVersion: 1,
    idempotencyEpochs: [...(checkpoint?.idempotencyEpochs ?? [])],
  };
  volumes.bootstrapShard(info.id, copies, known);
  return { hotRows: checkpointRows, revision };
}

/** Returns a generation ID above all those of the old shard. */
function nextGeneration({ manifest, checkpoint }: StoredShard): number {
  const ids = [manifest, checkpoint].flatMap((one) => one?.generations.map(({ id }) => id) ?? []);
  const retired = manifest?.chunks.map(({ lastGeneration }) => lastGeneration) ?? [];
  return Math.max(firstGeneration - 1, ...ids, ...retired) + 1;
}

/** Returns the shard time of the restored state. */
export function timeOf({ manifest, checkpoint }: StoredShard): number {
  // The older document has the later time if the time was corrected in between.
  const newest = (manifest?.index ?? -1) > (checkpoint?.index ?? -1) ? manifest : checkpoint;
  return newest?.timeMs ?? 0;
}

/** Returns the shard time of the oldest row in the checkpoint. Chunk merges rely on it: see `coveredUntilMs`. */
function hotSinceMs(shard: StoredShard): number {
  const started = shard.checkpoint?.generations.flatMap(({ rows, startedAtMs }) => (rows === 0 ? [] : [startedAtMs]));
  return Math.min(timeOf(shard), ...(started ?? []));
}

function revisionsOf({ manifest, checkpoint }: StoredShard): number[] {
  const inChunks = manifest?.chunks.map(({ object }) => object.maxRevision) ?? [];
  return [manifest?.revision ?? 0, checkpoint?.revision ?? 0, ...inChunks];
}

/** Returns the chunk records and, if the objects are used in place, the garbage records. */
function recordsOf({ manifest }: StoredShard, { copyTo, damaged }: ShardTarget, scope: ShardScope): ChunkRow[] {
  if (manifest === undefined) return [];
  const chunks = manifest.chunks
    .filter(({ object }) => !damaged.has(object.name))
    .map((chunk) => movedChunk(chunk, copyTo))
    .map((chunk) => ({
      key: objectKey(namespaces.chunk, scope, chunk.object.name),
      value: encodeChunkRecord({ ...chunk, holders: [] }),
    }));
  if (copyTo !== undefined) return chunks;
  const { chunkSetVersion: unlinkedVersion, timeMs: unlinkedAtMs } = manifest;
  const unfinished = [...manifest.exported.map(({ object }) => object), ...manifest.merging];
  const abandoned: GarbageRecord[] = unfinished.map(({ name, sizeBytes }) => ({
    name,
    sizeBytes,
    unlinkedVersion,
    unlinkedAtMs,
  }));
  const garbage = [...manifest.garbage, ...abandoned].map((record) => ({
    key: objectKey(namespaces.garbage, scope, record.name),
    value: encodeGarbageRecord(record),
  }));
  return [...chunks, ...garbage];
}

function writeRows(
  copies: readonly NewCopy[],
  { id: shard }: ShardInfo,
  rows: (scope: ShardScope) => ChunkRow[],
): void {
  for (const { store, slot } of copies) {
    const batch = store.batch();
    // Sort the rows, because a memtable inserts ascending keys faster and index rows arrive out of order.
    const sorted = rows({ shard, slot }).toSorted((a, b) => compareBytes(a.key, b.key));
    for (const { key, value } of sorted) batch.put('state', key, value);
    // The later synchronous batch that bootstraps the replica makes this write durable.
    store.write(batch, { sync: false });
  }
}

/** Returns the value that the new replicas already have for a row in their active generation. */
function hotValue(
  [copy]: readonly NewCopy[],
  { id: shard }: ShardInfo,
  generation: number,
  { key }: ChunkRow,
): Uint8Array | undefined {
  const { store, slot } = defined(copy, 'a replica of a restored shard');
  return store.get('state', generationKey(key[0] as Namespace, { shard, slot }, generation, key.subarray(1)));
}

/** Counts the rows of the new active generation. */
class HotTotals {
  maxRevision = 0;
  readonly #startedAtMs: number;
  #generation: GenerationInfo;

  constructor(id: number, startedAtMs: number) {
    this.#generation = newGeneration(id);
    this.#startedAtMs = startedAtMs;
  }

  get generation(): GenerationInfo {
    return this.#generation;
  }

  add({ key, value }: ChunkRow, replaced?: Uint8Array): void {
    if (key[0] === namespaces.idempotency) return;
    const { rows, bytes } = this.#generation;
    this.maxRevision = Math.max(this.maxRevision, describeCheckpointRow(key, value).revision ?? 0);
    this.#generation = {
      ...this.#generation,
      rows: replaced === undefined ? rows + 1 : rows,
      bytes: bytes + value.length + (replaced === undefined ? key.length : -replaced.length),
      startedAtMs: this.#startedAtMs,
    };
  }
}

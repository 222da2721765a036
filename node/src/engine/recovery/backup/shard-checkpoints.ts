// SPDX-License-Identifier: Apache-2.0
// A checkpoint backs up the rows that are not yet in chunks, so that they survive the loss of all nodes. The shard's
// leader uploads rows as parts, then publishes a manifest, named by log index, that lists the parts needed for a
// restore. Most checkpoints add only the rows changed since the previous one. A full checkpoint is taken when the
// increments grow too large or the log has been compacted. Superseded objects are listed as garbage and deleted after a
// grace period, or by window-sweep.ts if there is a retention window. Read `checkpoint-parts.ts` next.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { checkpointName, checkpointPrefix, checkpointRowsName } from '../../../core/backup/backup-names.ts';
import {
  deletableGarbage,
  hasIdempotencyRecords,
  hasStaleParts,
  isFragmented,
  isFullDue,
  neededParts,
  nextGarbage,
} from '../../../core/backup/checkpoint-plan.ts';
import type { AgeRule, CheckpointAges } from '../../../core/backup/checkpoint-plan.ts';
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { CheckpointManifest, CheckpointPart } from '../../../core/backup/manifests.ts';
import { defaultChunkParameters } from '../../../core/chunk/format/chunk-parameters.ts';
import { retentionHeldAtMs } from '../../../core/cluster/retention-hold.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { propose } from '../../cold/base/propose.ts';
import { getDocument, listSequence, putDocument } from '../../cold/object-store/documents.ts';
import { uploadRows } from '../../cold/object-store/upload-rows.ts';
import { writeParts } from './checkpoint-parts.ts';
import type { EarlierParts, PartContent, PartTools } from './checkpoint-parts.ts';
import { positionOf } from './led-shard.ts';
import type { LedShard } from './led-shard.ts';
import type { ShardHistory } from './shard-history.ts';
import type { ShardSnapshot } from './shard-snapshot.ts';
import { touchedRows } from './touched-rows.ts';

/** A checkpoint in the object store. */
export interface Published {
  readonly name: string;
  readonly manifest: CheckpointManifest;
}

/** These objects are replaced often, so a faster compression level costs little space. */
const parameters = { ...defaultChunkParameters, compressionLevel: 3, isScanOnly: true };
const randomBytes = 8;
/** Limits how many objects from consecutive failed attempts are tracked. The orphan scan finds any others. */
const abandonedMax = 100;

/** Takes a shard's checkpoints during one term in which this node leads it. */
export class ShardCheckpoints {
  readonly #context: ChunkContext;
  readonly #led: LedShard;
  readonly #ages: CheckpointAges;
  readonly #history: ShardHistory;
  /** The newest checkpoint in the object store. Undefined until it has been loaded. */
  #newest: { readonly published: Published | undefined } | undefined;
  /**
   * For each object in the checkpoint's garbage list, the monotonic time at which this leader first saw the object
   * listed.
   */
  #listedSinceMs: ReadonlyMap<string, number> = new Map();
  /** For each checkpoint part, the monotonic time at which this leader first saw the part. */
  #partSinceMs: ReadonlyMap<string, number> = new Map();
  /** The newest checkpoint covers all entries up to this index. */
  #coveredIndex = 0;
  /** Objects that may be in the object store although no document references them. */
  #abandoned: string[] = [];
  readonly #deleted = new Set<string>();
  /** Objects of the newest checkpoint that are damaged or missing. */
  readonly #damaged = new Set<string>();
  #wantedIndex = 0;
  /** True if the newest checkpoint is known to belong to this history. Otherwise none of its parts is reused (M-I13). */
  #isProven = false;

  constructor(context: ChunkContext, led: LedShard, ages: CheckpointAges, history: ShardHistory) {
    this.#context = context;
    this.#led = led;
    this.#ages = ages;
    this.#history = history;
  }

  /** The newest checkpoint, or undefined if there is none or it has not been loaded. */
  get newest(): Published | undefined {
    return this.#newest?.published;
  }

  /** The length of the current retention window, or 0 if there is none. */
  get windowMs(): number {
    return this.#context.window.lengthMs;
  }

  get isDamaged(): boolean {
    return this.#damaged.size > 0;
  }

  /** True if the newest checkpoint is unproven, is behind a requested index, or has a different retention window. */
  get isPending(): boolean {
    const manifest = this.newest?.manifest;
    return (
      manifest !== undefined &&
      (!this.#isProven || manifest.index < this.#wantedIndex || (manifest.windowMs ?? 0) !== this.windowMs)
    );
  }

  /** Requests a checkpoint at or after `index`. Returns whether the index is higher than any requested before. */
  requestCheckpoint(index: number): boolean {
    const isNew = index > this.#wantedIndex;
    if (isNew) this.#wantedIndex = index;
    return isNew;
  }

  /**
   * Loads the newest checkpoint in the object store, which another node may have taken.
   * @returns the time at which it was taken, or undefined if there is none.
   */
  async load(): Promise<number | undefined> {
    if (this.#newest === undefined) this.#continueFrom(await this.#load());
    return this.newest?.manifest.takenAtMs;
  }

  /**
   * Ensures that the object store has every row of the snapshot that is not in a chunk. The chunk set's manifest must
   * already be published, because the checkpoint omits the rows in those chunks.
   * @throws SupersededError, ObjectStoreError, or Error if the newest checkpoint is ahead of this replica.
   */
  async take(snapshot: ShardSnapshot): Promise<void> {
    await this.load();
    const before = this.newest;
    const { appliedIndex } = snapshot.state;
    if (before !== undefined && before.manifest.index > appliedIndex) {
      throw new Error(`${before.name} is ahead of this replica’s applied index; waiting to catch up`);
    }
    const takenAtMs = this.#context.clock.nowMs();
    const kept = neededParts(before?.manifest.parts ?? [], snapshot.state);
    this.#isProven ||= before !== undefined && this.#history.canExtend(before.manifest);
    const rows = kept.filter(({ kind }) => kind !== 'idempotency');
    const mustReplace =
      !this.#isProven ||
      hasStaleParts(rows, snapshot.state, takenAtMs, this.#ageRule(this.#partSinceMs, this.#ages.rewriteAfterMs)) ||
      !rows.every(this.#isIntact);
    const mustPublish = mustReplace || this.isDamaged || this.#abandoned.length > 0 || this.isPending;
    // Checkpoints are named by log index, so an idle shard needs a no-op entry to get a new name.
    if (mustPublish && before?.manifest.index === appliedIndex) {
      await propose(this.#context, this.#led.scope.shard, { type: 'forget', objects: [] });
      return;
    }
    const parts = await writeParts(this.#partTools(snapshot), {
      ...this.#earlierRecords(kept),
      rows: rows.filter(this.#isIntact),
      replacesRows: mustReplace || isFullDue(rows, snapshot.state.generations),
    });
    const listed = before?.manifest.parts;
    if (!mustPublish && parts.length === listed?.length && parts.every((part) => listed.includes(part))) {
      this.#coveredIndex = appliedIndex;
      return;
    }
    await this.#publish(snapshot, takenAtMs, parts);
  }

  /** Returns the objects in the newest checkpoint's garbage list that are old enough to delete. */
  deletable({ appliedIndex, timeMs }: ShardSnapshot['state']): readonly string[] {
    const { newest } = this;
    // Delete nothing if the checkpoint is ahead of this replica, because the checkpoint may belong to a copy of this
    // cluster.
    if (newest === undefined || newest.manifest.index > appliedIndex) return [];
    // The newest checkpoint is damaged, so keep the older ones for a restore to fall back to.
    if (this.isDamaged) return [];
    const rule = this.#ageRule(this.#listedSinceMs, this.#ages.garbageMinAgeMs);
    const heldAtMs = retentionHeldAtMs(this.#context.shards.map(), this.#context.clock.nowMs(), timeMs);
    const due = deletableGarbage(newest.manifest.garbage, Math.min(timeMs, heldAtMs ?? Infinity), rule);
    // A stored checkpoint may list itself as garbage.
    return due.filter((name) => !this.#deleted.has(name) && name !== newest.name);
  }

  deleted(name: string): void {
    this.#deleted.add(name);
  }

  /** Returns whether the object is the newest checkpoint or one of its parts. */
  needs(name: string): boolean {
    const { newest } = this;
    return newest?.name === name || newest?.manifest.parts.some(({ object }) => object.name === name) === true;
  }

  /** Marks an object of the newest checkpoint as damaged, so that the next checkpoint does not depend on it. */
  replace(name: string): void {
    this.#damaged.add(name);
  }

  /** Makes the next checkpoint list these objects as garbage, except for any that the checkpoint still needs. */
  abandon(names: readonly string[]): void {
    this.#abandoned = [...new Set([...this.#abandoned, ...names])];
  }

  /**
   * Tracks an object as possibly abandoned. Call this before creating the object, because the outcome of the upload may
   * remain unknown.
   */
  #attempt(name: string): void {
    if (this.#abandoned.length < abandonedMax) this.#abandoned.push(name);
  }

  #ageRule(sinceMs: ReadonlyMap<string, number>, minAgeMs: number): AgeRule {
    const nowMs = this.#context.clock.monotonicMs();
    return { minAgeMs, knownForMs: (name) => nowMs - (sinceMs.get(name) ?? nowMs) };
  }

  #continueFrom(published: Published | undefined): void {
    this.#newest = { published };
    const nowMs = this.#context.clock.monotonicMs();
    const garbage = (published?.manifest.garbage ?? []).filter(({ name }) => name !== published?.name);
    this.#listedSinceMs = new Map(garbage.map(({ name }) => [name, this.#listedSinceMs.get(name) ?? nowMs]));
    const parts = (published?.manifest.parts ?? []).map(({ object }) => object.name);
    this.#partSinceMs = new Map(parts.map((name) => [name, this.#partSinceMs.get(name) ?? nowMs]));
    for (const name of this.#damaged) if (!this.needs(name)) this.#damaged.delete(name);
  }

  async #load(): Promise<Published | undefined> {
    const { clusterId, scope } = this.#led;
    const [newest] = await listSequence(this.#context, checkpointPrefix(clusterId, scope.shard));
    if (newest === undefined) return undefined;
    const { name } = newest;
    try {
      const manifest = await getDocument(this.#context, { kind: 'checkpoint', clusterId, name });
      return manifest && { name, manifest };
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#context.observer.failed(`reading ${name}`, error);
      return undefined;
    }
  }

  readonly #isIntact = ({ object }: CheckpointPart): boolean => this.#isProven && !this.#damaged.has(object.name);

  #earlierRecords(kept: readonly CheckpointPart[]): Pick<EarlierParts, 'index' | 'epoch' | 'records'> {
    const before = this.newest?.manifest;
    const records = kept.filter(({ kind }) => kind === 'idempotency');
    const areUsable = this.#isProven && kept.filter(hasIdempotencyRecords).every(this.#isIntact);
    return {
      index: Math.max(before?.index ?? 0, this.#coveredIndex),
      epoch: before?.idempotencyEpochs[0] ?? 0,
      records: areUsable && !isFragmented(records) ? records : undefined,
    };
  }

  #partTools(snapshot: ShardSnapshot): PartTools {
    const { reader, yieldThread } = this.#context;
    const key = { shard: this.#led.scope.shard, replicaId: this.#led.replica };
    return {
      snapshot,
      touchedAfter: (after) => touchedRows(reader, key, { after, index: snapshot.state.appliedIndex }, yieldThread),
      upload: async (content) => this.#upload(snapshot, content),
    };
  }

  async #upload(snapshot: ShardSnapshot, { pages, ...part }: PartContent): Promise<readonly CheckpointPart[]> {
    const rows = await nonEmpty(pages(), this.#context.yieldThread);
    if (rows === undefined) return [];
    const context = this.#context;
    const { clusterId, scope, node, term } = this.#led;
    const { appliedIndex: index, timeMs, generations } = snapshot.state;
    const random = toHex(context.random.bytes(randomBytes));
    const name = checkpointRowsName(clusterId, scope.shard, { generation: part.generation, index, random });
    const hot = part.kind === 'all' ? [part.generation] : generations.map(({ id }) => id).reverse();
    await context.supersession.assertNot(clusterId);
    this.#attempt(name);
    const object = await uploadRows(context, {
      name,
      origin: { clusterId, shard: scope.shard, generations: hot, inputs: [], node, term },
      describe: describeCheckpointRow,
      parameters,
      pages: rows,
      pagesAgain: pages,
      isComplete: () => true,
    });
    return object === undefined ? [] : [{ ...part, object, index, timeMs }];
  }

  async #publish(snapshot: ShardSnapshot, takenAtMs: number, parts: readonly CheckpointPart[]): Promise<void> {
    const context = this.#context;
    const { clusterId, scope } = this.#led;
    const { timeMs, idempotencyEpochs, appliedIndex } = snapshot.state;
    const before = this.newest;
    const name = checkpointName(clusterId, scope.shard, appliedIndex);
    // An earlier failed attempt may have used the same name.
    const abandoned = this.#abandoned.filter((other) => other !== name);
    // Timestamp new garbage with the later of shard time and wall clock time, because shard time can be hours old after
    // a long object store outage.
    const next = {
      timeMs: Math.max(timeMs, takenAtMs),
      parts,
      abandoned,
      gone: this.#deleted,
      beforeName: before?.name,
    };
    const { windowMs } = this;
    const manifest: CheckpointManifest = {
      kind: 'checkpoint',
      version: documentVersion,
      clusterId,
      ...positionOf(snapshot),
      takenAtMs,
      idempotencyEpochs,
      parts,
      history: await this.#history.stamp(appliedIndex),
      writtenAtMs: context.clock.nowMs(),
      ...(windowMs === 0 ? { garbage: nextGarbage(before?.manifest, next) } : { garbage: [], windowMs }),
    };
    // If the outcome of the upload remains unknown, the next checkpoint lists this checkpoint as garbage.
    this.#attempt(name);
    const outcome = await putDocument(context, name, manifest);
    this.#isProven = outcome === 'created';
    if (outcome === 'exists') {
      // Another node has already taken a checkpoint at this index. Reload it, and continue from there.
      this.#newest = undefined;
      return;
    }
    const addedBytes = parts.reduce(
      (sum, { index, object }) => sum + (index === appliedIndex ? object.sizeBytes : 0),
      0,
    );
    context.observer.count('checkpointTaken', addedBytes);
    this.#continueFrom({ name, manifest });
    this.#coveredIndex = appliedIndex;
    this.#abandoned = [];
    this.#deleted.clear();
  }
}

/** Returns the pages, or undefined if they contain no rows. */
async function nonEmpty<T>(
  pages: Iterable<readonly T[]>,
  yieldThread: () => Promise<void>,
): Promise<Iterable<readonly T[]> | undefined> {
  const iterator = pages[Symbol.iterator]();
  for (let next = iterator.next(); next.done !== true; next = iterator.next()) {
    if (next.value.length > 0) return chained(next.value, { [Symbol.iterator]: () => iterator });
    await yieldThread();
  }
  return undefined;
}

function* chained<T>(first: readonly T[], rest: Iterable<readonly T[]>): Generator<readonly T[]> {
  yield first;
  yield* rest;
}

// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { checkpointPrefix, checkpointRowsPrefix, indexOfRowsName } from '../../../core/backup/backup-names.ts';
import type { CheckpointManifest } from '../../../core/backup/manifests.ts';
import { isRetentionHeld } from '../../../core/cluster/retention-hold.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { getDocument, listObjects, listSequence } from '../../cold/object-store/documents.ts';
import { Recurrence } from './recurrence.ts';
import type { Published, ShardCheckpoints } from './shard-checkpoints.ts';

export interface OrphanTimes {
  readonly minAgeMs: number;
  /** The interval between scans. */
  readonly everyMs: number;
}

/** The maximum number of objects that one scan marks as garbage, which keeps the next checkpoint small. */
const batchMax = 1000;
const abortTimeoutMs = 30_000;

/**
 * Finds checkpoint objects that no document references, such as parts uploaded by a leader that crashed before
 * publishing their checkpoint. It does not delete them; the next checkpoint lists them as garbage.
 */
export class CheckpointOrphans {
  readonly #context: ChunkContext;
  readonly #checkpoints: ShardCheckpoints;
  readonly #minAgeMs: number;
  readonly #recurrence: Recurrence;

  constructor(context: ChunkContext, checkpoints: ShardCheckpoints, { minAgeMs, everyMs }: OrphanTimes) {
    this.#context = context;
    this.#checkpoints = checkpoints;
    this.#minAgeMs = minAgeMs;
    this.#recurrence = new Recurrence(context.clock, everyMs);
  }

  get isDue(): boolean {
    return this.#recurrence.isDue && this.#checkpoints.newest !== undefined;
  }

  /**
   * Marks orphans as garbage, and aborts old incomplete part uploads. It must not run concurrently with a checkpoint of
   * the shard.
   * @throws SupersededError, ObjectStoreError
   */
  async search(): Promise<void> {
    const { newest } = this.#checkpoints;
    if (newest === undefined) return;
    this.#recurrence.pause();
    const { clock, objects, history } = this.#context;
    if (isRetentionHeld(this.#context.shards.map(), clock.nowMs())) return;
    const { clusterId, shard } = newest.manifest;
    const createdBeforeMs = clock.nowMs() - this.#minAgeMs;
    // With a retention window, old checkpoints are still needed, and `WindowSweep` deletes the orphans.
    const orphans = this.#checkpoints.windowMs > 0 ? [] : await this.#find(newest, createdBeforeMs);
    this.#checkpoints.abandon(orphans.slice(0, batchMax));
    if (orphans.length <= batchMax) this.#recurrence.done();
    await history.assertOwn(clusterId);
    const stale = { prefix: checkpointRowsPrefix(clusterId, shard), startedBeforeMs: createdBeforeMs };
    await objects.abortUploads(stale, { timeoutMs: abortTimeoutMs });
  }

  /**
   * Returns the orphans. Documents are listed before parts, so that a part is never deleted before a document that
   * references it.
   */
  async #find({ name: newestName, manifest }: Published, createdBeforeMs: number): Promise<string[]> {
    const { clusterId, shard, index, garbage } = manifest;
    const listed = await listSequence(this.#context, checkpointPrefix(clusterId, shard));
    // A mismatch means that another node has taken a newer checkpoint, or that the listing is stale.
    if (listed[0]?.name !== newestName) return [];
    const known = new Set([newestName, ...partNames(manifest), ...garbage.map(({ name }) => name)]);
    const unknown = listed.filter(({ name }) => !known.has(name));
    const orphans = unknown.filter(({ modifiedMs }) => modifiedMs < createdBeforeMs).map(({ name }) => name);
    for (const { name } of unknown.filter(({ modifiedMs }) => modifiedMs >= createdBeforeMs)) {
      const parts = await this.#partsOf(manifest, name);
      if (parts === undefined) return orphans;
      for (const part of parts) known.add(part);
    }
    for await (const { name, modifiedMs } of listObjects(this.#context, checkpointRowsPrefix(clusterId, shard))) {
      const isBehind = (indexOfRowsName(clusterId, shard, name) ?? Infinity) < index;
      if (isBehind && modifiedMs < createdBeforeMs && !known.has(name)) orphans.push(name);
    }
    return orphans;
  }

  /**
   * Returns the names of a checkpoint's parts, or undefined if the checkpoint is damaged and could reference any part.
   */
  async #partsOf({ clusterId }: CheckpointManifest, name: string): Promise<readonly string[] | undefined> {
    try {
      const manifest = await getDocument(this.#context, { kind: 'checkpoint', clusterId, name });
      return manifest === undefined ? [] : partNames(manifest);
    } catch (error) {
      if (error instanceof DecodeError) return undefined;
      throw error;
    }
  }
}

function partNames({ parts }: CheckpointManifest): string[] {
  return parts.map(({ object }) => object.name);
}

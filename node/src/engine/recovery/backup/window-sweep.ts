// SPDX-License-Identifier: Apache-2.0
import {
  checkpointPrefix,
  checkpointRowsPrefix,
  indexOfRowsName,
  shardManifestPrefix,
} from '../../../core/backup/backup-names.ts';
import type { CheckpointManifest } from '../../../core/backup/manifests.ts';
import { retentionMs, splitAtAnchor } from '../../../core/backup/retention-window.ts';
import type { ListedManifest } from '../../../core/backup/thin-manifests.ts';
import { isRetentionHeld } from '../../../core/cluster/retention-hold.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { listObjects, listSequence } from '../../cold/object-store/documents.ts';
import { readDocumentOrError } from './damage.ts';
import { Recurrence } from './recurrence.ts';
import type { ShardCheckpoints } from './shard-checkpoints.ts';

const deleteTimeoutMs = 20_000;
/** The maximum number of deletions per sweep, so that the next checkpoint is not delayed. */
const batchMax = 500;
/**
 * A sweep keeps the parts of the anchor (see `WindowSweep`), and the parts of this many checkpoints after the anchor.
 * Those checkpoints may reference older parts: if a former leader stored the anchor late, the new leader may have
 * continued from the checkpoint that precedes the anchor.
 */
const successorsRead = 4;

/**
 * Deletes a shard's manifests, checkpoints and parts once they have left the retention window. The newest document
 * stored before the window's start is called the *anchor*. It is kept, because a restore to the start of the window
 * needs it.
 */
export class WindowSweep {
  readonly #context: ChunkContext;
  readonly #checkpoints: ShardCheckpoints;
  readonly #mayDelete: () => Promise<boolean>;
  readonly #recurrence: Recurrence;
  #oldestVersion = -1;

  constructor(context: ChunkContext, checkpoints: ShardCheckpoints, mayDelete: () => Promise<boolean>) {
    this.#context = context;
    this.#checkpoints = checkpoints;
    this.#mayDelete = mayDelete;
    this.#recurrence = new Recurrence(context.clock, context.window.sweepEveryMs);
  }

  get isDue(): boolean {
    return this.#recurrence.isDue && this.#checkpoints.newest?.manifest.windowMs !== undefined;
  }

  /**
   * The version of the oldest manifest that the last sweep kept, or -1 before the first sweep. The chunks of that
   * version and of all later versions must be kept.
   */
  get oldestVersion(): number {
    return this.#oldestVersion;
  }

  /**
   * Deletes one batch of expired objects. It must not run concurrently with a checkpoint of the shard.
   * @throws SupersededError, ObjectStoreError
   */
  async sweep(): Promise<void> {
    const context = this.#context;
    const { newest } = this.#checkpoints;
    const keepMs = retentionMs(context.window);
    this.#recurrence.pause();
    if (newest === undefined || keepMs === 0 || this.#isHeld()) return;
    const { clusterId, shard } = newest.manifest;
    const listed = await listSequence(context, checkpointPrefix(clusterId, shard));
    // A mismatch means that another node has taken a newer checkpoint, or that the listing is stale.
    if (listed[0]?.name !== newest.name) return;
    const nowMs = await context.storeClock.nowMs(clusterId, listed);
    const horizonMs = nowMs - keepMs;
    const checkpoints = splitAtAnchor(listed, horizonMs, nowMs);
    const manifests = splitAtAnchor(
      await listSequence(context, shardManifestPrefix(clusterId, shard)),
      horizonMs,
      nowMs,
    );
    // Delete oldest first, and documents before parts, so that every remaining document can still be restored.
    const documents = [...checkpoints.expired.toReversed(), ...manifests.expired.toReversed()].map(({ name }) => name);
    const names = [...documents, ...(await this.#unneededParts(newest.manifest, checkpoints.kept, horizonMs))];
    // The clock may have jumped during the listings.
    if (this.#isHeld() || (names.length > 0 && !(await this.#mayDelete()))) return;
    for (const name of names.slice(0, batchMax)) {
      await context.objects.delete(name, { timeoutMs: deleteTimeoutMs });
      context.observer.count('garbageDeleted');
    }
    if (documents.length <= batchMax) this.#oldestVersion = manifests.kept.at(-1)?.sequence ?? -1;
    if (names.length <= batchMax) this.#recurrence.done();
    else this.#recurrence.again();
  }

  #isHeld(): boolean {
    return isRetentionHeld(this.#context.shards.map(), this.#context.clock.nowMs());
  }

  /**
   * Returns the parts that no retained checkpoint references, up to and including the anchor's log index. The result
   * includes orphaned parts.
   */
  async #unneededParts(
    newest: CheckpointManifest,
    kept: readonly ListedManifest[],
    horizonMs: number,
  ): Promise<readonly string[]> {
    const { clusterId, shard } = newest;
    const anchor = kept.at(-1);
    if (anchor === undefined || anchor.modifiedMs > horizonMs) return [];
    const needed = new Set(newest.parts.map(({ object }) => object.name));
    for (const { name } of kept.slice(-1 - successorsRead)) {
      const checkpoint = await readDocumentOrError(this.#context, { kind: 'checkpoint', clusterId, name });
      // An unreadable checkpoint could reference any part.
      if (checkpoint instanceof Error) return [];
      for (const { object } of checkpoint.parts) needed.add(object.name);
    }
    const unneeded: string[] = [];
    for await (const { name } of listObjects(this.#context, checkpointRowsPrefix(clusterId, shard))) {
      const index = indexOfRowsName(clusterId, shard, name) ?? Infinity;
      if (index <= anchor.sequence && !needed.has(name)) unneeded.push(name);
    }
    return unneeded;
  }
}

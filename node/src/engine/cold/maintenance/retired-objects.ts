// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import {
  checkpointPrefix,
  checkpointRowsPrefix,
  clusterManifestPrefix,
  shardManifestPrefix,
} from '../../../core/backup/backup-names.ts';
import { retentionMs } from '../../../core/backup/retention-window.ts';
import type { CleanupStep } from '../../../core/cluster/meta-commands.ts';
import { retentionNowMs } from '../../../core/cluster/retention-hold.ts';
import { chunkPrefix, clusterOfName } from '../../../core/lifecycle/chunk-names.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { BackgroundWork } from '../base/background-work.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { NodeRole } from '../base/node-role.ts';
import { getDocument, listObjects, listSequence } from '../object-store/documents.ts';

const timeoutMs = 20_000;
const retryAfterMs = 10_000;

/**
 * Deletes the objects of shards that a split or merge has replaced or abandoned. It runs on the meta group leader. Once
 * a cluster map without the shard has been published, the shard's objects are kept only as long as a restore to an
 * earlier time may need them (SP-I5).
 */
export class RetiredObjects {
  readonly #context: ChunkContext;
  readonly #minAgeMs: number;
  readonly #work: BackgroundWork;
  #pausedUntilMs = 0;

  constructor(context: ChunkContext, minAgeMs: number) {
    this.#context = context;
    this.#minAgeMs = minAgeMs;
    this.#work = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#work.stop();
  }

  round({ map, terms }: NodeRole, publishedEpoch: number): void {
    const { clock, window } = this.#context;
    const keepMs = Math.max(this.#minAgeMs, retentionMs(window));
    if (!terms.has(metaShardId) || clock.monotonicMs() < this.#pausedUntilMs) return;
    for (const { id, replicas, unlistedAtMs } of map.retired ?? []) {
      if (unlistedAtMs === undefined) {
        if (publishedEpoch >= map.epoch) this.#start(id, async () => this.#record(id, 'unlisted'));
      } else if (replicas.length === 0 && retentionNowMs(map, clock.nowMs()) >= unlistedAtMs + keepMs)
        this.#start(id, async () => this.#delete(map.clusterId, id, unlistedAtMs + keepMs));
    }
  }

  #start(shard: ShardId, work: () => Promise<void>): void {
    this.#work.start(`removing retired shard ${shard}`, async () => {
      try {
        await work();
      } catch (error) {
        this.#pause();
        throw error;
      }
    });
  }

  #pause(): void {
    this.#pausedUntilMs = this.#context.clock.monotonicMs() + retryAfterMs;
  }

  /** Checkpoints are deleted first, so that a restore never starts on a shard whose chunks are missing. */
  async #delete(clusterId: ClusterId, shard: ShardId, dueAtMs: number): Promise<void> {
    const { history, objects, observer, storeClock, clock } = this.#context;
    // Confirm the age with the store's clock, because this node's clock may have jumped.
    const maps = await listSequence(this.#context, clusterManifestPrefix(clusterId));
    if ((await storeClock.nowMs(clusterId, maps)) < dueAtMs) return this.#pause();
    const remove = async (name: string): Promise<void> => {
      await history.assertOwn(clusterId);
      await objects.delete(name, { timeoutMs });
      observer.count('garbageDeleted');
    };
    const removeAll = async (prefix: string): Promise<void> => {
      for await (const { name } of listObjects(this.#context, prefix)) await remove(name);
    };
    for (const prefixOf of [checkpointPrefix, checkpointRowsPrefix, chunkPrefix])
      await removeAll(prefixOf(clusterId, shard));
    // A node that crashed during an upload has left its parts behind.
    await history.assertOwn(clusterId);
    await objects.abortUploads(
      { prefix: chunkPrefix(clusterId, shard), startedBeforeMs: clock.nowMs() },
      { timeoutMs },
    );
    for (const name of await this.#adoptedObjects(clusterId, shard)) await remove(name);
    await removeAll(shardManifestPrefix(clusterId, shard));
    await this.#record(shard, 'forget');
  }

  /**
   * Returns the shard's chunks that were adopted in a restore, and are therefore still stored under the original
   * cluster's prefix.
   */
  async #adoptedObjects(clusterId: ClusterId, shard: ShardId): Promise<readonly string[]> {
    const [newest] = await listSequence(this.#context, shardManifestPrefix(clusterId, shard));
    if (newest === undefined) return [];
    try {
      const manifest = await getDocument(this.#context, { kind: 'shard', clusterId, name: newest.name });
      const objects =
        manifest === undefined ? [] : [...manifest.chunks.map(({ object }) => object), ...manifest.garbage];
      return objects.map(({ name }) => name).filter((name) => clusterOfName(name) !== clusterId);
    } catch (error) {
      // If the manifest is damaged, the adopted chunks cannot be identified, so leave them under the original cluster's
      // prefix. Throwing here would instead stall the cleanup of the whole shard.
      if (error instanceof DecodeError) return [];
      throw error;
    }
  }

  /** Records a cleanup step in the meta group. If this fails, a later round repeats the step. */
  async #record(shard: ShardId, step: CleanupStep): Promise<void> {
    await this.#context.shards.admin({ type: 'cleanUpShard', shard, step }, callWithin(this.#context.clock, timeoutMs));
  }
}

// SPDX-License-Identifier: Apache-2.0
// Finds a shard's old chunks and their creation times by listing the object store.
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { largeJumpMs } from '../../../core/cluster/retention-hold.ts';
import { chunkPrefix, clusterOfName } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { ChunkContext } from '../base/chunk-context.ts';

const listTimeoutMs = 30_000;

/**
 * Returns the creation time of each object that is at least `ageMs` old and shares a prefix with one of `chunks`. There
 * can be several prefixes, because a chunk adopted in a restore keeps the prefix of the cluster that wrote it.
 * An object that is dated in the future counts as old, because its age is unknown.
 * @throws ObjectStoreError
 */
export async function oldChunks(
  { clock, objects, yieldThread }: ChunkContext,
  shard: ShardId,
  chunks: readonly ChunkRecord[],
  ageMs: number,
): Promise<ReadonlyMap<string, number>> {
  const old = new Map<string, number>();
  for (const cluster of new Set(chunks.flatMap(({ object }) => clusterOfName(object.name) ?? []))) {
    let cursor: string | undefined;
    do {
      await yieldThread();
      const query = { prefix: chunkPrefix(cluster, shard), limit: limits.objectListMaxNames, cursor };
      const page = await objects.list(query, { timeoutMs: listTimeoutMs });
      for (const { name, modifiedMs } of page.objects)
        if (modifiedMs <= clock.nowMs() - ageMs || modifiedMs - clock.nowMs() > largeJumpMs) old.set(name, modifiedMs);
      cursor = page.nextCursor;
    } while (cursor !== undefined);
  }
  return old;
}

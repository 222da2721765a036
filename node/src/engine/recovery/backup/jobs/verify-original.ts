// SPDX-License-Identifier: Apache-2.0
// Checks the object from which a backup's chunk was copied. Nodes read their own copies, and later backups reuse the
// first copy, so nothing else would read that object before a restore needs it.
import type { ShardId } from '@shortlink/common/ids.ts';
import { damagedListedMax } from '../../../../core/backup/backup-state.ts';
import { nameInCluster } from '../../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../../core/lifecycle/types.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import { readLifecycleNow } from '../../../cold/base/read-lifecycle-now.ts';
import { damageOfBytes } from '../damage.ts';
import type { JobRun } from './backup-ports.ts';

/** Returns the chunks that a shard uses now, by their names in the backup store. @throws ServiceError */
export async function originalsOf(
  { context, clusterId }: JobRun,
  shard: ShardId,
): Promise<ReadonlyMap<string, ChunkObject>> {
  if (context.shards.map()?.shards.some(({ id }) => id === shard) !== true) return new Map();
  const { records } = await readLifecycleNow(context, shard);
  return new Map(records.chunks.map(({ object }) => [nameInCluster(object.name, clusterId), object]));
}

/** A failure says nothing about the backup, so the chunk is only recorded for `UnreadableChunks` to examine. */
export async function verifyOriginal({ context, target, save, suspect }: JobRun, object: ChunkObject): Promise<void> {
  const problem = await damageOfBytes({ ...target, objects: context.objects }, object).catch((error: unknown) => {
    if (error instanceof ObjectStoreError) return error;
    throw error;
  });
  if (problem === undefined) return;
  suspect(object.name);
  await save((state) => ({
    ...state,
    suspectChunks: [...new Set([object.name, ...(state.suspectChunks ?? [])])].slice(0, damagedListedMax),
  }));
}

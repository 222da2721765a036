// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { LifecycleView } from '../../../core/lifecycle/view.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { currentMap } from '../../shared/find-shard.ts';

/**
 * Performs a linearizable read of a shard's generations, chunks and their records.
 * @throws ServiceError notFound if the shard does not exist
 */
export async function readLifecycle(shards: Shards, shard: ShardId, options: CallOptions): Promise<LifecycleView> {
  if (!currentMap(shards).shards.some(({ id }) => id === shard))
    throw new ServiceError('notFound', `data shard ${shard} not found`, { field: 'shard' });
  const operation = { type: 'lifecycle', knownVersion: 0 } as const;
  const [result] = await shards.read(shard, [operation], { ...options, consistency: 'linearizable' });
  // The result has a different kind if a snapshot replaced the replica's rows during the read.
  if (result?.kind !== 'lifecycle')
    throw new ServiceError('unavailable', `shard ${shard} could not be read; try again`);
  return result.view;
}

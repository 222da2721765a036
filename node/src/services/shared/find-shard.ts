// SPDX-License-Identifier: Apache-2.0
// Finds the shard of a link, a key or a command.
import { assert, defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { shardOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { routingKeyOf } from '../../core/statemachine/routing.ts';
import type { Shards } from '../../ports/shards.ts';

/** Returns the latest cluster map. @throws ServiceError unavailable until the cluster has formed and has the minimum level */
export function currentMap(shards: Pick<Shards, 'map'>): ClusterMap {
  const map = shards.map();
  if (map === undefined) throw notReady();
  return map;
}

export function notReady(): ServiceError {
  return new ServiceError('unavailable', 'this node is not ready; /readyz names the cause');
}

export function shardOfCode(map: ClusterMap, code: string): ShardId {
  return shardOfKey(map, utf8(code));
}

export function shardOfKey(map: ClusterMap, routingKey: Uint8Array): ShardId {
  const shard = shardOf(map, routingKey);
  assert(shard !== undefined, 'the shards of a map cover all routing keys');
  return shard.id;
}

/** Returns the shard that owns a client command. */
export function shardOfCommand(map: ClusterMap, command: Command): ShardId {
  return shardOfKey(map, defined(routingKeyOf(command), `routing key of ${command.type}`));
}

/**
 * Runs `work`, and retries if a split or merge replaced one of its shards. `work` must read the map on each attempt.
 */
export async function retryMoved<T>(work: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ServiceError && error.isMoved) || attempt === movedAttemptsMax) throw error;
    }
  }
}

/** A few attempts are enough, because a retry fails only if yet another split or merge completes while it runs. */
const movedAttemptsMax = 4;

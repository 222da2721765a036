// SPDX-License-Identifier: Apache-2.0
// Helpers to access and fill the replicas of shard 1 in a test cluster.
import { defined } from '@shortlink/common/assert.ts';
import type { Replica } from '../../host/replica.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import type { TestCluster } from '../../testing/test-cluster.ts';

let links = 0;

export function replicaAt(cluster: TestCluster, i: number): Replica {
  return defined(engineAt(cluster, i).replicas.byShard.get(1), `replica on node ${i}`);
}

/** Creates links through node `i`, with one log entry per link. */
export async function writeLinks(cluster: TestCluster, i: number, count: number): Promise<void> {
  for (let left = count; left > 0; left--)
    await write(cluster, engineAt(cluster, i), create(`k${links++}`, 'https://example.com/'));
}

/** Returns the node indexes of the leader and the two followers of shard 1 in a three-node cluster. */
export async function rolesIn(cluster: TestCluster): Promise<{ leader: number; follower: number; other: number }> {
  await writeLinks(cluster, 0, 1);
  const leader = [0, 1, 2].findIndex((i) => replicaAt(cluster, i).isLeader);
  return { leader, follower: (leader + 1) % 3, other: (leader + 2) % 3 };
}

/** Partitions a follower until it needs a snapshot. Assumes that `compactEntries` is 10. */
export async function leaveBehind(cluster: TestCluster, leader: number, follower: number): Promise<void> {
  const { nodeId } = engineAt(cluster, follower);
  cluster.network.cut(nodeId);
  await writeLinks(cluster, leader, 60);
  cluster.network.heal(nodeId);
}

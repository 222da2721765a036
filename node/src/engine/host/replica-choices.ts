// SPDX-License-Identifier: Apache-2.0
// Chooses the other nodes that a request for a shard may be forwarded to.
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { replicasOf } from '../../core/cluster/meta-state.ts';
import { regionOfNode, withoutReaders } from '../../core/cluster/regions.ts';

/**
 * Returns the nodes with a replica of the shard. Readers (replicas outside the home region) are included only for stale
 * reads. For any other read, a reader would have to contact the leader, so forwarding to a reader would gain nothing.
 */
export function replicaNodes(map: ClusterMap | undefined, shard: ShardId, isStale: boolean): readonly NodeId[] {
  const replicas = (map && replicasOf(map, shard)) ?? [];
  return (isStale ? replicas : withoutReaders(replicas)).map(({ nodeId }) => nodeId);
}

/** Filters `nodes` to the region of `self`. */
export function inSameRegion(map: ClusterMap | undefined, self: NodeId, nodes: readonly NodeId[]): readonly NodeId[] {
  return map?.regions === undefined
    ? nodes
    : nodes.filter((node) => regionOfNode(map, node) === regionOfNode(map, self));
}

// SPDX-License-Identifier: Apache-2.0
import { onePerState } from '@shortlink/common/admin/health-states.ts';
import { replicaLag } from '@shortlink/common/admin/stop-check.ts';
import type { ClusterNode, ClusterReplica, ClusterShard, ClusterState } from '../../plan/observed.ts';
import type { ClusterMapReport, MapNode, MapShard, NodeReport, RingReport } from '../../ports/cluster-api.ts';
import { inOwnRegion } from './own-region.ts';

/**
 * Merges the nodes' reports into one view of the cluster, using the newest reported map. Nodes that belong to another
 * cluster are listed in `foreignPods` and otherwise ignored.
 *
 * Returns undefined if no node can reach the meta group leader, because a partitioned node has only stale state. Also
 * returns undefined if the map is older than one seen before.
 * @param mapEpochs the newest map epoch seen so far, by cluster ID
 */
export function mergeReports(
  all: readonly NodeReport[],
  mapEpochs: ReadonlyMap<string, number> = new Map(),
): ClusterState | undefined {
  const clusterId = mostFrequent(all.flatMap(({ map, ring }) => (ring === undefined ? [] : (map?.clusterId ?? []))));
  const reports = all.filter(({ map }) => map === undefined || map.clusterId === clusterId);
  const foreignPods = all.flatMap(({ name, map }) =>
    map === undefined || map.clusterId === clusterId ? [] : [{ name, clusterId: map.clusterId }],
  );
  const ring = newest(reports.flatMap((report) => report.ring ?? []));
  const map = newest(reports.flatMap((report) => report.map ?? []));
  if (ring === undefined || map === undefined || map.epoch < (mapEpochs.get(map.clusterId) ?? 0)) return undefined;
  const health = reports.flatMap((report) => (report.ring && report.problems ? [report.problems] : []));
  const members = reports.filter(({ nodeId }) => map.nodes.some(({ id }) => id === nodeId));
  const whole: ClusterState = {
    mapEpoch: map.epoch,
    clusterId: map.clusterId,
    shardReplicas: map.shardReplicas,
    caches: map.caches,
    nodes: map.nodes.map((node) => {
      const version = reports.find(({ nodeId }) => nodeId === node.id)?.version;
      return {
        ...clusterNode(node, version === '' ? undefined : version, ring),
        disconnectedFrom: disconnectedFrom(node.id, members),
      };
    }),
    shards: map.shards.map((shard) => clusterShard(shard, map, reports)),
    ...(map.isResharding === true ? { isResharding: true } : {}),
    brake: ring.brake,
    ringEpoch: ring.epoch,
    operatorEpoch: ring.operatorEpoch,
    chunks: ring.chunks,
    level: ring.level,
    foreignPods,
    ...(health.length > 0 && { problems: onePerState(health.flat()) }),
  };
  return inOwnRegion(whole, map, ring, reports);
}

/**
 * Returns the peers that a node cannot reach, according to either side. Only peers that also sent a report count, because
 * a stopped node is no evidence of a network problem.
 */
function disconnectedFrom(id: string, reports: readonly NodeReport[]): readonly string[] {
  const own = reports.find(({ nodeId }) => nodeId === id);
  if (own === undefined) return [];
  return reports.flatMap(({ nodeId, unreachableNodeIds = [] }) => {
    if (nodeId === undefined) return [];
    return unreachableNodeIds.includes(id) || own.unreachableNodeIds?.includes(nodeId) === true ? [nodeId] : [];
  });
}

function newest<T extends { readonly epoch: number }>(all: readonly T[]): T | undefined {
  return all.toSorted((a, b) => b.epoch - a.epoch)[0];
}

function clusterNode(
  { id, name, zone, isDraining, isOut }: MapNode,
  version: string | undefined,
  ring: RingReport,
): ClusterNode {
  const ringNode = ring.nodes.find((node) => node.id === id);
  return {
    id,
    name,
    zone,
    version,
    isDraining,
    liveness: isOut ? 'out' : (ringNode?.liveness ?? 'unknown'),
    isHeld: ringNode?.isHeld ?? false,
    chunksHeld: ringNode?.chunksHeld,
    chunkBytes: ringNode?.chunkBytes,
    diskFreeBytes: ringNode?.diskFreeBytes,
    objectStoreProblem: ringNode?.objectStoreProblem === '' ? undefined : ringNode?.objectStoreProblem,
  };
}

function clusterShard(
  { id, replicas, home, readers }: MapShard,
  map: ClusterMapReport,
  reports: readonly NodeReport[],
): ClusterShard {
  const ofNodes = map.nodes.flatMap(({ id: nodeId }) => {
    const report = reports.find((one) => one.nodeId === nodeId);
    const replica = report?.replicas.find(({ shard }) => shard === id);
    return replica === undefined ? [] : [{ nodeId, ...replica }];
  });
  return {
    id,
    leaderNodeId: leaderOf(id, reports),
    ...(home === undefined ? {} : { home, readers }),
    replicas: replicas.map(({ nodeId, isLearner }): ClusterReplica => ({
      nodeId,
      isLearner,
      lagEntries: replicaLag(ofNodes, nodeId),
    })),
  };
}

/**
 * Returns the leader that most replicas report. A majority is used because a partitioned leader may still consider
 * itself the leader. Nodes without a replica of the shard are ignored, because they do not see elections and may
 * remember a failed leader.
 */
function leaderOf(shard: number, reports: readonly NodeReport[]): string | undefined {
  const followers = reports.filter(({ replicas }) => replicas.some((own) => own.shard === shard));
  const followed = followers.flatMap(({ leaders }) => leaders.filter((leader) => leader.shard === shard));
  return mostFrequent(followed.map(({ nodeId }) => nodeId));
}

/** Returns the most frequent ID. Ties go to the lowest ID. */
function mostFrequent(ids: readonly string[]): string | undefined {
  const votes = new Map<string, number>();
  for (const id of ids) votes.set(id, (votes.get(id) ?? 0) + 1);
  const [first] = [...votes].toSorted(([a, m], [b, n]) => n - m || (a < b ? -1 : 1));
  return first?.[0];
}

// SPDX-License-Identifier: Apache-2.0
// An operator manages only the pods in its own region. The cluster state is restricted to that region, so that every
// planner can ignore the other regions. Otherwise outages and rolling updates in other regions would block the
// planners, and the nodes of other regions would look like members without pods (K-I15).
import type { ClusterState, RegionState } from '../../plan/observed.ts';
import type { ClusterMapReport, NodeReport, RingReport } from '../../ports/cluster-api.ts';

/**
 * Returns the region of the reporting nodes. The region in the cluster map takes precedence over the region in a
 * report, because a node may have sent its report before the first region was named.
 */
function ownRegion(map: ClusterMapReport, reports: readonly NodeReport[]): string {
  const member = map.nodes.find(({ id }) => reports.some(({ nodeId }) => nodeId === id));
  return member?.region ?? reports[0]?.region ?? '';
}

/** Reduces the state of the whole cluster to the region of the nodes that sent `reports`. */
export function inOwnRegion(
  whole: ClusterState,
  map: ClusterMapReport,
  ring: RingReport,
  reports: readonly NodeReport[],
): ClusterState {
  if (map.regions === undefined) return whole;
  const regionOf = new Map(map.nodes.map(({ id, region = '' }) => [id, region]));
  const own = ownRegion(map, reports);
  const { homes } = map.regions;
  const all = [...new Set([...homes, ...[...regionOf.values()].toSorted()])].map((name): RegionState => {
    const lags = (ring.readers ?? []).filter(({ nodeId }) => regionOf.get(nodeId) === name).map(({ lagMs }) => lagMs);
    const nodes = whole.nodes.filter(({ id }) => regionOf.get(id) === name);
    return { name, nodes, lagMs: lags.length === 0 ? undefined : Math.max(...lags) };
  });
  const shards = whole.shards.filter(({ replicas }) => replicas.some(({ nodeId }) => regionOf.get(nodeId) === own));
  const firstSize = all[0]?.nodes.filter(({ isDraining }) => !isDraining).length ?? 0;
  return {
    ...whole,
    nodes: all.find(({ name }) => name === own)?.nodes ?? [],
    shards,
    shardReplicas: homes.includes(own) || shards.length > 0 ? whole.shardReplicas : 1,
    regions: { ...map.regions, own, all, shards: whole.shards, homeSize: Math.min(whole.shardReplicas, firstSize) },
  };
}

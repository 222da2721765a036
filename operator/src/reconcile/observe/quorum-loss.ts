// SPDX-License-Identifier: Apache-2.0
// Diagnoses a loss of quorum. The cluster cannot report the loss itself, because only the meta group leader reports
// which nodes are alive. Instead, the operator takes the newest cluster map that any node remembers, and compares the
// voters in that map with the nodes that respond.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { claimName } from '../../desired/names.ts';
import { ordinalOf } from '../../plan/nodes-of-pods.ts';
import type { ClaimState, QuorumLoss } from '../../plan/observed.ts';
import type { ClusterMapReport, MapNode, MapShard } from '../../ports/cluster-api.ts';
import { localMembers } from './detachment.ts';
import type { ClusterView } from './view-cluster.ts';

/** Returns undefined if every group has a quorum, or if the responses are inconclusive. */
export function findQuorumLoss(
  cluster: ShortLinkCluster,
  view: ClusterView,
  claims: readonly ClaimState[],
): QuorumLoss | undefined {
  const { metadata, spec, status } = cluster;
  if (spec.suspend || view.rejectingPods.length > 0) return undefined;
  const map = newestMap(view.responses, view.state?.clusterId ?? status?.clusterID);
  const isSalvaged = view.responses.some(
    ({ report }) => report.map?.clusterId === map?.clusterId && report.obstacle?.reason === 'salvaged',
  );
  const local = map && localMembers(cluster, map);
  // Consider only shards whose voters are all in this region, because nodes in other regions are not queried.
  const isLocal = ({ replicas }: MapShard): boolean =>
    replicas.every(({ nodeId, isLearner }) => isLearner || local?.some(({ id }) => id === nodeId) === true);
  const shards =
    map?.shards.filter((shard) => isSalvaged || (isLocal(shard) && lacksQuorum(shard, view))).map(({ id }) => id) ?? [];
  if (map === undefined ? spec.region?.join !== undefined : shards.length === 0) return undefined;

  const members = local ?? status?.nodes?.map(({ id, pod = '' }) => ({ id, name: pod })) ?? [];
  const damage = assessMembers(metadata.name, members, view, claims);
  // A status without a cluster ID normally means that the cluster is still forming. The exception is a recreated
  // ShortLinkCluster that reuses the volumes of an earlier cluster, when some of those volumes are lost.
  if (status?.clusterID === undefined && damage.lostVolumes.length === 0) return undefined;
  // If no node reports a map, report a loss of quorum only if at least half of the volumes are lost. Nodes that do not
  // respond may be healthy and merely unreachable from the operator.
  if (map === undefined && damage.lostVolumes.length < Math.max(1, damage.volumesToKeep.length)) return undefined;
  return { shards, ...damage, ...(isSalvaged && { isSalvaged }) };
}

/**
 * Returns the newest map that any node reports for the cluster `clusterId`. If `clusterId` is not known yet, the maps
 * of all clusters are considered.
 */
export function newestMap(
  responses: ClusterView['responses'],
  clusterId: string | undefined,
): ClusterMapReport | undefined {
  return responses
    .flatMap(({ report }) => report.map ?? [])
    .filter((map) => clusterId === undefined || map.clusterId === clusterId)
    .toSorted((a, b) => b.epoch - a.epoch)[0];
}

/**
 * Classifies the members' volumes. A volume is reported as lost only if there is proof, because users may delete a
 * volume that is reported as lost.
 */
function assessMembers(
  cluster: string,
  members: readonly Pick<MapNode, 'id' | 'name'>[],
  { responses }: ClusterView,
  claims: readonly ClaimState[],
): Omit<QuorumLoss, 'shards'> {
  const unavailablePods: string[] = [];
  const lostVolumes: string[] = [];
  const volumesToKeep: string[] = [];
  const unconfirmedVolumes: string[] = [];
  for (const pod of new Set(members.map(({ name }) => name).toSorted())) {
    const ordinal = ordinalOf(cluster, pod);
    if (ordinal === undefined) continue;
    const claim = claims.find((one) => one.ordinal === ordinal);
    const report = responses.find((response) => response.pod === pod)?.report;
    const isLost =
      report === undefined
        ? claim === undefined || claim.isLost || claim.isDeleting || !claim.hadVolume
        : report.map === undefined && members.every(({ id }) => id !== report.nodeId);
    (isLost ? lostVolumes : volumesToKeep).push(claimName(cluster, ordinal));
    if (isLost || report !== undefined) continue;
    unavailablePods.push(pod);
    if (members.every(({ id }) => id !== claim?.nodeId)) unconfirmedVolumes.push(claimName(cluster, ordinal));
  }
  return { unavailablePods, lostVolumes, volumesToKeep, unconfirmedVolumes };
}

/**
 * Returns whether a group has lost its quorum. A group with a leader has a quorum even if the operator cannot reach
 * most of its voters.
 */
function lacksQuorum({ id, replicas }: MapShard, { responses }: ClusterView): boolean {
  const voters = replicas.filter(({ isLearner }) => !isLearner);
  const responding = responses.filter(({ report }) => voters.some(({ nodeId }) => nodeId === report.nodeId));
  const hasLeader = responding.some(({ report }) => report.leaders.some(({ shard }) => shard === id));
  return !hasLeader && responding.length * 2 <= voters.length;
}

// SPDX-License-Identifier: Apache-2.0
// Decides whether a node can stop without costing a shard its quorum. The disruption budget, the operator's own steps and
// `shortlink check-stop` all use this check (K-I9, K-I17).
//
// Every shard with a voter on the node needs a quorum of other voters that are alive, caught up and connected to each
// other. One voter that reaches a quorum is not enough, because it cannot win an election if its log is the shortest.
// The node's own lag and connections never count against it, so a faulty node can be restarted or replaced.
import { counted } from '../text/plural.ts';
import { shardName } from './shard-name.ts';

export interface CheckedNode {
  readonly id: string;
  readonly name: string;
  /** `alive`, or a word that describes the node's failure. */
  readonly liveness: string;
  /** The IDs of the nodes that this node cannot reach. One side's report suffices. */
  readonly disconnectedFrom?: readonly string[] | undefined;
}

interface CheckedReplica {
  readonly nodeId: string;
  readonly isLearner: boolean;
  /** Undefined if the replica is unhealthy or its node did not respond. */
  readonly lagEntries: number | undefined;
}

interface CheckedShard {
  readonly id: number;
  readonly replicas: readonly CheckedReplica[];
}

export interface CheckedCluster {
  readonly nodes: readonly CheckedNode[];
  /** Includes the meta group. */
  readonly shards: readonly CheckedShard[];
  /** The intended voters per shard. Below three, downtime is unavoidable, so only the other voters are required. */
  readonly wantedVoters: number;
  readonly isResharding?: boolean | undefined;
}

interface ReplicaProgress {
  readonly nodeId: string;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly isHealthy: boolean;
}

/** The maximum lag at which a replica counts as caught up. Under load, some entries are always in flight. */
const maxLagEntries = 1000;

/** Returns the lag of a node's replica, given the progress that the replicas of its shard report. */
export function replicaLag(reports: readonly ReplicaProgress[], nodeId: string): number | undefined {
  const own = reports.find((report) => report.nodeId === nodeId);
  if (own?.isHealthy !== true) return undefined;
  return Math.max(...reports.map(({ commitIndex }) => commitIndex)) - own.appliedIndex;
}

/** Returns why the node must not stop now, worded to follow "Waiting for", or undefined if it can stop. */
export function stopProblem(cluster: CheckedCluster, node: CheckedNode): string | undefined {
  for (const shard of cluster.shards) {
    const problem = quorumProblem(cluster, shard, node);
    if (problem !== undefined) return problem;
  }
  // The new shards are not listed yet, so their quorum is unknown. A split may be waiting for a failed node to restart.
  return cluster.isResharding === true && node.liveness === 'alive'
    ? 'the running split or merge to finish (the shard cancel command abandons it)'
    : undefined;
}

function quorumProblem(
  { nodes, wantedVoters }: CheckedCluster,
  { id, replicas }: CheckedShard,
  stopping: CheckedNode,
): string | undefined {
  const voters = replicas.filter(({ isLearner }) => !isLearner);
  if (!voters.some(({ nodeId }) => nodeId === stopping.id)) return undefined;
  const quorum = Math.floor(voters.length / 2) + 1;
  const needed = Math.min(quorum, Math.max(voters.length, wantedVoters) - 1);
  const working: CheckedNode[] = [];
  const causes: string[] = [];
  for (const replica of replicas.filter(({ nodeId }) => nodeId !== stopping.id)) {
    const node = nodes.find((one) => one.id === replica.nodeId);
    const fault = node === undefined ? 'is in another region' : faultOf(replica, node);
    if (fault !== undefined) causes.push(`${node?.name ?? replica.nodeId} ${fault}`);
    else if (node !== undefined) working.push(node);
  }
  if (hasConnectedGroup(working, needed)) return undefined;
  causes.push(...disconnectedPairs(working).map(([a, b]) => `${a.name} cannot reach ${b.name}`));
  const cause = causes.length > 0 ? causes.join(', ') : `it has only ${counted(voters.length, 'voter')}`;
  return `${shardName(id)} to have a quorum without node ${stopping.name} (${cause})`;
}

function faultOf({ isLearner, lagEntries }: CheckedReplica, { liveness }: CheckedNode): string | undefined {
  if (liveness !== 'alive') return `is ${liveness}`;
  if (isLearner) return 'is still a learner';
  if (lagEntries === undefined) return 'reports no healthy replica';
  return lagEntries > maxLagEntries ? 'has yet to catch up' : undefined;
}

/** Returns whether `size` of the nodes are all connected to each other. A shard has few voters, so the search is short. */
function hasConnectedGroup(nodes: readonly CheckedNode[], size: number): boolean {
  if (size === 0) return true;
  return nodes.some((node, index) => {
    const peers = nodes.slice(index + 1).filter((peer) => areConnected(node, peer));
    return hasConnectedGroup(peers, size - 1);
  });
}

export function disconnectedPairs(nodes: readonly CheckedNode[]): readonly (readonly [CheckedNode, CheckedNode])[] {
  return nodes.flatMap((node, index) =>
    nodes
      .slice(index + 1)
      .filter((peer) => !areConnected(node, peer))
      .map((peer) => [node, peer] as const),
  );
}

function areConnected(a: CheckedNode, b: CheckedNode): boolean {
  return a.disconnectedFrom?.includes(b.id) !== true && b.disconnectedFrom?.includes(a.id) !== true;
}

// SPDX-License-Identifier: Apache-2.0
// Transfers leadership for `kubectl shortlink transfer` and `promote`, after checking that the target node can lead.
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ClusterNode, ClusterShard, ClusterState } from '../../plan/observed.ts';
import { sleep } from '../../ports/abort.ts';
import type { Session } from '../session/session.ts';
import { podNamed } from './node-names.ts';
import { queryCluster } from './query-cluster.ts';
import type { ReachedCluster } from './query-cluster.ts';

const pollMs = 500;

/** A live cluster member that can take over leadership. */
interface Candidate extends ReachedCluster {
  readonly cluster: ShortLinkCluster;
  readonly node: ClusterNode;
}

/**
 * Resolves `text`, the node as the user typed it, to a cluster member.
 * @throws CliError if that node cannot lead a shard
 */
export async function findCandidate(
  session: Session,
  cluster: ShortLinkCluster,
  text: string,
  signal: AbortSignal,
): Promise<Candidate> {
  const pod = podNamed(cluster, text);
  const response = await queryCluster(session, cluster, signal);
  const node = response.state.nodes.find(({ name, isDraining }) => name === pod && !isDraining);
  if (node === undefined) throw new CliError('conflict', `${pod} is not a member of the cluster, or is being drained`);
  if (node.liveness !== 'alive')
    throw new CliError('conflict', `${pod} is ${node.liveness}, so it cannot lead a shard`);
  return { ...response, cluster, node };
}

/**
 * Transfers leadership of the shards to a node, and waits until the node has taken over. The transfer command needs no
 * check of the operator epoch: a leader hands over only to an up-to-date voter, so a delayed command is harmless.
 */
export async function transferLeaderships(
  session: Session,
  { clusterApi, address, state, cluster, node }: Candidate,
  shards: readonly ClusterShard[],
  signal: AbortSignal,
) {
  const moved = shards.map(({ id }) => id);
  for (const shard of moved) {
    const command = { kind: 'transferLeadership', shard, toNodeId: node.id } as const;
    await clusterApi.command(address, command, state.operatorEpoch, signal);
  }
  // A shard counts as transferred once the node has been seen leading it, because the balancer may move leadership away
  // again.
  const missing = new Set(moved);
  while (missing.size > 0) {
    const now = await queryCluster(session, cluster, signal);
    for (const shard of now.state.shards) if (shard.leaderNodeId === node.id) missing.delete(shard.id);
    if (missing.size > 0) await sleep(session.clock, pollMs, signal);
  }
  return { node: node.name, moved };
}

export function votesFor(shard: ClusterShard, node: ClusterNode): boolean {
  return shard.replicas.some(({ nodeId, isLearner }) => nodeId === node.id && !isLearner);
}

/**
 * Returns the shard with this ID, after checking that `node` can lead it.
 * @throws CliError if the shard does not exist or `node` is not one of its voters
 */
export function shardToMove(state: ClusterState, node: ClusterNode, id: number): ClusterShard {
  const shard = state.shards.find((one) => one.id === id);
  if (shard === undefined)
    throw new CliError(
      'notFound',
      `shard ${id} not found; run kubectl shortlink status to list shards (0 is the meta group)`,
    );
  if (votesFor(shard, node)) return shard;
  const voters = state.nodes.filter((one) => votesFor(shard, one)).map(({ name }) => name);
  throw new CliError(
    'conflict',
    `${node.name} is not a voter of ${shardName(id)}; the voters are ${voters.join(', ')}`,
  );
}

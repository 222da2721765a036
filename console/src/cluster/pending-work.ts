// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { capitalize, formatNumber, plural } from '../text/format.ts';

const uploadSteps: Readonly<Record<string, string>> = {
  votes: 'matching digests from a quorum of replicas',
  export: 'the upload to the object store',
  readback: 'verification of the uploaded object',
  placement: 'nodes to be assigned',
  holders: 'nodes to download their copies',
  older: 'older generations',
  retire: 'removal from the hot tier',
};

export function nodeName({ nodes }: Api.Cluster, id: string): string {
  return nodes.find((node) => node.id === id)?.name ?? id;
}

/** Several round trips between the most distant regions. */
export const maxHealthyLagMs = 2000;

export function regionName(name: string): string {
  return name === '' ? 'Unnamed' : name;
}

export function lagText(ms: number): string {
  return ms < 1000 ? `${ms} ms` : `${formatNumber(ms / 1000)} s`;
}

/** Lists what the cluster is waiting for, most urgent first. The list is empty if the cluster is healthy and idle. */
export function pendingWork(
  cluster: Api.Cluster,
  chunks: readonly Api.ShardChunks[],
  listing?: Api.ShardListing,
): readonly string[] {
  const { self, shards, nodes } = cluster;
  const leaderless = shards.filter((shard) => shard.leaderNodeId === null).length;
  const learners = shards.flatMap((shard) => shard.replicas).filter(({ role }) => role === 'learner').length;
  const unreachable = nodes.filter(({ isReachable }) => isReachable === false).map(({ name }) => name);
  return [
    unreachable.length > 0 && `${self.name} cannot reach ${new Intl.ListFormat('en').format(unreachable)}`,
    self.waitingFor !== null && ownWork(self),
    leaderless > 0 && `Waiting for a leader in ${plural(leaderless, 'shard')}`,
    ...ringWork(cluster),
    ...regionWork(cluster),
    ...nodes.map(({ name, state }) => state === 'draining' && `${name} is moving its data to other nodes`),
    learners > 0 && `Waiting for ${plural(learners, 'new replica')} to catch up`,
    listing?.resharding !== undefined && `Waiting for the ${listing.resharding.description}`,
    ...chunks.map(({ shard, generations }) => {
      const step = generations.findLast(({ waitsFor }) => waitsFor.length > 0)?.waitsFor[0]?.step;
      return step !== undefined && `Shard ${shard} is waiting for ${uploadSteps[step] ?? step}`;
    }),
  ].filter((text) => text !== false);
}

function ownWork(self: Api.Cluster['self']): string {
  const { name, waitingFor } = self;
  const cause = self.obstacle?.message;
  return cause === undefined ? `${name} is waiting for ${waitingFor}` : `${name} is not ready: ${cause}`;
}

function regionWork({ regions }: Api.Cluster): readonly (string | false)[] {
  return (regions?.list ?? []).flatMap(({ name, brake, maxLagMs }) => [
    brake !== null && `Rebalancing is paused in ${regionName(name)}. ${capitalize(brake)}`,
    maxLagMs !== null &&
      maxLagMs > maxHealthyLagMs &&
      `Read replicas in ${regionName(name)} are up to ${lagText(maxLagMs)} behind`,
  ]);
}

function ringWork(cluster: Api.Cluster): readonly (string | false)[] {
  if (cluster.ring === null) return ['The meta group has no reachable leader, so disk usage is unknown'];
  const { nodes, brake, chunks, level } = cluster.ring;
  return [
    ...nodes.flatMap(({ id, state, silentMs, chunkProblem }) => [
      state !== 'ALIVE' &&
        `${nodeName(cluster, id)} is ${state.toLowerCase()}: last heartbeat ${Math.round(silentMs / 1000)} s ago`,
      chunkProblem !== null && `${nodeName(cluster, id)}: ${chunkProblem}`,
    ]),
    cluster.regions === null && brake !== null && `Rebalancing is paused. ${capitalize(brake)}`,
    chunks.underReplicated > 0 && `Waiting for more copies of ${plural(chunks.underReplicated, 'chunk')}`,
    cluster.audit.problem !== null && capitalize(cluster.audit.problem),
    chunks.moving > 0 && `Moving ${plural(chunks.moving, 'chunk')} between nodes`,
    level !== null &&
      level.current < level.newest &&
      `Waiting for the feature level to be raised from ${level.current} to ${level.newest}`,
  ];
}

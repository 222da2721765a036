// SPDX-License-Identifier: Apache-2.0
// Reports which stage a simulated cluster has reached.
import { metaShardId } from '@shortlink/common/ids.ts';
import { hotRowsOf } from '../checkers/hot-tier.ts';
import type { Cluster } from './cluster.ts';

/** Returns true if every running member is ready and every shard has a leader. */
export function isServing(cluster: Cluster): boolean {
  const map = cluster.newestMap();
  if (map === undefined) return false;
  const members = cluster.live.filter((node) => map.nodes.some(({ id }) => id === node.lastNodeId));
  if (members.length === 0 || !members.every((node) => node.process?.engine.health().ready === true)) return false;
  return [metaShardId, ...map.shards.map(({ id }) => id)].every((shard) =>
    cluster.replicasOf(shard).some((replica) => replica.isLeader),
  );
}

export function isConverged(cluster: Cluster): boolean {
  const map = cluster.newestMap();
  return (map?.shards ?? []).every(({ id, replicas }) => {
    const states = cluster
      .replicasOf(id)
      .filter((replica) => replicas.some((planned) => planned.id === replica.key.replicaId));
    return new Set(states.map(({ machine }) => `${machine.appliedIndex} ${machine.status().stateHash}`)).size <= 1;
  });
}

/** Returns true if no replica reports rows in the hot tier. */
export function isCold(cluster: Cluster): boolean {
  return hotReplicas(cluster, hotRowsOf).length === 0;
}

export function hotReplicas(cluster: Cluster, rowsOf: typeof hotRowsOf): string[] {
  return (cluster.newestMap()?.shards ?? []).flatMap(({ id }) =>
    cluster.live.flatMap(({ name, process }) => {
      const replica = process?.engine.host.replicasByShard.get(id);
      const rows = process === undefined || replica === undefined ? 0 : rowsOf(replica, process.store);
      return rows === 0 ? [] : [`${name}, shard ${id}: ${rows}`];
    }),
  );
}

export function describeCluster(cluster: Cluster): string {
  return cluster.nodes
    .map(({ name, process }) => {
      if (process === undefined) return `${name} is down`;
      const { engine } = process;
      const replicas = [...engine.host.replicasByShard.values()].map((replica) => {
        const { role, hardState } = replica.status();
        const { voters, learners } = replica.machine.confState;
        const { generations, timeMs } = replica.machine.status();
        const hot = generations.map(({ id, rows }) => `${id}:${rows}`).join('+');
        return `${replica.shard}/${replica.key.replicaId} ${role} t${hardState.term} ${replica.machine.appliedIndex}/${hardState.commit} [${voters.join()};${learners.join()}] rows ${hot} at ${timeMs}`;
      });
      return `\n${name} ${engine.nodeId} at ${process.clock.nowMs()} waits for ${engine.health().waitingFor ?? 'nothing'}, map ${engine.volume.map?.epoch}: ${replicas.join(', ')}`;
    })
    .join('');
}

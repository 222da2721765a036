// SPDX-License-Identifier: Apache-2.0
import type { Node } from '@shortlink/client/api.gen.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { replicasOn } from '../../client/read-cluster.ts';
import type { ClusterView } from '../../client/read-cluster.ts';
import { cells } from '../../output/cells.ts';

/** Lists the nodes as the responding node sees them, which needs no quorum. */
export function nodeTable(cluster: ClusterView): string {
  const rows = cluster.nodes.map((node) => {
    const { name, id, zone } = node;
    const { redirect, api, grpc, peer } = node.addresses;
    const leads = cluster.shards.filter((shard) => shard.leaderNodeId === id).length;
    return cells(name, id, zone, stateOf(node), replicasOn(cluster, id), leads, redirect, api, grpc, peer);
  });
  return renderTable(['node', 'id', 'zone', 'state', 'replicas', 'leads', 'redirect', 'api', 'grpc', 'peer'], rows);
}

function stateOf({ state, liveness, isReachable }: Node): string {
  if ((liveness ?? 'ALIVE') !== 'ALIVE') return `${state} ${liveness}`;
  return isReachable === false ? `${state} UNREACHABLE` : state;
}

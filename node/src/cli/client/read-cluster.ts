// SPDX-License-Identifier: Apache-2.0
// Reads the cluster's nodes and shards for CLI commands, and finds nodes by ID or name.
import type { Cluster, Node, Shard } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clientOf } from './api-client.ts';
import type { Api } from './api-client.ts';

/** The parts of GET /api/v1/cluster that commands use. */
export interface ClusterView {
  /** The complete response. */
  readonly raw: Cluster;
  readonly clusterId: string;
  /** The node that responded. */
  readonly selfNodeId: string | null;
  readonly nodes: readonly Node[];
  /** Includes the meta group, as shard 0. */
  readonly shards: readonly Pick<Shard, 'id' | 'leaderNodeId' | 'replicas'>[];
}

export async function readCluster(api: Api): Promise<ClusterView> {
  const raw = await clientOf(api).getCluster();
  const { clusterId, self, nodes } = raw;
  if (clusterId === null) {
    throw new CliError(
      'unavailable',
      `the cluster has not formed yet; waiting for: ${self.waitingFor ?? 'the initial nodes'}`,
    );
  }
  const meta = { id: 0, leaderNodeId: raw.metaLeaderNodeId, replicas: raw.meta };
  return { raw, clusterId, selfNodeId: self.nodeId, nodes, shards: [meta, ...raw.shards] };
}

/** Finds a node by its id or its name. @throws CliError */
export function findNode<T extends Pick<Node, 'id' | 'name'>>(
  cluster: { readonly nodes: readonly T[] },
  idOrName: string,
): T {
  const found = cluster.nodes.filter((node) => node.id === idOrName || node.name === idOrName);
  const [node] = found;
  if (node === undefined) {
    const known = cluster.nodes.map((one) => one.name).join(', ');
    throw new CliError('notFound', `node ${JSON.stringify(idOrName)} not found; the cluster has ${known}`);
  }
  if (found.length > 1) throw new CliError('usage', `${found.length} nodes are named ${idOrName}; specify the node ID`);
  return node;
}

/** Returns a node's API URL, combining its address in the cluster map with the scheme from `--api`. */
export function endpointOf(api: Api, node: Node): string {
  const scheme = api.endpoints[0]?.startsWith('https:') === true ? 'https' : 'http';
  return `${scheme}://${node.addresses.api}`;
}

/** Counts the replicas on a node, including its meta group replica. */
export function replicasOn(cluster: ClusterView, nodeId: string): number {
  return cluster.shards.flatMap((shard) => shard.replicas).filter((replica) => replica.nodeId === nodeId).length;
}

/** Names the nodes to which the responding node has no connection. Returns undefined if there are none. */
export function unreachableNodes({ raw, nodes }: ClusterView): string | undefined {
  const names = nodes.filter(({ isReachable }) => isReachable === false).map(({ name }) => name);
  return names.length === 0 ? undefined : `${raw.self.name} cannot reach ${names.toSorted().join(', ')}`;
}

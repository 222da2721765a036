// SPDX-License-Identifier: Apache-2.0
// Collects the input of the stop check. Only a node itself knows its connections and the progress of its replicas, so every
// node is queried.
import type { Node } from '@shortlink/client/api.gen.ts';
import { replicaLag } from '@shortlink/common/admin/stop-check.ts';
import type { CheckedCluster, CheckedNode } from '@shortlink/common/admin/stop-check.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clientOf } from './api-client.ts';
import type { Api } from './api-client.ts';
import { endpointOf, readCluster } from './read-cluster.ts';
import type { ClusterView } from './read-cluster.ts';

export interface Survey extends Omit<CheckedCluster, 'wantedVoters'> {
  /** Why nodes could not be queried. */
  readonly failures: readonly string[];
}

/** Long enough for a node that first waits for an unreachable meta group leader. */
const nodeTimeoutMs = 5000;

/** Queries the addresses in `--api`, and those that the nodes advertise unless the key is a saved one. @throws CliError */
export async function surveyCluster(api: Api, isKeySaved: boolean): Promise<Survey> {
  const first = await readCluster(api);
  const advertised = isKeySaved ? [] : first.nodes.map((node) => endpointOf(api, node));
  const { responses, failures } = await queryAll(api, new Set([...api.endpoints, ...advertised]));
  const members = responses.filter(({ view }) => view.clusterId === first.clusterId);
  const views = members.map(({ view }) => view);
  const [newest] = members
    .filter(({ view }) => view.raw.ring !== null)
    .toSorted((a, b) => Number(b.view.raw.epoch) - Number(a.view.raw.epoch));
  if (newest === undefined) throw new CliError('unavailable', 'no responding node can reach the meta group leader');
  const { nodes, shards } = newest.view;
  if (isKeySaved && views.length < nodes.length)
    failures.push('the saved key is sent only to saved addresses; set SHORTLINK_TOKEN to query every node');
  const listing = await clientOf({ ...api, endpoints: [newest.endpoint] }).listShards();
  return {
    nodes: nodes.map((node) => checkedNode(node, views)),
    shards: shards.map((shard) => checkedShard(shard, views)),
    isResharding: Boolean(listing.resharding),
    failures,
  };
}

async function queryAll(api: Api, endpoints: ReadonlySet<string>) {
  const responses: { readonly endpoint: string; readonly view: ClusterView }[] = [];
  const failures: string[] = [];
  const timeoutMs = Math.min(api.timeoutMs, nodeTimeoutMs);
  const query = async (endpoint: string): Promise<void> => {
    try {
      responses.push({ endpoint, view: await readCluster({ ...api, endpoints: [endpoint], timeoutMs }) });
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      failures.push(`${endpoint}: ${error.message}`);
    }
  };
  await Promise.all([...endpoints].map(query));
  return { responses, failures };
}

function checkedNode({ id, name, liveness }: Node, views: readonly ClusterView[]): CheckedNode {
  const own = views.find(({ selfNodeId }) => selfNodeId === id);
  const peers = own?.nodes ?? [];
  const disconnectedFrom = peers.filter(({ isReachable }) => isReachable === false).map((peer) => peer.id);
  // A node that is shutting down still sends heartbeats.
  if (own?.raw.self.isReady === false) return { id, name, liveness: 'not ready', disconnectedFrom };
  return { id, name, liveness: liveness?.toLowerCase() ?? 'unknown', disconnectedFrom };
}

function checkedShard({ id, replicas }: ClusterView['shards'][number], views: readonly ClusterView[]) {
  const progress = views.flatMap(({ selfNodeId: nodeId, raw }) => {
    const replica = raw.replicas.find(({ shard }) => shard === id);
    return nodeId === null || replica === undefined ? [] : [{ ...replica, nodeId, isHealthy: replica.healthy }];
  });
  return {
    id,
    replicas: replicas
      .filter(({ role }) => role !== 'reader')
      .map(({ nodeId, role }) => ({ nodeId, isLearner: role === 'learner', lagEntries: replicaLag(progress, nodeId) })),
  };
}

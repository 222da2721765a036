// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { capitalize, formatBytes } from '../text/format.ts';
import { Card, PageHeader, Table } from '../ui/layout.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { Backups } from './backups.tsx';
import { HashRing, nodeColor } from './hash-ring.tsx';
import { lagText, nodeName, pendingWork, regionName } from './pending-work.ts';
import { Regions } from './regions.tsx';
import { ShardLoad } from './shard-load.tsx';

interface ClusterProps {
  readonly cluster: Api.Cluster;
}

const maxDrawnChunks = 200;
const tones = { ALIVE: 'good', SUSPECT: 'warn', DOWN: 'bad', OUT: 'bad' } as const;

export function ClusterPage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('cluster', async (options) => {
    const cluster = await api.getCluster({}, options);
    return {
      ...cluster,
      nodes: cluster.nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
    };
  });
  // A separate query: listing chunks needs a quorum in every shard, and this screen matters most without one.
  const chunks = useQuery('chunks', async (options) =>
    user.role === 'admin' ? (await api.listChunks({ limit: maxDrawnChunks }, options)).shards : [],
  );
  const load = useQuery('shards', async (options) => (user.role === 'admin' ? api.listShards({}, options) : undefined));
  const self = query.data?.self;
  return (
    <>
      <PageHeader
        title="Cluster"
        subtitle={self && `As seen by ${self.name} · version ${self.version.replace(/\+.*/, '')}`}
      />
      <Loaded query={query} subject="the cluster status">
        {(cluster) => (
          <>
            {query.error === undefined && <Health pending={pendingWork(cluster, chunks.data ?? [], load.data)} />}
            {cluster.regions !== null && (
              <Card title="Regions">
                <Regions cluster={cluster} regions={cluster.regions} />
              </Card>
            )}
            <Card title="Nodes">
              <Nodes cluster={cluster} />
            </Card>
            <div class={cluster.regions === null ? 'cluster-columns' : 'cluster-columns with-regions'}>
              <Card title="Hash ring">
                <HashRing cluster={cluster} chunks={chunks.data?.flatMap((shard) => shard.chunks) ?? []} />
                {chunks.error !== undefined && <Notice tone="warn">Could not list the chunks.</Notice>}
              </Card>
              <Card title="Shards">
                <Shards cluster={cluster} />
              </Card>
            </div>
            {load.data !== undefined && (
              <Card title="Ranges and load">
                <ShardLoad listing={load.data} />
              </Card>
            )}
            {user.role === 'admin' && <Backups />}
          </>
        )}
      </Loaded>
    </>
  );
}

function Health({ pending }: { readonly pending: readonly string[] }): VNode {
  return pending.length === 0 ? (
    <Notice tone="good">
      <strong>Healthy.</strong> All nodes are alive, every shard has a leader, and no data is moving.
    </Notice>
  ) : (
    <Notice tone="warn">
      <strong>The cluster is waiting</strong>
      <ul>
        {pending.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Notice>
  );
}

function NodeLabel({ cluster, id }: ClusterProps & { readonly id: string }): VNode {
  return (
    <span class="node-label" style={nodeColor(cluster, id)}>
      {nodeName(cluster, id)}
    </span>
  );
}

function Nodes({ cluster }: ClusterProps): VNode {
  const rows = cluster.nodes.map((node) => ({ ...node, usage: cluster.ring?.nodes.find(({ id }) => id === node.id) }));
  const size = (bytes: number | null | undefined): string => (typeof bytes === 'number' ? formatBytes(bytes) : '–');
  return (
    <Table<(typeof rows)[number]>
      rows={rows}
      columns={{
        Node: ({ id }) => (
          <strong>
            <NodeLabel cluster={cluster} id={id} />
          </strong>
        ),
        Status: ({ liveness, state }) => (
          <span class={`badge ${liveness ? tones[liveness] : ''}`}>
            {capitalize(liveness?.toLowerCase() ?? 'unknown')}
            {state === 'draining' && ', draining'}
          </span>
        ),
        ...(cluster.regions !== null && { Region: ({ region }) => regionName(region) }),
        Zone: ({ zone }) => zone || '–',
        'Shards led': ({ id }) => cluster.shards.filter((shard) => shard.leaderNodeId === id).length,
        Chunks: ({ usage }) => usage?.chunksHeld ?? '–',
        'Chunk data': ({ usage }) => size(usage?.chunkBytes),
        'Free disk': ({ usage }) => size(usage?.diskFreeBytes),
      }}
    />
  );
}

function Shards({ cluster }: ClusterProps): VNode {
  const meta = {
    id: 'Meta',
    leaderNodeId: cluster.metaLeaderNodeId,
    replicas: cluster.meta,
    home: cluster.regions?.homes[0] ?? '',
  };
  const readerText = (shard: number | string, nodeId: string): string => {
    const lag = cluster.ring?.readers.find(
      (one) => one.nodeId === nodeId && one.shard === (shard === meta.id ? 0 : shard),
    );
    const state = lag && (lag.isResponding ? lagText(lag.lagMs) : 'not responding');
    return nodeName(cluster, nodeId) + (state === undefined ? '' : ` (${state})`);
  };
  const rows = [meta, ...cluster.shards];
  return (
    <Table<(typeof rows)[number]>
      rows={rows}
      columns={{
        Shard: ({ id }) => <strong>{id}</strong>,
        ...(cluster.regions !== null && { Home: ({ home }) => regionName(home) }),
        Leader: ({ leaderNodeId }) =>
          leaderNodeId === null ? (
            <span class="badge bad">No leader</span>
          ) : (
            <NodeLabel cluster={cluster} id={leaderNodeId} />
          ),
        Followers: ({ replicas, leaderNodeId }) =>
          replicas
            .filter(({ nodeId, role }) => nodeId !== leaderNodeId && role !== 'reader')
            .map(({ nodeId, role }) => nodeName(cluster, nodeId) + (role === 'learner' ? ' (learner)' : ''))
            .toSorted()
            .join(', ') || '–',
        ...(cluster.regions !== null && {
          'Read replicas': ({ id, replicas }) =>
            replicas
              .filter(({ role }) => role === 'reader')
              .map(({ nodeId }) => readerText(id, nodeId))
              .toSorted()
              .join(', ') || '–',
        }),
      }}
    />
  );
}

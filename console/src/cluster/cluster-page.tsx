// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { capitalize, formatBytes, plural } from '../text/format.ts';
import { locale } from '../text/language.ts';
import { Disclosure } from '../ui/disclosure.tsx';
import { Card, PageHeader, Table } from '../ui/layout.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { AvailabilitySummary } from './availability.tsx';
import { Backups } from './backups.tsx';
import { HashRing } from './hash-ring.tsx';
import { healthNotices } from './health-notices.ts';
import type { HealthNotice } from './health-notices.ts';
import { lagText, maxHealthyLagMs, nodeName, pendingWork, regionName } from './pending-work.ts';
import { SetupChecklist } from './setup-checklist.tsx';

interface ClusterProps {
  readonly cluster: Api.Cluster;
}

const maxDrawnChunks = 200;
const unknownStatus = ['', 'Unknown'] as const;
const tones = { SUSPECT: 'warn', DOWN: 'bad', OUT: 'bad' } as const;

interface RegionsProps {
  readonly cluster: Api.Cluster;
  readonly regions: Api.Regions;
}

async function loadCluster(options: {
  signal: AbortSignal;
}): Promise<Api.Cluster & { readonly availability: Api.Availability }> {
  const [cluster, availability] = await Promise.all([api.getCluster({}, options), api.getAvailability({}, options)]);
  const nodes = cluster.nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return { ...cluster, availability, nodes };
}

export function ClusterPage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('cluster', loadCluster, { everyMs: 2000 });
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
      {user.role === 'admin' && <SetupChecklist startsOpen={false} />}
      <Loaded query={query} subject="the cluster status">
        {(cluster) => (
          <>
            {query.error === undefined && (
              <>
                <AvailabilitySummary {...cluster.availability} />
                <Health
                  cluster={cluster}
                  {...cluster.availability}
                  pending={pendingWork(cluster, chunks.data ?? [], load.data)}
                />
                {healthNotices(cluster.health).map((notice) => (
                  <Problem key={notice.reason} {...notice} />
                ))}
              </>
            )}
            {cluster.regions !== null && query.error === undefined && (
              <Card title="Regions">
                <Regions cluster={cluster} regions={cluster.regions} />
              </Card>
            )}
            <Card title="Nodes">
              <Nodes cluster={cluster} isOutdated={query.error !== undefined} />
            </Card>
            {user.role === 'admin' && <Backups />}
            <Disclosure title="Details" hint="Shard leaders, the hash ring, ranges and load">
              <div class={cluster.regions === null ? 'cluster-columns' : 'cluster-columns with-regions'}>
                <Card title="Shards">
                  <Shards cluster={cluster} />
                </Card>
                <Card title="Hash ring">
                  <HashRing cluster={cluster} chunks={chunks.data?.flatMap((shard) => shard.chunks) ?? []} />
                  {chunks.error !== undefined && <Notice tone="warn">Could not list the chunks.</Notice>}
                </Card>
              </div>
              {load.data !== undefined && (
                <Card title="Ranges and load">
                  <ShardLoad listing={load.data} />
                </Card>
              )}
            </Disclosure>
          </>
        )}
      </Loaded>
    </>
  );
}

interface HealthProps extends ClusterProps, Pick<Api.Availability, 'changes' | 'redirects'> {
  readonly pending: readonly string[];
}

function Health({ cluster, changes, redirects, pending }: HealthProps): VNode | null {
  if (pending.length === 0 && changes === 'available')
    return cluster.health.status !== 'healthy' ? null : (
      <Notice tone="good">
        <strong>Healthy.</strong> All nodes are alive, every shard has a leader, and no data is moving.
      </Notice>
    );
  const isDegraded = cluster.nodes.some((node) => statusOf(node)[0] !== 'good');
  const [tone, title] =
    changes === 'available'
      ? (['warn', isDegraded ? 'Degraded' : 'Work in progress'] as const)
      : (['bad', redirects === 'available' ? 'Out of space' : 'No quorum'] as const);
  return (
    <Notice tone={tone}>
      <strong>{title}</strong>
      <ul>
        {pending.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Notice>
  );
}

function Problem({ reason, tone, title, cause, scope }: HealthNotice): VNode {
  return (
    <Notice tone={tone}>
      <strong>{title}</strong>
      <div>{cause}</div>
      <div>
        <code>{reason}</code> · {scope}
      </div>
    </Notice>
  );
}

/** Liveness comes from the meta group. Without it, the connections of the responding node are all that is known. */
function statusOf({ liveness, isReachable }: Api.Node): readonly [tone: string, text: string] {
  if (liveness !== null && liveness !== 'ALIVE') return [tones[liveness], capitalize(liveness.toLowerCase())];
  if (isReachable === false) return ['bad', 'Unreachable'];
  if (liveness === 'ALIVE') return ['good', 'Alive'];
  return isReachable ? ['good', 'Reachable'] : unknownStatus;
}

function Nodes({ cluster, isOutdated }: ClusterProps & { readonly isOutdated: boolean }): VNode {
  const rows = cluster.nodes.map((node) => ({ ...node, usage: cluster.ring?.nodes.find(({ id }) => id === node.id) }));
  const size = (bytes: number | null | undefined): string => (typeof bytes === 'number' ? formatBytes(bytes) : '–');
  return (
    <Table<(typeof rows)[number]>
      rows={rows}
      columns={{
        Node: ({ name }) => <strong>{name}</strong>,
        Status: (node) => {
          const [tone, text] = isOutdated ? unknownStatus : statusOf(node);
          return <span class={`badge ${tone}`}>{node.state === 'draining' ? `${text}, draining` : text}</span>;
        },
        ...(cluster.regions !== null && { Region: ({ region }) => regionName(region) }),
        Zone: ({ zone }) => zone || '–',
        // These show how the work is divided among nodes.
        ...(rows.length > 1 && {
          'Shards led': ({ id }) => cluster.shards.filter((shard) => shard.leaderNodeId === id).length,
          Chunks: ({ usage }) => usage?.chunksHeld ?? '–',
          'Chunk data': ({ usage }) => size(usage?.chunkBytes),
        }),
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
          leaderNodeId === null ? <span class="badge bad">No leader</span> : nodeName(cluster, leaderNodeId),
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

/** Shows the role, size and replication lag of each region. */
function Regions({ cluster, regions }: RegionsProps): VNode {
  const rows = regions.list.map((region) => {
    const nodes = cluster.nodes.filter((node) => node.region === region.name);
    const readers = cluster.ring?.readers.filter(({ nodeId }) => nodes.some(({ id }) => id === nodeId)) ?? [];
    const alive = nodes.filter(({ liveness }) => liveness === 'ALIVE').length;
    return { ...region, id: region.name, alive, silent: readers.filter(({ isResponding }) => !isResponding).length };
  });
  return (
    <Table
      rows={rows}
      columns={{
        Region: ({ name }) => <strong>{regionName(name)}</strong>,
        Role: ({ name, isHome }) => {
          if (!isHome) return 'Read-only';
          return name === regions.homes[0] ? 'First home' : 'Home';
        },
        Nodes: ({ nodes, alive }) => (cluster.ring === null ? nodes : `${alive} of ${nodes} alive`),
        'Home shards': ({ shards }) => shards,
        'Read replicas': ({ readers, silent }) => (silent === 0 ? readers : `${readers} (${silent} not responding)`),
        'Replication lag': ({ maxLagMs, silent }) => {
          if (maxLagMs === null) return '–';
          // Without writes, even a disconnected replica has no lag.
          const isHealthy = maxLagMs <= maxHealthyLagMs && silent === 0;
          return <span class={`badge ${isHealthy ? 'good' : 'warn'}`}>{lagText(maxLagMs)}</span>;
        },
      }}
    />
  );
}

/** Shows the range, size and load of each shard, and the progress of a running split or merge. */
function ShardLoad({ listing: { shards, resharding } }: { readonly listing: Api.ShardListing }): VNode {
  return (
    <>
      {resharding !== undefined && (
        <label class="resharding">
          {capitalize(`${resharding.isAutomatic ? 'automatic ' : ''}${resharding.description}`)}
          <progress max={100} value={resharding.percent ?? 0} />
          {resharding.percent === undefined ? 'Progress unknown' : `${resharding.percent} %`}
          {resharding.remainingSeconds !== undefined &&
            `, about ${plural(Math.ceil(resharding.remainingSeconds / 60), 'minute')} left`}
          {resharding.waitingFor !== undefined && `, waiting for ${resharding.waitingFor}`}
        </label>
      )}
      <Table
        rows={shards}
        columns={{
          Shard: ({ id }) => <strong>{id}</strong>,
          Range: ({ range }) => <code>{range}</code>,
          Size: ({ usage }) => (usage ? formatBytes(usage.hotBytes + usage.chunkBytes) : '–'),
          'Writes per second': ({ usage }) => usage?.writesPerSecond.toLocaleString(locale()) ?? '–',
          'Hot keys': ({ usage }) =>
            usage?.hotKeys.map(({ key, percent }) => `${key} (${percent} %)`).join(', ') || '–',
        }}
      />
    </>
  );
}

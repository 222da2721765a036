// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { Table } from '../ui/layout.tsx';
import { lagText, maxHealthyLagMs, regionName } from './pending-work.ts';

interface RegionsProps {
  readonly cluster: Api.Cluster;
  readonly regions: Api.Regions;
}

/** Shows the role, size and replication lag of each region. */
export function Regions({ cluster, regions }: RegionsProps): VNode {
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

// SPDX-License-Identifier: Apache-2.0
// Summarizes the regions of a cluster for the status API.
import type { ClusterMap, Regions } from '../../../core/cluster/cluster-map.ts';
import { homeOf, nodesIn, regionNames, regionOf } from '../../../core/cluster/regions.ts';
import type { RingReport } from '../../../ports/ring-report.ts';

interface RegionSummary {
  readonly name: string;
  readonly isHome: boolean;
  readonly nodes: number;
  readonly shards: number;
  readonly readers: number;
  readonly brake: string | null;
  readonly maxLagMs: number | null;
}

export interface RegionSummaries extends Regions {
  readonly list: readonly RegionSummary[];
}

/**
 * Returns the name of a node's region or of a shard's home region. In the cluster map, an undefined region means the
 * first home region.
 */
export function regionName(map: ClusterMap | undefined, region: string | undefined): string {
  return regionOf(map ?? {}, { region });
}

/** Returns null for a cluster without regions. */
export function summarizeRegions(map: ClusterMap, ring: RingReport | undefined): RegionSummaries | null {
  if (map.regions === undefined) return null;
  const { homes, readers } = map.regions;
  const list = regionNames(map).map((name) => {
    const nodes = new Set(nodesIn(map, name).map(({ id }) => id));
    const replicas = map.shards.flatMap((shard) => shard.replicas).filter(({ nodeId }) => nodes.has(nodeId));
    const lags = (ring?.readers ?? []).filter(({ nodeId }) => nodes.has(nodeId)).map(({ lagMs }) => lagMs);
    return {
      name,
      isHome: homes.includes(name),
      nodes: nodes.size,
      shards: map.shards.filter((shard) => homeOf(map, shard) === name).length,
      readers: replicas.filter(({ role }) => role === 'reader').length,
      brake: ring?.regions?.find((region) => region.name === name)?.brake ?? null,
      maxLagMs: lags.length === 0 ? null : Math.max(...lags),
    };
  });
  return { homes, readers, list };
}

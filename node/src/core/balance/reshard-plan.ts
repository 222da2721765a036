// SPDX-License-Identifier: Apache-2.0
// Decides which shards to split or merge automatically. The thresholds are far apart, so that splits and merges never
// alternate. A merged shard has at most a quarter of the size and load that would trigger a split. New shards must also
// be quiet for `mergeAfterMs` before they can merge.
// Read `load-meter.ts` and `load-history.ts` next for the measurements.
import type { ShardId } from '@shortlink/common/ids.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import { acceptsData } from '../cluster/cluster-map.ts';
import type { ClusterMap } from '../cluster/cluster-map.ts';
import { sizeOf } from '../cluster/shard-load.ts';
import type { BalancingSettings } from '../cluster/shard-load.ts';
import type { ShardTrend } from './load-history.ts';

export type ReshardCandidate = { readonly shard: ShardId; readonly reason: string } & (
  | { readonly kind: 'split'; readonly by: 'load' | 'size' }
  | { readonly kind: 'merge'; readonly withShard: ShardId }
);

/** Listing a creator's links reads every shard, so the shard count should stay proportional to the node count. */
const shardsPerNode = 8;
const mergeShare = 1 / 4;

/**
 * Returns the candidate splits and merges, most urgent first. A shard may still turn out to have no suitable split
 * point.
 */
export function reshardCandidates(
  map: ClusterMap,
  trends: ReadonlyMap<ShardId, ShardTrend>,
  settings: BalancingSettings & { readonly hasObjectStore: boolean },
): readonly ReshardCandidate[] {
  const shards = map.shards.flatMap(({ id, isAutoCut, home }) => {
    const trend = trends.get(id);
    if (trend === undefined) return [];
    // After a split, rows that came from chunks stay in the hot tier until they are uploaded again, and they take
    // several times more space in the hot tier than in chunks. Count only chunk bytes, so that this temporary growth
    // does not trigger another split.
    const sizeBytes = settings.hasObjectStore ? trend.size.chunkBytes : trend.size.hotBytes;
    return [{ shard: id, isAutoCut, home, sizeBytes, ...trend }];
  });
  if (shards.length < map.shards.length) return [];
  const overloaded = shards
    .filter(({ overloadedMs }) => overloadedMs !== undefined && overloadedMs >= settings.windowMs)
    .toSorted((a, b) => b.load - a.load)
    .map(
      ({ shard, load }) =>
        ({ kind: 'split', by: 'load', shard, reason: `its load is ${Math.round(load)} writes/s` }) as const,
    );
  const large = shards
    .filter(({ sizeBytes }) => sizeBytes > settings.splitSizeBytes)
    .toSorted((a, b) => b.sizeBytes - a.sizeBytes)
    .map(
      ({ shard, sizeBytes }) =>
        ({ kind: 'split', by: 'size', shard, reason: `its size is ${sizeText(sizeBytes)}` }) as const,
    );
  const merges = shards.flatMap((upper, i): readonly ReshardCandidate[] => {
    const lower = shards[i - 1];
    if (lower === undefined || upper.isAutoCut !== true || lower.home !== upper.home) return [];
    const isSmall = sizeOf(lower.size) + sizeOf(upper.size) < mergeShare * settings.splitSizeBytes;
    if (!isSmall || Math.min(lower.quietMs, upper.quietMs) < settings.mergeAfterMs) return [];
    return [{ kind: 'merge', shard: lower.shard, withShard: upper.shard, reason: 'both are small and quiet' }];
  });
  const maxShards = Math.min(settings.maxShards, shardsPerNode * map.nodes.filter(acceptsData).length);
  return shards.length < maxShards ? [...overloaded, ...large, ...merges] : merges;
}

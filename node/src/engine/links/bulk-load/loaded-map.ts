// SPDX-License-Identifier: Apache-2.0
// Builds the cluster map of a bulk load, and divides its links into shards.
import { defined } from '@shortlink/common/assert.ts';
import { commonPrefixLength, compareBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { mapVersionAt } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap, ClusterPolicy, ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { initialRanges } from '../../../core/cluster/initial-splits.ts';
import type { InitialRange } from '../../../core/cluster/initial-splits.ts';
import type { StagedTotals } from './staged-links.ts';

export interface ShardSettings {
  readonly initial: number;
  readonly streams: number;
  readonly splitSizeBytes: number;
  readonly maxShards: number;
}

/** The size of link rows, divided by the size of the chunks that hold them and their index rows. */
const compression = 3;

/** Returns the map of a new cluster with one shard. It has no nodes, because a rebuild adds them. */
export function loadedMap(
  clusterId: ClusterId,
  policy: Pick<ClusterPolicy, 'shardReplicas' | 'reuseDeadCodes'>,
  domains: readonly string[],
): ClusterMap {
  return {
    version: mapVersionAt(newestLevel),
    level: newestLevel,
    clusterId,
    epoch: 1,
    ringEpoch: 1,
    policy: { ...policy, countsClicks: true, keepsExpiredLinks: true, aliasRecordRebuilds: 1 },
    nodes: [],
    meta: [],
    shards: initialRanges(1).map(withoutReplicas),
    domains: domains.length === 0 ? undefined : domains.toSorted().map((name) => ({ name, aliases: [] })),
  };
}

/**
 * Returns shards of equal size that can grow to twice that size before they are split. If one shard can hold all links,
 * the ranges are those of a new cluster, which divide future codes evenly. As for automatic splits, stream shards count
 * towards `maxShards`, and `initial` may exceed it.
 */
export function loadedShards(
  { bytes, sample }: Pick<StagedTotals, 'bytes' | 'sample'>,
  { initial, streams, splitSizeBytes, maxShards }: ShardSettings,
): readonly ShardInfo[] {
  const needed = Math.ceil(bytes / compression / (splitSizeBytes / 2));
  if (needed <= 1) return initialRanges({ links: initial, streams }).map(withoutReplicas);
  const cuts = cutsOf(sample.toSorted(compareBytes), Math.max(Math.min(needed, maxShards - streams), initial));
  const ranges = initialRanges({ links: cuts.length + 1, streams });
  // The first `streams` ranges hold streams, and the next one starts below all codes.
  const starts = ranges.map(({ start }, i) => cuts[i - streams - 1] ?? start);
  return ranges.map(({ id }, i) => withoutReplicas({ id, start: starts[i] ?? emptyBytes, end: starts[i + 1] }));
}

/** Returns the shortest keys that divide the codes into `count` equal parts, or into single codes. */
function cutsOf(codes: readonly Uint8Array[], count: number): readonly Uint8Array[] {
  const parts = Math.min(count, codes.length);
  return Array.from({ length: parts - 1 }, (_, i) => {
    const at = Math.floor(((i + 1) * codes.length) / parts);
    const code = defined(codes[at], 'code after a cut');
    let length = commonPrefixLength(defined(codes[at - 1], 'code before a cut'), code) + 1;
    while (isContinuation(code[length] ?? 0)) length++;
    return code.subarray(0, length);
  });
}

/** Whether the byte continues a character in UTF-8. */
function isContinuation(byte: number): boolean {
  return (byte & 0xc0) === 0x80;
}

function withoutReplicas(range: InitialRange): ShardInfo {
  return { ...range, founders: [], replicas: [] };
}

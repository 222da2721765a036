// SPDX-License-Identifier: Apache-2.0
// Derives from one node's status whether changes and redirects work. It needs no quorum.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isHotTierFull } from '../../../core/lifecycle/when-to-seal.ts';
import type { NodeStatus } from '../../../ports/admin.ts';
import type { Clock } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';

export interface Availability {
  readonly changes: 'available' | 'partial' | 'unavailable';
  readonly redirects: 'available' | 'stale' | 'partial' | 'unavailable';
  readonly failuresTolerated: number;
  readonly unreachableNodes: number;
  /** The number of shards that reject writes for lack of space. */
  readonly fullShards: number;
  /** Set if a restored cluster has replaced this one, which therefore rejects all changes. */
  readonly superseded?: true | undefined;
}

type Voters = ClusterMap['meta'];

interface Status extends Pick<NodeStatus, 'nodeId' | 'leaders' | 'unreachable' | 'servesStale'> {
  readonly map:
    | { readonly meta: Voters; readonly shards: readonly { readonly id: number; readonly replicas: Voters }[] }
    | undefined;
}

/** Limits the delay if a shard has no local replica and its nodes do not respond. */
const readTimeoutMs = 500;

/** Returns a function that finds the shards whose disks or hot tier are too full to accept links and keys. */
export function fullShardFinder({
  shards,
  clock,
}: {
  readonly shards: Pick<Shards, 'read'>;
  readonly clock: Clock;
}): (status: NodeStatus) => Promise<readonly ShardId[]> {
  // A read that names the current version omits the shard's chunk records.
  const versions = new Map<ShardId, number>();
  const isHotFull = async (shard: ShardId, maxHotBytes: number): Promise<boolean> => {
    try {
      const read = { type: 'lifecycle', knownVersion: versions.get(shard) ?? 0 } as const;
      const [result] = await shards.read(shard, [read], readWithin(clock, readTimeoutMs, 'stale'));
      if (result?.kind !== 'lifecycle') return false;
      versions.set(shard, result.view.lifecycleVersion);
      return isHotTierFull(result.view.generations, maxHotBytes);
    } catch (error) {
      if (error instanceof ServiceError) return false;
      throw error;
    }
  };
  return async ({ map, fullDiskShards = [], maxHotBytes }) => {
    const ids = map?.shards.map(({ id }) => id) ?? [];
    const areFull = await Promise.all(
      ids.map(async (id) => fullDiskShards.includes(id) || (maxHotBytes !== undefined && isHotFull(id, maxHotBytes))),
    );
    return ids.filter((_, i) => areFull[i] === true);
  };
}

export function availabilityOf(
  status: Status,
  full: readonly ShardId[] = [],
  problems: readonly HealthProblem[] = [],
): Availability {
  const { nodeId: self, map, leaders, unreachable = [], servesStale } = status;
  const unreachableNodes = unreachable.length;
  if (map === undefined)
    return { changes: 'unavailable', redirects: 'unavailable', failuresTolerated: 0, unreachableNodes, fullShards: 0 };
  const isReachable = (node: NodeId): boolean => !unreachable.includes(node);
  const spareVoters = (replicas: Voters): number => {
    const voters = replicas.filter(({ role }) => role === 'voter');
    return voters.filter(({ nodeId }) => isReachable(nodeId)).length - (Math.floor(voters.length / 2) + 1);
  };
  // A leader on another node may reach voters that this node cannot. A short election is not reported as an outage.
  const led = new Set(leaders.filter(({ nodeId }) => nodeId !== self && isReachable(nodeId)).map(({ shard }) => shard));
  const working = map.shards.filter(({ id, replicas }) => spareVoters(replicas) >= 0 || led.has(id));
  const verdict = ({ length }: readonly unknown[]): Availability['changes'] =>
    length === map.shards.length ? 'available' : length > 0 ? 'partial' : 'unavailable';
  const reads = verdict(working);
  const spare = Math.min(spareVoters(map.meta), ...map.shards.map(({ replicas }) => spareVoters(replicas)));
  const isSuperseded = problems.some(({ reason }) => reason === 'Superseded');
  return {
    changes: isSuperseded ? 'unavailable' : verdict(working.filter(({ id }) => !full.includes(id))),
    redirects: reads !== 'available' && servesStale === true ? 'stale' : reads,
    failuresTolerated: Math.max(0, spare),
    unreachableNodes,
    fullShards: full.length,
    superseded: isSuperseded || undefined,
  };
}

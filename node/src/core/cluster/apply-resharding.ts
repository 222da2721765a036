// SPDX-License-Identifier: Apache-2.0
// Records splits and merges in the cluster map. Each split or merge is completed or abandoned by exactly one entry in
// the meta group's log, so all nodes agree on the owner of every key (SP-I1).
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { acceptsData, hasTimeIndex } from './cluster-map.ts';
import type { ClusterMap, ReplicaInfo, ShardInfo } from './cluster-map.ts';
import type { CleanupStep, MetaCommand, ReshardingTimes } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';
import { withoutReaders } from './regions.ts';
import { describeResharding, sourceShardsOf, validateResharding, targetRanges } from './resharding-steps.ts';

export function planResharding(
  state: MetaState,
  map: ClusterMap,
  {
    plan,
    isAutomatic,
    keeps,
    dividesChunks,
    why,
  }: Extract<MetaCommand, { readonly type: 'planSuccession' }> & { readonly why: string },
): Outcome {
  const problem = validateResharding(map, plan);
  if (problem !== undefined) return rejected(state, problem);
  const predecessors = sourceShardsOf(map, plan);
  const from = predecessors.map((shard) => shard.id);
  const source = defined(predecessors[0], 'predecessor');
  const { home, replicas: hosts } = source;
  // Adopted chunks contain the source's creator index, so the targets keep its form.
  const index = dividesChunks === true &&
    !hasTimeIndex(source) && { ancestors: [source.id, ...(source.ancestors ?? [])] };
  const voters = withoutReaders(hosts);
  // The target shards start with readers as well as voters. The readers receive the rows through the Raft log, as the
  // voters do, so that their regions can serve the target shards from the start.
  const readers = hosts.filter(
    ({ role, nodeId }) => role === 'reader' && map.nodes.some((node) => node.id === nodeId && acceptsData(node)),
  );
  const id = map.nextShardId ?? Math.max(...map.shards.map((shard) => shard.id)) + 1;
  let { nextReplicaId } = state;
  const into = targetRanges(map, plan, isAutomatic).map((range, i): ShardInfo => {
    // The first replica in the list starts the first election, so rotating the list spreads the leaders across nodes.
    const first = (id + i) % voters.length;
    const replicas = [...voters.slice(first), ...voters.slice(0, first), ...readers].map(
      ({ nodeId, role }): ReplicaInfo => ({ id: nextReplicaId++, nodeId, role }),
    );
    const origin = { predecessors: from, createdAtMs: state.timeMs, ...(home !== undefined && { home }) };
    return { id: id + i, ...range, founders: replicas, replicas, ...origin, ...index };
  });
  const resharding = { id, from, into, isAutomatic, keeps, dividesChunks, startedAtMs: state.timeMs };
  const next = { ...map, succession: resharding, nextShardId: id + into.length };
  const event = { kind: 'successionPlanned', shard: id, reason: `${describeResharding(resharding)}: ${why}` } as const;
  const planned = changed({ ...state, nextReplicaId }, next, event);
  return { ...planned, result: { ok: true, epoch: map.epoch + 1, successionId: id } };
}

export function noteResharding(
  state: MetaState,
  map: ClusterMap,
  { id, stalledMs, catchingUpMs }: ReshardingTimes,
): Outcome {
  if (map.succession?.id !== id) return rejected(state, notRunning);
  return unchanged({ ...state, reshardingTimes: { id, stalledMs, catchingUpMs } }, map);
}

/**
 * Replaces the source shards with the target shards. The source shards must be closed, and all of their rows must have
 * been copied to the target shards.
 */
export function completeResharding(state: MetaState, map: ClusterMap, id: ShardId): Outcome {
  const { succession: resharding } = map;
  if (resharding?.id !== id) return rejected(state, notRunning);
  const replaced = map.shards.filter((shard) => resharding.from.includes(shard.id));
  const shards = [...map.shards.filter((shard) => !replaced.includes(shard)), ...resharding.into].sort((a, b) =>
    compareBytes(a.start, b.start),
  );
  const event = { kind: 'successionCompleted', shard: id, reason: describeResharding(resharding) } as const;
  return changed(state, ended({ ...map, shards }, replaced, state.timeMs), event);
}

export function abandonResharding(
  state: MetaState,
  map: ClusterMap,
  { id, why }: { readonly id: ShardId; readonly why: string },
): Outcome {
  const { succession: resharding } = map;
  if (resharding?.id !== id) return rejected(state, notRunning);
  const unused = resharding.into.map((shard) => ({ ...shard, replicas: [] }));
  const event = {
    kind: 'successionAbandoned',
    shard: id,
    reason: `${describeResharding(resharding)}: ${why}`,
  } as const;
  return changed(state, ended(map, unused, state.timeMs), event);
}

const notRunning = 'the split or merge has already ended';

function ended(map: ClusterMap, shards: readonly ShardInfo[], retiredAtMs: number): ClusterMap {
  const retired = [...(map.retired ?? []), ...shards.map((shard) => ({ ...shard, retiredAtMs }))];
  return { ...map, succession: undefined, retired };
}

export function cleanUpShard(
  state: MetaState,
  map: ClusterMap,
  { shard, step }: { readonly shard: ShardId; readonly step: CleanupStep },
): Outcome {
  const others = map.retired?.filter(({ id }) => id !== shard) ?? [];
  const before = map.retired?.find(({ id }) => id === shard);
  if (before === undefined) return unchanged(state, map);
  const after = {
    dropReplicas: [{ ...before, replicas: [] }],
    unlisted: [{ ...before, unlistedAtMs: before.unlistedAtMs ?? state.timeMs }],
    forget: [],
  }[step];
  return changed(state, { ...map, retired: [...others, ...after] }, undefined);
}

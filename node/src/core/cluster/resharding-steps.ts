// SPDX-License-Identifier: Apache-2.0
// Validates a split or merge against the cluster map, and computes the resulting key ranges.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, equalBytes, textOrUndefined, toHex } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { acceptsData } from './cluster-map.ts';
import type { ClusterMap, ShardInfo, Resharding } from './cluster-map.ts';
import { initialShardsMax } from './initial-splits.ts';
import type { ReshardingPlan } from './meta-commands.ts';
import { isRemote, withoutReaders } from './regions.ts';

export type TargetRange = Pick<ShardInfo, 'start' | 'end' | 'isAutoCut'>;

/** Returns the shards that the plan replaces, in key order. Unknown IDs are omitted. */
export function sourceShardsOf(map: ClusterMap, plan: ReshardingPlan): readonly ShardInfo[] {
  const ids = idsOf(plan);
  return map.shards.filter(({ id }) => ids.includes(id));
}

function idsOf(plan: ReshardingPlan): readonly ShardId[] {
  return plan.kind === 'split' ? [plan.shard] : plan.shards;
}

/** Returns the key ranges of the target shards. The plan must be valid. */
export function targetRanges(map: ClusterMap, plan: ReshardingPlan, isAutomatic: boolean): readonly TargetRange[] {
  const from = sourceShardsOf(map, plan);
  const { start, isAutoCut } = defined(from[0], 'predecessor');
  const { end } = defined(from.at(-1), 'predecessor');
  if (plan.kind === 'merge') return [{ start, end, isAutoCut }];
  return [
    { start, end: plan.at, isAutoCut },
    { start: plan.at, end, isAutoCut: isAutomatic },
  ];
}

/** Returns the reason why a split or merge cannot start under this map, or undefined if it can. */
export function validateResharding(map: ClusterMap, plan: ReshardingPlan): string | undefined {
  if (map.succession !== undefined)
    return `the ${describeResharding(map.succession)} is still running; wait for it or cancel it`;
  const from = sourceShardsOf(map, plan);
  const unknown = idsOf(plan).find((id) => !from.some((shard) => shard.id === id));
  if (unknown !== undefined) return `shard ${unknown} not found`;
  const problem =
    plan.kind === 'split' ? validateSplit(map, defined(from[0], 'shard'), plan.at) : validateMerge(plan.shards, from);
  return problem ?? from.map((shard) => validateSourcePlacement(map, shard)).find((one) => one !== undefined);
}

function validateSplit(map: ClusterMap, { id, start, end }: ShardInfo, at: Uint8Array): string | undefined {
  if (map.shards.length >= initialShardsMax) return `the cluster already has the maximum of ${initialShardsMax} shards`;
  if (at.length > limits.kvKeyMaxBytes) return `the split key must have at most ${limits.kvKeyMaxBytes} bytes`;
  if (compareBytes(start, at) < 0 && (end === undefined || compareBytes(at, end) < 0)) return undefined;
  const upper = end === undefined ? '' : ` and before ${describeKey(end)}`;
  return `key ${describeKey(at)} is not inside the range of shard ${id}; choose a key after ${describeKey(start)}${upper}`;
}

function validateMerge(ids: readonly ShardId[], [left, right]: readonly ShardInfo[]): string | undefined {
  if (ids.length !== 2 || left === undefined || right === undefined) return 'a merge requires two different shards';
  if (left.home !== right.home)
    return `shards ${left.id} and ${right.id} have different home regions; move one of them first`;
  const areAdjacent = left.end !== undefined && equalBytes(left.end, right.start);
  return areAdjacent ? undefined : `shards ${left.id} and ${right.id} are not adjacent`;
}

/**
 * Returns the reason why the shard's replicas are not stable enough for a split or merge, if any. Target shards are
 * placed on the source shard's nodes, so none of its replicas may be moving or about to move.
 */
export function validateSourcePlacement(map: ClusterMap, { id, replicas }: ShardInfo): string | undefined {
  for (const { nodeId, role } of withoutReaders(replicas)) {
    const node = map.nodes.find((one) => one.id === nodeId);
    if (node === undefined || !acceptsData(node))
      return `node ${node?.name ?? nodeId}, which hosts shard ${id}, is ${node?.isOut === true ? 'OUT' : 'being removed'}`;
    if (isRemote(map, id, nodeId)) return `shard ${id} is moving to another region; wait until it has arrived`;
    if (role === 'learner') return `a replica of shard ${id} is moving to node ${node.name}; wait until it is a voter`;
  }
  return undefined;
}

/** Returns, for example, "split of shard 1 into 2 and 3". */
export function describeResharding({ from, into }: Pick<Resharding, 'from' | 'into'>): string {
  const what = from.length === 1 ? 'split of shard' : 'merge of shards';
  return `${what} ${from.join(' and ')} into ${into.map(({ id }) => id).join(' and ')}`;
}

/** Returns the key as a quoted string if it is printable, and in hexadecimal otherwise. */
export function describeKey(key: Uint8Array): string {
  const text = textOrUndefined(key);
  return text === undefined || /\p{Cc}/u.test(text) ? `0x${toHex(key)}` : JSON.stringify(text);
}

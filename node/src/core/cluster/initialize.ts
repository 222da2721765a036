// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { firstLevel } from '@shortlink/common/levels.ts';
import type { ClusterMap, NodeDescription, ReplicaInfo, ShardInfo } from './cluster-map.ts';
import { mapVersionAt } from './cluster-map.ts';
import { initialRanges } from './initial-splits.ts';
import type { FormationRecord } from './meta-commands.ts';
import { recordEvent, rejected } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

/** Returns the meta group's initial replicas, which have the IDs 1…n. */
function initialMetaReplicas(record: FormationRecord): readonly ReplicaInfo[] {
  return new InitialPlacement(record).next().map((node, i) => ({ id: i + 1, nodeId: node.id, role: 'voter' }));
}

/** Returns the map that the initial nodes use until the meta group has written the first cluster map. */
export function bootstrapMap(record: FormationRecord): ClusterMap {
  return {
    version: mapVersionAt(firstLevel),
    clusterId: record.clusterId,
    epoch: 0,
    ringEpoch: 0,
    policy: record.policy,
    nodes: sortedInitialNodes(record).map((node) => ({ ...node, state: 'active', isOut: false })),
    meta: initialMetaReplicas(record),
    shards: [],
  };
}

/** Writes the first cluster map, which spreads the shard replicas over the initial nodes. */
export function initialize(state: MetaState, record: FormationRecord): Outcome {
  const ranges = initialRanges(record.initialShards);
  return initializeWithRanges(state, record, {
    ranges,
    reason: `${record.founders.length} founders, ${ranges.length} shards`,
  });
}

/** A shard whose replicas have not been chosen yet. */
export type ShardRange = Pick<ShardInfo, 'id' | 'start' | 'end' | 'predecessors' | 'ancestors' | 'isAutoCut'>;

/** Like `initialize`, but with explicit shard ranges. */
export function initializeWithRanges(
  state: MetaState,
  record: FormationRecord,
  { ranges, reason }: { readonly ranges: readonly ShardRange[]; readonly reason: string },
): Outcome {
  if (state.map !== undefined) return rejected(state, 'the cluster has already formed');
  const founders = sortedInitialNodes(record);
  let nextReplicaId = founders.length + 1;
  const placement = new InitialPlacement(record);
  const shards = ranges.map(({ id, start, end, predecessors, ancestors, isAutoCut }): ShardInfo => {
    const replicas = placement.next().map((node) => {
      return { id: nextReplicaId++, nodeId: node.id, role: 'voter' as const };
    });
    return {
      id,
      start,
      end,
      founders: replicas,
      replicas,
      ...(predecessors && { predecessors, ancestors, isAutoCut }),
    };
  });
  const map: ClusterMap = { ...bootstrapMap(record), epoch: 1, ringEpoch: 1, shards };
  return {
    state: recordEvent({ ...state, map, nextReplicaId }, { kind: 'formed', reason }),
    result: { ok: true, epoch: map.epoch },
  };
}

/**
 * Chooses the nodes for each group's initial replicas. It prefers different zones, then the nodes with the fewest
 * replicas.
 */
class InitialPlacement {
  readonly #initialNodes: readonly NodeDescription[];
  readonly #copies: number;
  readonly #loads = new Map<NodeId, number>();

  constructor(record: FormationRecord) {
    this.#initialNodes = sortedInitialNodes(record);
    this.#copies = Math.min(record.policy.shardReplicas, this.#initialNodes.length);
  }

  next(): readonly NodeDescription[] {
    const chosen: NodeDescription[] = [];
    const crowd = ({ zone }: NodeDescription): number => chosen.filter((other) => other.zone === zone).length;
    const load = ({ id }: NodeDescription): number => this.#loads.get(id) ?? 0;
    while (chosen.length < this.#copies) {
      const [best] = this.#initialNodes
        .filter((node) => !chosen.includes(node))
        .toSorted((a, b) => crowd(a) - crowd(b) || load(a) - load(b));
      assert(best !== undefined, 'a group needs a founder');
      this.#loads.set(best.id, load(best) + 1);
      chosen.push(best);
    }
    return chosen;
  }
}

function sortedInitialNodes(record: FormationRecord): readonly NodeDescription[] {
  return record.founders.toSorted((a, b) => (a.id < b.id ? -1 : 1));
}

// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../cluster/cluster-map.ts';
import { nodesIn, regionOfNode } from '../cluster/regions.ts';
import type { Ring } from '../placement/ring.ts';
import { heldObjects, placedObjects } from './plan-holdings.ts';
import type { ShardRecords } from './plan-holdings.ts';
import type { Placement } from './types.ts';
import type { LifecycleRecords } from './view.ts';

interface CopyCounts {
  /** The number of objects that should have local copies. */
  readonly total: number;
  /** The number of objects with too few holders. */
  readonly underReplicated: number;
  /** Copies that the ring assigns to nodes and that are still missing. */
  readonly moving: number;
}

/**
 * Counts under-replicated chunks and missing copies, for `ring status` and the metrics. A chunk is under-replicated if
 * it has fewer copies than the placement's redundancy.
 */
export function countCopies(shards: readonly ShardRecords[], ring: Ring, placement: Placement): CopyCounts {
  const objects = shards.flatMap(({ records }) => placedObjects(records, ring, placement.redundancy));
  let underReplicated = 0;
  let moving = 0;
  for (const { held, wanted } of objects) {
    const { holders } = held;
    const eligible = holders.filter((node) => placement.nodes.includes(node));
    if (eligible.length < Math.max(placement.redundancy, 1)) underReplicated++;
    moving += wanted.filter((node) => !holders.includes(node)).length;
  }
  return { total: objects.length, underReplicated, moving };
}

interface NodeCopyCounts extends CopyCounts {
  /** The number and the total size of the copies on one node. */
  readonly chunksHeld: number;
  readonly chunkBytes: number;
}

/** Adds up `countCopies`, and counts a shard again only after its records or the placement have changed. */
export class CopyCounter {
  readonly #self: NodeId;
  #placementKey = '';
  #byRecords = new WeakMap<LifecycleRecords, NodeCopyCounts>();

  constructor(self: NodeId) {
    this.#self = self;
  }

  count(shards: readonly ShardRecords[], ring: Ring, placement: Placement): NodeCopyCounts {
    const key = [ring.epoch, placement.redundancy, ...placement.nodes].join(' ');
    if (key !== this.#placementKey) this.#byRecords = new WeakMap();
    this.#placementKey = key;
    const counts = shards.map(
      (shard) => this.#byRecords.get(shard.records) ?? this.#countShard(shard, ring, placement),
    );
    const sum = (field: keyof NodeCopyCounts): number => counts.reduce((total, one) => total + one[field], 0);
    return {
      total: sum('total'),
      underReplicated: sum('underReplicated'),
      moving: sum('moving'),
      chunksHeld: sum('chunksHeld'),
      chunkBytes: sum('chunkBytes'),
    };
  }

  #countShard(shard: ShardRecords, ring: Ring, placement: Placement): NodeCopyCounts {
    const held = heldObjects(shard.records).filter(({ holders }) => holders.includes(this.#self));
    const chunkBytes = held.reduce((sum, { object }) => sum + object.sizeBytes, 0);
    const counts = { ...countCopies([shard], ring, placement), chunksHeld: held.length, chunkBytes };
    this.#byRecords.set(shard.records, counts);
    return counts;
  }
}

interface Viewpoint {
  readonly map: ClusterMap;
  readonly self: NodeId;
  readonly unreachable: readonly NodeId[] | undefined;
}

/**
 * Adjusts a region's placement for `countCopies`. Copies on unreachable nodes do not count. `chunks.redundancy` is
 * capped at the region's number of nodes, counting nodes that are OUT.
 */
export function reportedPlacement(placement: Placement, { map, self, unreachable = [] }: Viewpoint): Placement {
  const region = regionOfNode(map, self);
  const size = nodesIn(map, region).filter(({ state }) => state === 'active').length;
  return {
    ...placement,
    nodes: placement.nodes.filter((node) => !unreachable.includes(node)),
    redundancy: Math.min(placement.redundancy, size),
  };
}

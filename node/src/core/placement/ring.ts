// SPDX-License-Identifier: Apache-2.0
// Builds the consistent-hash ring, on which each node gets chunks in proportion to its weight (`node.weight`).
import { assert } from '@shortlink/common/assert.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Located } from './failure-domains.ts';
import { hashText, mix32 } from './hash.ts';

/** A node that stores chunks. */
export interface RingMember extends Located {
  /**
   * The node's capacity as a percentage of a normal node's capacity, from 1 to 1000. Chunks are assigned in proportion
   * to this weight.
   */
  readonly weight: number;
  /** Each region has a ring of its own. */
  readonly region?: string | undefined;
}

/**
 * A consistent-hash ring. Each node has virtual nodes in proportion to its weight, at pseudo-random points on a circle
 * of size 2³². The ring depends only on its members.
 */
export interface Ring {
  /** Incremented by the meta group whenever members, zones, machines or weights change. */
  readonly epoch: number;
  /** Sorted by id. */
  readonly members: readonly RingMember[];
  /** Points of the virtual nodes, ascending. */
  readonly points: Uint32Array;
  /** For each point, the index of its node in `members`. */
  readonly owners: Uint16Array;
}

/**
 * The number of virtual nodes for a node of weight 100. In measurements with eight probes per lookup, each node's share
 * was within about 1.5% of the ideal.
 */
const virtualNodesPerHundred = 256;
/**
 * The maximum number of ring members. This limit allows each point and its owner's index to be packed into one number
 * for sorting, with the index in the low bits.
 */
const maxMembers = 4096;

/**
 * Builds the ring.
 * @throws InvariantError when two members have the same id, or a weight is out of range.
 */
export function buildRing(epoch: number, members: readonly RingMember[]): Ring {
  assert(members.length <= maxMembers, `a ring has at most ${maxMembers} nodes, not ${members.length}`);
  const sorted = members.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const counts = sorted.map(virtualNodesOf);
  const packed = new Float64Array(counts.reduce((sum, count) => sum + count, 0));
  let next = 0;
  sorted.forEach(({ id }, owner) => {
    assert(sorted[owner - 1]?.id !== id, `node ${id} is in the ring twice`);
    const hash = hashText(id);
    for (let i = 0; i < (counts[owner] ?? 0); i++) {
      const point = mix32(mix32(hash.a + Math.imul(i, 0x9e37_79b1)) ^ hash.b);
      packed[next++] = point * maxMembers + owner;
    }
  });
  packed.sort();
  const points = new Uint32Array(packed.length);
  const owners = new Uint16Array(packed.length);
  packed.forEach((value, i) => {
    const point = Math.floor(value / maxMembers);
    points[i] = point;
    owners[i] = value - point * maxMembers;
  });
  return { epoch, members: sorted, points, owners };
}

function virtualNodesOf({ id, weight }: RingMember): number {
  assert(
    Number.isInteger(weight) && weight >= 1 && weight <= limits.nodeMaxWeight,
    `node ${id} has the weight ${weight}, which is not an integer from 1 to ${limits.nodeMaxWeight}`,
  );
  return Math.max(1, Math.round((weight * virtualNodesPerHundred) / 100));
}

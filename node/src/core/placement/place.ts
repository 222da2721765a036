// SPDX-License-Identifier: Apache-2.0
// Chunk copies are placed by multi-probe consistent hashing. A chunk hashes to eight points on the ring. Each node is
// ranked by the shortest distance from one of those points forward to one of its virtual nodes. The best node of every
// zone is chosen before the second best of any zone, which spreads copies across zones. Adding a node moves at most one
// copy of each chunk, and only to the new node (P-I2).
// Read `ring.ts` next.
import { defined } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { overlap } from './failure-domains.ts';
import { hashText, mix32 } from './hash.ts';
import type { Ring } from './ring.ts';

/**
 * The number of ring points per chunk. For the same memory, adding probes improves the balance more than adding virtual
 * nodes (multi-probe consistent hashing).
 */
const probes = 8;

/** Returns up to `copies` distinct nodes for a chunk, in order of preference. */
export function place(ring: Ring, chunkId: string, copies: number): readonly NodeId[] {
  const { members } = ring;
  const walk = new Walk(ring, chunkId);
  const visited: number[] = [];
  const chosen: NodeId[] = [];
  const crowding = members.map(() => 0);
  while (chosen.length < Math.min(copies, members.length)) {
    const least = Math.min(...crowding);
    let index = (visited[0] ??= walk.next());
    for (let step = 1; crowding[index] !== least; step++) index = visited[step] ??= walk.next();
    const holder = defined(members[index], 'a member of the ring');
    chosen.push(holder.id);
    for (const [i, member] of members.entries()) crowding[i] = (crowding[i] ?? 0) + overlap(member, holder);
    crowding[index] = Number.POSITIVE_INFINITY;
  }
  return chosen;
}

/** Walks the ring from all points of a chunk at once, and always visits the nearest virtual node next. */
class Walk {
  readonly #ring: Ring;
  readonly #starts = new Float64Array(probes);
  readonly #at = new Int32Array(probes);
  readonly #distances = new Float64Array(probes);

  constructor(ring: Ring, chunkId: string) {
    this.#ring = ring;
    const { a, b } = hashText(chunkId);
    for (let probe = 0; probe < probes; probe++) {
      // The step is odd, so all points of a chunk differ.
      const start = mix32(a + Math.imul(probe, b | 1));
      const at = firstFrom(ring.points, start);
      this.#starts[probe] = start;
      this.#at[probe] = at;
      this.#distances[probe] = ((ring.points[at] ?? 0) - start) >>> 0;
    }
  }

  /** Returns the index of the member that owns the next virtual node. Call it only while some member has not been visited. */
  next(): number {
    let nearest = 0;
    for (let probe = 1; probe < probes; probe++) {
      if ((this.#distances[probe] ?? 0) < (this.#distances[nearest] ?? 0)) nearest = probe;
    }
    const { points, owners } = this.#ring;
    const at = this.#at[nearest] ?? 0;
    const following = at + 1 === points.length ? 0 : at + 1;
    const distance = ((points[following] ?? 0) - (this.#starts[nearest] ?? 0)) >>> 0;
    // After a full circle, this probe has visited every virtual node.
    const hasWrapped = distance < (this.#distances[nearest] ?? 0) || points.length === 1;
    this.#at[nearest] = following;
    this.#distances[nearest] = hasWrapped ? Number.POSITIVE_INFINITY : distance;
    return owners[at] ?? 0;
  }
}

/** Returns the index of the first point at or after `start`, wrapping around at the end. */
function firstFrom(points: Uint32Array, start: number): number {
  let low = 0;
  let high = points.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((points[middle] ?? 0) < start) low = middle + 1;
    else high = middle;
  }
  return low === points.length ? 0 : low;
}

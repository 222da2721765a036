// SPDX-License-Identifier: Apache-2.0

/** A revision, and the approximate time at which the shard reached it. */
export interface TimelineKnot {
  readonly revision: number;
  readonly timeMs: number;
}

/** The knots as two columns, in ascending revision order. */
export interface TimelineData {
  readonly revisions: Float64Array;
  readonly times: Float64Array;
}

/**
 * Estimates a link's creation or change time from its revision, so that a chunk only has to store the offset from the
 * estimate. A shard's revisions and times increase together, so a few points (knots) approximate the curve well. A poor
 * estimate costs space but does not affect correctness.
 */
export class Timeline {
  readonly #revisions: Float64Array;
  readonly #times: Float64Array;

  /** Creates a timeline from knots in ascending revision order, or uses columns without copying them. */
  constructor(knots: readonly TimelineKnot[] | TimelineData) {
    this.#revisions = 'times' in knots ? knots.revisions : Float64Array.from(knots, (knot) => knot.revision);
    this.#times = 'times' in knots ? knots.times : Float64Array.from(knots, (knot) => knot.timeMs);
  }

  get count(): number {
    return this.#revisions.length;
  }

  get memoryBytes(): number {
    return this.#revisions.byteLength + this.#times.byteLength;
  }

  knots(): TimelineKnot[] {
    return Array.from(this.#revisions, (revision, i) => ({ revision, timeMs: this.#times[i] ?? 0 }));
  }

  /**
   * Returns the estimated time of a revision by interpolating linearly between the knots. Before the first knot or
   * after the last, the result is the time of the nearest knot. If there are no knots, the result is 0. The format
   * requires IEEE 754 doubles and exactly this order of operations.
   */
  timeOf(revision: number): number {
    const revisions = this.#revisions;
    const times = this.#times;
    let low = 0;
    let high = revisions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((revisions[middle] ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    if (low === 0) return times[0] ?? 0;
    const time0 = times[low - 1] ?? 0;
    if (low === revisions.length) return time0;
    const revision0 = revisions[low - 1] ?? 0;
    const slope = ((times[low] ?? 0) - time0) / ((revisions[low] ?? 0) - revision0);
    return time0 + Math.floor((revision - revision0) * slope);
  }
}

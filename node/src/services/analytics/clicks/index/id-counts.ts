// SPDX-License-Identifier: Apache-2.0
// Finds the most clicked destinations or rules, by their 32-bit IDs, in a fixed amount of memory. A campaign can have a
// different one for each link. If the hash table is full, it forgets the upper half of the IDs, and the report adds all
// clicks again in another pass to count those.
import { TopList } from '../read/top-list.ts';
import { wordValues } from './part-format.ts';

export interface CountedId {
  /** Unsigned. */
  readonly id: number;
  readonly clicks: number;
  /** One of the series that have these clicks. */
  readonly seriesId: number;
}

const slotBytes = 16;
const firstSlots = 4;
const maxLoad = 0.75;

export class IdCounts {
  readonly #maxBytes: number;
  readonly #top: TopList<CountedId>;
  /** The IDs that this pass counts. */
  #first = 0;
  #end = wordValues;
  #size = 0;
  /** Each slot has the clicks, which are 0 if it is empty, and then the ID and the series as two words. */
  #clicks = new Float64Array(2 * firstSlots);
  #words = new Uint32Array(this.#clicks.buffer);

  constructor(topMax: number, maxBytes: number) {
    this.#maxBytes = maxBytes;
    this.#top = new TopList(topMax, (a, b) => b.clicks - a.clicks || a.id - b.id);
  }

  /** `clicks` must be positive. */
  add(signedId: number, clicks: number, seriesId: number): void {
    const id = signedId >>> 0;
    if (id < this.#first || id >= this.#end) return;
    const mask = this.#clicks.length / 2 - 1;
    // The IDs are hashes already.
    let slot = id & mask;
    while (this.#clicks[2 * slot] !== 0 && this.#words[4 * slot + 2] !== id) slot = (slot + 1) & mask;
    const before = this.#clicks[2 * slot] ?? 0;
    this.#clicks[2 * slot] = before + clicks;
    if (before > 0) return;
    this.#words[4 * slot + 2] = id;
    this.#words[4 * slot + 3] = seriesId;
    if (++this.#size > maxLoad * (mask + 1)) this.#makeRoom(mask + 1);
  }

  /** Returns true if all IDs have been counted. Otherwise, the caller must add the same clicks again. */
  endPass(): boolean {
    this.#drain(firstSlots, (id, clicks, seriesId) => this.#top.add({ id, clicks, seriesId }));
    this.#first = this.#end;
    this.#end = wordValues;
    return this.#first === wordValues;
  }

  top(): readonly CountedId[] {
    return this.#top.sorted();
  }

  #makeRoom(slots: number): void {
    const canGrow = 2 * slots * slotBytes <= this.#maxBytes;
    if (!canGrow) this.#end -= Math.floor((this.#end - this.#first) / 2);
    this.#drain(canGrow ? 2 * slots : slots, (id, clicks, seriesId) => this.add(id, clicks, seriesId));
  }

  /** Starts an empty table, and visits the entries of the previous one. */
  #drain(slots: number, visit: (id: number, clicks: number, seriesId: number) => void): void {
    const counts = this.#clicks;
    const words = this.#words;
    this.#clicks = new Float64Array(2 * slots);
    this.#words = new Uint32Array(this.#clicks.buffer);
    this.#size = 0;
    for (let slot = 0; 2 * slot < counts.length; slot++) {
      const clicks = counts[2 * slot] ?? 0;
      if (clicks > 0) visit(words[4 * slot + 2] ?? 0, clicks, words[4 * slot + 3] ?? 0);
    }
  }
}

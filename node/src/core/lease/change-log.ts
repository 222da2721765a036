// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { LogIndex } from '../raft/model/types.ts';

/** A log entry that modifies existing links. */
export interface Change {
  readonly index: LogIndex;
  /** The `LinkVersions` buckets of the link codes that the entry changes. */
  readonly buckets: ReadonlySet<number>;
}

/** A gateway that has missed more changed links than this may have to discard its cache. */
const rememberedBuckets = 2048;

/**
 * Tracks a replica's unsettled changes. A change is settled once it is applied locally and known to be released
 * (visible to clients). Recently settled changes are remembered for gateways.
 */
export class ChangeLog {
  /** Ascending by index. */
  #changes: Change[] = [];

  /** Ascending by index. It is complete for the indexes after `#forgottenUpTo`. */
  #settled: { readonly index: LogIndex; readonly bucket: number }[] = [];
  #forgottenUpTo: LogIndex = 0;

  /** The index of the last unsettled change, or 0. */
  get lastIndex(): LogIndex {
    return this.#changes.at(-1)?.index ?? 0;
  }

  get isEmpty(): boolean {
    return this.#changes.length === 0;
  }

  add(change: Change): void {
    this.#changes.push(change);
  }

  /**
   * Removes and returns the changes at or after `index`. Call this method when a new leader overwrites the tail of the
   * log.
   */
  truncateFrom(index: LogIndex): readonly Change[] {
    let keep = this.#changes.length;
    while (keep > 0 && (this.#changes[keep - 1]?.index ?? 0) >= index) keep--;
    return this.#changes.splice(keep);
  }

  /** Settles and returns the changes up to an index. */
  takeUpTo(index: LogIndex): readonly Change[] {
    let count = 0;
    while (count < this.#changes.length && (this.#changes[count]?.index ?? 0) <= index) count++;
    if (count === 0) return [];
    const taken = this.#changes.splice(0, count);
    for (const change of taken)
      for (const bucket of change.buckets) this.#settled.push({ index: change.index, bucket });
    if (this.#settled.length > 2 * rememberedBuckets)
      this.forgetUpTo(defined(this.#settled.at(-rememberedBuckets - 1), 'a settled change').index);
    return taken;
  }

  /** Records that the settled changes up to an index are unknown. */
  forgetUpTo(index: LogIndex): void {
    this.#forgottenUpTo = Math.max(this.#forgottenUpTo, index);
    this.#settled = this.#settled.filter((change) => change.index > index);
  }

  /** Returns the buckets of the settled changes after an index, or undefined if some of them are unknown. */
  settledBucketsAfter(index: LogIndex): readonly number[] | undefined {
    if (index < this.#forgottenUpTo) return undefined;
    const start = this.#settled.findLastIndex((change) => change.index <= index) + 1;
    return this.#settled.slice(start).map(({ bucket }) => bucket);
  }

  unsettledBuckets(): readonly number[] {
    return [...new Set(this.#changes.flatMap(({ buckets }) => Array.from(buckets)))];
  }

  /** Returns the index of the first change after an index; undefined when there is none. */
  firstAfter(index: LogIndex): LogIndex | undefined {
    return this.#changes.find((change) => change.index > index)?.index;
  }

  /** Returns whether the log entry at `index` changes a link in the `LinkVersions` bucket `place`. */
  affectsLink(index: LogIndex, place: number): boolean {
    return this.#changes.some((change) => change.index === index && change.buckets.has(place));
  }
}

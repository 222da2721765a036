// SPDX-License-Identifier: Apache-2.0
// Holds the uncommitted additions for one shard: the additions that are waiting for a flush, and the batches that are
// not confirmed yet.
import type { ServiceError } from '@shortlink/common/errors.ts';
import type { BatchId } from '../../../core/statemachine/commands/series/add-counts.ts';

export interface Addition {
  readonly series: string;
  /** The number of events that this addition stands for in metrics. Defaults to 1. */
  readonly count?: number | undefined;
  /**
   * The addition repeats, in a summary series, additions that were just accepted. A full buffer accepts it too, so that
   * the series agree. This exceeds the limit only once, because the next ordinary additions are rejected.
   */
  readonly isSummary?: boolean | undefined;
}

/** Uncommitted additions to one series, which are committed atomically. */
export interface PendingItem<Added = never> {
  readonly series: string;
  /** The batches that contained this item: none until it is sent, and more than one after a split or merge. */
  sentAs: readonly BatchId[];
  readonly count: number;
  /** An estimate of the heap usage. */
  readonly bytes: number;
  readonly rows: number;
  accepts(addition: Added): boolean;
  add(addition: Added): void;
}

export interface QueueFormat<Item> {
  readonly batchMax: { readonly rows: number; readonly bytes: number };
  /** Sorts the items of a flush. It must treat the items of one series as equal. */
  readonly order?: (a: Item, b: Item) => number;
}

export interface Batch<Item> {
  /** Assigned when the batch is first sent to this shard. */
  sequence?: number;
  /** The error of the last attempt. */
  failure?: ServiceError;
  /** See `AddCounts.earlier`. */
  readonly earlier: readonly BatchId[];
  /** On the monotonic clock. */
  readonly createdMs: number;
  readonly items: readonly Item[];
}

export class ShardQueue<Item extends PendingItem> {
  /**
   * The unconfirmed batches. Only the first is in flight. The queue has more than one batch only after a split or merge
   * has moved batches here from another shard's queue.
   */
  readonly batches: Batch<Item>[] = [];
  isSending = false;
  readonly waiting: Item[] = [];
  /** The newest waiting item of each series. */
  readonly #newest = new Map<string, Item>();
  /**
   * The number of waiting items that the current flush covers. Items queued after the flush started keep accumulating
   * until the next flush.
   */
  #due = 0;
  readonly #format: QueueFormat<Item>;

  constructor(format: QueueFormat<Item>) {
    this.#format = format;
  }

  get items(): readonly Item[] {
    return [...this.batches.flatMap(({ items }) => items), ...this.waiting];
  }

  /** Returns the only item to which further additions to a series may go. */
  newestItem(series: string): Item | undefined {
    return this.#newest.get(series);
  }

  push(item: Item): void {
    this.waiting.push(item);
    this.#newest.set(item.series, item);
  }

  startFlush(): void {
    // Do not reorder a flush that is still being sent, or its last items could wait indefinitely.
    if (this.#format.order !== undefined)
      for (const item of this.waiting.splice(this.#due).sort(this.#format.order)) this.waiting.push(item);
    this.#due = this.waiting.length;
  }

  /** Removes as many items of the current flush as fit into one command. */
  takeDue(): Item[] {
    const { batchMax } = this.#format;
    let [count, rows, bytes] = [0, 0, 0];
    for (const item of this.waiting) {
      rows += item.rows;
      if (count === this.#due || rows > batchMax.rows || bytes >= batchMax.bytes) break;
      if (this.#newest.get(item.series) === item) this.#newest.delete(item.series);
      bytes += item.bytes;
      count++;
    }
    this.#due -= count;
    return this.waiting.splice(0, count);
  }
}

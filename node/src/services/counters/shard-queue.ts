// SPDX-License-Identifier: Apache-2.0
// Holds the uncommitted additions for one shard: a queue, and at most one batch whose outcome is not known yet.
import { commandMaxRows } from '../../core/statemachine/commands/series/series-rows.ts';
import type { PendingSeries } from './pending-series.ts';

export interface Batch {
  readonly sequence: number;
  /** On the monotonic clock. */
  readonly createdMs: number;
  readonly items: PendingSeries[];
}

const batchMaxBytes = 1024 * 1024;

export class ShardQueue {
  /** Never changed once it has been sent. */
  batch: Batch | undefined;
  isSending = false;
  readonly waiting: PendingSeries[] = [];
  /** The newest waiting item of each series. */
  readonly #newest = new Map<string, PendingSeries>();
  /** The number of waiting items that the current flush covers. Later ones keep accumulating until the next flush. */
  #due = 0;

  get items(): readonly PendingSeries[] {
    return [...(this.batch?.items ?? []), ...this.waiting];
  }

  /** Returns the item that accepts further additions to a series. */
  openItem(series: string): PendingSeries | undefined {
    const item = this.#newest.get(series);
    return item?.isFull === false ? item : undefined;
  }

  push(item: PendingSeries): void {
    this.waiting.push(item);
    this.#newest.set(item.series, item);
  }

  startFlush(): void {
    this.#due = this.waiting.length;
  }

  /** Removes as many items of the current flush as fit into one command. */
  takeDue(): PendingSeries[] {
    let [count, rows, bytes] = [0, 0, 0];
    for (const item of this.waiting) {
      rows += item.rows;
      if (count === this.#due || rows > commandMaxRows || bytes >= batchMaxBytes) break;
      if (this.#newest.get(item.series) === item) this.#newest.delete(item.series);
      bytes += item.bytes;
      count++;
    }
    this.#due -= count;
    return this.waiting.splice(0, count);
  }
}

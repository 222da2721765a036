// SPDX-License-Identifier: Apache-2.0
// Keeps the click index within its limits, which change with the free space on the disk. A full index drops its oldest
// days. If that is not enough, it is deleted. Either way, the node reports a problem until there is room for a larger one.
import type { Clock } from '@shortlink/common/clock.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import type { ClickStorage } from '../../../../ports/click-store.ts';
import type { Catalog } from './catalog.ts';

export interface IndexLimits {
  /** Applies in addition to the budget of the disk. */
  readonly fileBytes: number;
  /** Limits a report's counters of terms, and separately those of destinations and rules. */
  readonly memoryBytes: number;
}

export class IndexLimitError extends Error {
  override readonly name = 'IndexLimitError';
}

interface LimitTools {
  readonly clock: Clock;
  readonly storage: ClickStorage;
  readonly limits: IndexLimits;
}

/** A limit must have grown by this factor before a new build is worth its cost. */
const regrowth = 1.25;
/** Free space can fluctuate, and large reports fail during a build. */
const rebuildIntervalMs = hourMs;
/** Purges and the retention may have made room by then. */
const retryMs = 6 * hourMs;
/** After giving way, a new index stays within the smaller budget, so it only waits for the other data to be written. */
const giveWayMs = 60_000;
/** A cell has 22 bits for its referrer. */
const referrersMax = 4_000_000;

export class SizeLimit {
  readonly #tools: LimitTools;
  #deleted: { readonly cause: string; readonly maxBytes: number; readonly untilMs: number } | undefined;
  #rebuildAtMs = -Infinity;

  constructor(tools: LimitTools) {
    this.#tools = tools;
  }

  /** Returns why the index was deleted, for as long as another build would fail too. */
  get whyDeleted(): string | undefined {
    const deleted = this.#deleted;
    if (deleted === undefined || this.#tools.clock.monotonicMs() >= deleted.untilMs) return undefined;
    return this.#maxBytes() > regrowth * deleted.maxBytes ? undefined : deleted.cause;
  }

  whyTrimmed({ store: { exceededBytes, firstDay } }: Catalog): string | undefined {
    if (exceededBytes === undefined) return undefined;
    const date = new Date(firstDay * dayMs).toISOString().slice(0, 10);
    return `the click index has reached ${this.#nameOf(exceededBytes)}, and lacks the days before ${date}`;
  }

  /** Returns whether `enforce` has work to do. */
  isExceeded(bytes: number): boolean {
    return bytes > this.#maxBytes() || this.#tools.storage.budget().mustGiveWay;
  }

  /** Returns whether a new index would have more days. */
  hasRoomForMore({ store: { exceededBytes = Infinity } }: Catalog): boolean {
    return this.#maxBytes() > regrowth * exceededBytes && this.#tools.clock.monotonicMs() >= this.#rebuildAtMs;
  }

  onRebuild(): void {
    this.#rebuildAtMs = this.#tools.clock.monotonicMs() + rebuildIntervalMs;
  }

  /** Drops the oldest days until the file fits. @throws IndexLimitError if the index must be deleted */
  enforce(catalog: Catalog): void {
    const { clock, storage, limits } = this.#tools;
    const { store } = catalog;
    const budget = storage.budget();
    const maxBytes = Math.min(limits.fileBytes, budget.maxBytes);
    if (catalog.termBytes > limits.memoryBytes)
      throw this.#exceeded(
        'the distinct referrers of the click index exceed their share of node.memoryBytes',
        Infinity,
      );
    if (catalog.referrers.count > referrersMax)
      throw this.#exceeded(`the click index has more than ${referrersMax} distinct referrers`, Infinity);
    if (budget.mustGiveWay)
      throw this.#exceeded('the click index was deleted to leave the disk to other data', maxBytes, giveWayMs);
    const today = Math.floor(clock.nowMs() / dayMs);
    while (store.bytes > maxBytes) {
      const oldest = store.oldestDay() ?? today;
      if (oldest >= today)
        throw this.#exceeded(`the visited links and one day of clicks exceed ${this.#nameOf(maxBytes)}`, maxBytes);
      store.dropBefore(oldest + 1, maxBytes);
    }
    if (budget.isLogFull) catalog.commit();
  }

  #exceeded(cause: string, maxBytes: number, pauseMs = retryMs): IndexLimitError {
    this.#deleted = { cause, maxBytes, untilMs: this.#tools.clock.monotonicMs() + pauseMs };
    return new IndexLimitError(cause);
  }

  #maxBytes(): number {
    return Math.min(this.#tools.limits.fileBytes, this.#tools.storage.budget().maxBytes);
  }

  #nameOf(maxBytes: number): string {
    const size = `${Math.ceil(maxBytes / 2 ** 20)}MiB`;
    return maxBytes === this.#tools.limits.fileBytes
      ? `clicks.indexBytes (${size})`
      : `its share of the disk (${size})`;
  }
}

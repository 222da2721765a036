// SPDX-License-Identifier: Apache-2.0
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import type { Timers } from '../../../ports/clock.ts';
import { sizeOfChange } from './changes.ts';
import type { Change } from './changes.ts';

/** Reads rows. The result is undefined for rows that require a cold read. */
type ReadPoints = (points: readonly PointRow[]) => Promise<readonly (Change | undefined)[]>;

interface WaitingRead {
  readonly point: PointRow;
  readonly outcome: PromiseWithResolvers<Change | undefined>;
}

const batchSizeMax = 64;
const initialBatchSize = 8;
/** The target size of one batched read. */
const targetBytes = 256 * 1024;
/** The factor by which the batch shrinks after a failure, which may have been caused by an oversized row. */
const shrinkBy = 8;

/** Coalesces row reads across watches. Requests that arrive during a read are batched into the next one. */
export class SharedReads {
  readonly #readPoints: ReadPoints;
  readonly #timers: Timers;
  /** In arrival order. */
  readonly #waiting = new Map<string, WaitingRead>();
  #refresh: PromiseWithResolvers<void> | undefined;
  #isReading = false;
  #room = initialBatchSize;

  constructor(readPoints: ReadPoints, timers: Timers) {
    this.#readPoints = readPoints;
    this.#timers = timers;
  }

  /** The current batch size limit. */
  get batchSize(): number {
    return this.#room;
  }

  /**
   * Resolves with the state of each row as of this call or later. The result is undefined for rows that require a cold
   * read.
   */
  async read(points: readonly PointRow[]): Promise<readonly (Change | undefined)[]> {
    this.#begin();
    return Promise.all(
      points.map(async (point) => {
        const id = pointId(point);
        const read = this.#waiting.get(id) ?? { point, outcome: Promise.withResolvers<Change | undefined>() };
        this.#waiting.set(id, read);
        return read.outcome.promise;
      }),
    );
  }

  /** Resolves once a read that started after this call has completed. */
  async refresh(): Promise<void> {
    this.#begin();
    this.#refresh ??= Promise.withResolvers();
    return this.#refresh.promise;
  }

  #begin(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    // Defer the read so that it can be shared: all watchers of a changed row request that row in the same event loop
    // iteration.
    this.#timers.after(0, () => void this.#run());
  }

  async #run(): Promise<void> {
    while (this.#waiting.size > 0 || this.#refresh !== undefined) {
      const taken = [...this.#waiting].slice(0, this.#room);
      for (const [id] of taken) this.#waiting.delete(id);
      const refresh = this.#refresh;
      this.#refresh = undefined;
      try {
        const changes = await this.#readPoints(taken.map(([, { point }]) => point));
        for (const [i, [, { outcome }]] of taken.entries()) outcome.resolve(changes[i]);
        refresh?.resolve();
        this.#fit(changes);
      } catch (error) {
        for (const [, { outcome }] of taken) outcome.reject(error);
        refresh?.reject(error);
        this.#room = Math.max(1, Math.floor(this.#room / shrinkBy));
      }
    }
    this.#isReading = false;
  }

  #fit(changes: readonly (Change | undefined)[]): void {
    const bytes = changes.reduce((sum, change) => sum + (change === undefined ? 0 : sizeOfChange(change)), 0);
    const fitting = bytes > targetBytes ? Math.floor((changes.length * targetBytes) / bytes) : this.#room * 2;
    this.#room = Math.max(1, Math.min(batchSizeMax, fitting));
  }
}

// SPDX-License-Identifier: Apache-2.0
import type { ClusterId } from '@shortlink/common/ids.ts';
import { clockProbeName } from '../../../core/backup/backup-names.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import type { Clock } from '../../../ports/clock.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';

const timeoutMs = 20_000;
const probeEveryMs = 60 * 60_000;

/**
 * Estimates the object store's current time, so that the age of an object never depends on this node's wall clock. The
 * estimate is the timestamp of a temporary object, plus the monotonic time that has elapsed since. It is never ahead of
 * the store's clock.
 */
export class StoreClock {
  readonly #objects: ObjectStore;
  readonly #clock: Clock;
  readonly #mayWrite: (cluster: ClusterId) => Promise<boolean>;
  /** The store's time minus the monotonic clock. */
  #offsetMs = -Infinity;
  #probedAtMs = -Infinity;
  /** This node's wall clock minus the monotonic clock, when the estimate was last used. */
  #wallOffsetMs = -Infinity;

  constructor(objects: ObjectStore, clock: Clock, mayWrite: (cluster: ClusterId) => Promise<boolean>) {
    this.#objects = objects;
    this.#clock = clock;
    this.#mayWrite = mayWrite;
  }

  /** The current estimate, without making a request. It is -Infinity until the first measurement. */
  get estimateMs(): number {
    this.#forgetIfSetBack();
    return this.#clock.monotonicMs() + this.#offsetMs;
  }

  /**
   * Returns the estimated store time, measuring it again if the last measurement is old. If the store is too full to
   * accept the temporary object, the timestamps in `listed` serve as a lower bound.
   */
  async nowMs(cluster: ClusterId, listed: readonly { readonly modifiedMs: number }[] = []): Promise<number> {
    this.#forgetIfSetBack();
    // An object that was written under a wrong clock keeps its date, which the store has not reached.
    for (const { modifiedMs } of listed) if (!isFuture(modifiedMs, this.#clock.nowMs())) this.#hasReached(modifiedMs);
    try {
      if (this.#clock.monotonicMs() - this.#probedAtMs >= probeEveryMs) await this.#probe(cluster);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
    return this.estimateMs;
  }

  async #probe(cluster: ClusterId): Promise<void> {
    if (!(await this.#mayWrite(cluster))) return;
    const name = clockProbeName(cluster);
    // Use a unique body, so that the retry logic does not mistake an old probe object for this one.
    const body = new Uint8Array(Float64Array.of(this.#clock.monotonicMs()).buffer);
    const outcome = await this.#objects.put(name, body, { timeoutMs });
    const head = await this.#objects.head(name, { timeoutMs });
    if (head !== undefined && outcome === 'created') {
      this.#probedAtMs = this.#clock.monotonicMs();
      this.#offsetMs = head.modifiedMs - this.#probedAtMs;
    }
    await this.#objects.delete(name, { timeoutMs });
  }

  /** A directory has this node's clock, so the estimate is wrong once that clock is set back. */
  #forgetIfSetBack(): void {
    const wallOffsetMs = this.#clock.nowMs() - this.#clock.monotonicMs();
    if (isFuture(this.#wallOffsetMs, wallOffsetMs)) {
      this.#offsetMs = -Infinity;
      this.#probedAtMs = -Infinity;
    }
    this.#wallOffsetMs = wallOffsetMs;
  }

  #hasReached(storeMs: number): void {
    this.#offsetMs = Math.max(this.#offsetMs, storeMs - this.#clock.monotonicMs());
  }
}

// SPDX-License-Identifier: Apache-2.0
import { hourMs } from '@shortlink/common/durations.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { restorableSinceMs } from './restorable-range.ts';

/**
 * Finding the start of the retention window requires listing every checkpoint. Once the start time is known, it simply
 * advances with the clock, so it is rarely refreshed.
 */
const refreshMs = { known: hourMs, unknown: 2000 };

/** Caches the start of the retention window, for status requests. */
export class WindowStart {
  readonly #context: ChunkContext;
  #sinceMs: number | undefined;
  #dueAtMs = -Infinity;
  #timeline = 0;
  #search: Promise<void> | undefined;

  constructor(context: ChunkContext) {
    this.#context = context;
  }

  /** Returns the earliest restorable time, or undefined if there is none or it is not found within `waitMs`. */
  async earliestMs(map: ClusterMap, waitMs: number): Promise<number | undefined> {
    const { window, clock, timers, history, onFatal } = this.#context;
    const windowMs = window.lengthMs;
    if (windowMs === 0) return undefined;
    if (this.#timeline !== history.timeline) {
      this.#timeline = history.timeline;
      this.#sinceMs = undefined;
      this.#dueAtMs = -Infinity;
    }
    if (clock.monotonicMs() >= this.#dueAtMs) this.#search ??= this.#find(map).catch(onFatal);
    const search = this.#search;
    if (this.#sinceMs === undefined && search !== undefined) {
      await new Promise<void>((resolve) => {
        const cancel = timers.after(waitMs, resolve);
        void search.then(cancel).then(resolve);
      });
    }
    return this.#sinceMs === undefined ? undefined : Math.max(this.#sinceMs, clock.nowMs() - windowMs);
  }

  async #find({ clusterId }: ClusterMap): Promise<void> {
    try {
      this.#sinceMs = await restorableSinceMs(this.#context, clusterId);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
    const pauseMs = this.#sinceMs === undefined ? refreshMs.unknown : refreshMs.known;
    this.#dueAtMs = this.#context.clock.monotonicMs() + pauseMs;
    this.#search = undefined;
  }
}

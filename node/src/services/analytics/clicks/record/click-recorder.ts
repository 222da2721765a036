// SPDX-License-Identifier: Apache-2.0
// Counts the visits of one node.
import { fallbackRevision } from '../../click-storage/click-series.ts';
import type { CountedLink, VisitTarget } from '../../click-storage/click-series.ts';
import type { Visitor } from '../../visitors/visitors.ts';
import { newClickBuffer } from './click-buffer.ts';
import type { ClickBuffer, ClickBufferOptions } from './click-buffer.ts';
import { CombinationTally } from './combination-tally.ts';
import type { FallbackOptions } from './fallback-visits.ts';
import { FallbackVisits } from './fallback-visits.ts';

interface RecorderOptions extends FallbackOptions, Pick<ClickBufferOptions, 'eventsKeepMs'> {
  readonly flushMs: number;
  readonly maxFlushMs: number;
  readonly maxBytes: number;
}

export class ClickRecorder {
  readonly #buffer: ClickBuffer;
  readonly #combinations: CombinationTally;
  readonly #fallbacks: FallbackVisits;

  constructor(options: RecorderOptions) {
    this.#buffer = newClickBuffer(options);
    this.#combinations = new CombinationTally({ ...options, buffer: this.#buffer });
    this.#fallbacks = new FallbackVisits(options, this.#combinations);
  }

  add(link: CountedLink & VisitTarget, visitor: Visitor, atMs: number): void {
    if (link.createRevision === fallbackRevision) this.#fallbacks.add(link.code, visitor, atMs);
    else this.#combinations.add(link, visitor, atMs);
  }

  /** Why visits cannot be committed, or undefined if they can. */
  get whyHeld(): string | undefined {
    return this.#buffer.whyHeld;
  }

  /** Starts the commit of all visits. */
  drain(): void {
    this.#combinations.drain();
  }

  /** Returns whether a series has drained visits that are not committed yet. */
  hasPending(series: string): boolean {
    return this.#buffer.pendingOf(series).length > 0;
  }

  beginShutdown(): void {
    this.drain();
    this.#buffer.beginShutdown();
  }

  /** Returns the number of visits that were not confirmed in time. */
  async close(timeoutMs: number): Promise<number> {
    if (!this.#fallbacks.isEmpty) await this.#fallbacks.flush();
    this.drain();
    return this.#buffer.close(timeoutMs);
  }
}

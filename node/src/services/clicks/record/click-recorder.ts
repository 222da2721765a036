// SPDX-License-Identifier: Apache-2.0
// Counts the visits of one node, in the format of the cluster's feature level.
import { fallbackRevision } from '../../click-storage/click-series.ts';
import type { CountedLink, VisitTarget } from '../../click-storage/click-series.ts';
import { storesDestinations, storesLinkUrls } from '../../click-storage/former-urls.ts';
import { storesSegments } from '../../click-storage/stored-clicks.ts';
import type { BufferOptions } from '../../series/batch-buffer.ts';
import { newCountBuffer } from '../../series/count-buffer.ts';
import type { CountBuffer } from '../../series/count-buffer.ts';
import type { Visitor } from '../../visitors/visitors.ts';
import { clickShape } from '../daily/daily-buckets.ts';
import { VisitTally } from '../daily/visit-tally.ts';
import { newClickBuffer } from './click-buffer.ts';
import type { ClickBuffer } from './click-buffer.ts';
import { CombinationTally } from './combination-tally.ts';
import type { FallbackOptions } from './fallback-visits.ts';
import { FallbackVisits } from './fallback-visits.ts';

interface RecorderOptions extends FallbackOptions {
  readonly flushMs: number;
  readonly maxFlushMs: number;
  readonly maxBytes: number;
  readonly keepDays: number;
}

export class ClickRecorder {
  readonly #shards: BufferOptions['shards'];
  readonly #buffers: readonly [CountBuffer, ClickBuffer];
  readonly #dailySums: VisitTally;
  readonly #combinations: CombinationTally;
  readonly #fallbacks: FallbackVisits;

  constructor(options: RecorderOptions) {
    this.#shards = options.shards;
    this.#buffers = [newCountBuffer(options), newClickBuffer(options)];
    this.#dailySums = new VisitTally({ ...options, buffer: this.#buffers[0], shape: clickShape(options.keepDays) });
    this.#combinations = new CombinationTally({ ...options, buffer: this.#buffers[1] });
    this.#fallbacks = new FallbackVisits(options, this.#combinations);
  }

  add(link: CountedLink & VisitTarget, visitor: Visitor, atMs: number): void {
    if (link.createRevision === fallbackRevision) this.#fallbacks.add(link.code, visitor, atMs);
    else if (storesLinkUrls(this.#shards)) this.#combinations.add(link, visitor, atMs);
    else if (storesDestinations(this.#shards)) this.#combinations.add({ ...link, linkUrlId: 0 }, visitor, atMs);
    else if (storesSegments(this.#shards)) this.#combinations.add({ ...link, destinationId: undefined }, visitor, atMs);
    else this.#dailySums.add(link, visitor, atMs);
  }

  /** Why visits cannot be committed, or undefined if they can. */
  get whyHeld(): string | undefined {
    return this.#buffers[0].whyHeld ?? this.#buffers[1].whyHeld;
  }

  /** Starts the commit of all visits. */
  drain(): void {
    this.#dailySums.drain();
    this.#combinations.drain();
  }

  /** Returns whether a series has drained visits that are not committed yet. */
  hasPending(series: string): boolean {
    return this.#buffers.some((buffer) => buffer.pendingOf(series).length > 0);
  }

  beginShutdown(): void {
    this.drain();
    for (const buffer of this.#buffers) buffer.beginShutdown();
  }

  /** Returns the number of visits that were not confirmed in time. */
  async close(timeoutMs: number): Promise<number> {
    if (!this.#fallbacks.isEmpty) await this.#fallbacks.flush();
    this.drain();
    const unconfirmed = await Promise.all(this.#buffers.map(async (buffer) => buffer.close(timeoutMs)));
    return unconfirmed.reduce((sum, count) => sum + count);
  }
}

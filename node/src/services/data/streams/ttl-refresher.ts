// SPDX-License-Identifier: Apache-2.0
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import type { Clock } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Caller } from '../../shared/dependencies.ts';
import type { StreamService } from './streams.ts';

const timeoutMs = 5000;

/**
 * Refreshes a stream's TTL when the stream is read. Each refresh is a write, so a stream is refreshed at most ten times
 * per TTL period.
 */
export class TtlRefresher {
  readonly #streams: StreamService;
  readonly #clock: Clock;
  readonly #renewing = new Set<string>();

  constructor(streams: StreamService, clock: Clock) {
    this.#streams = streams;
    this.#clock = clock;
  }

  /**
   * Records a read of the stream `name`, and refreshes the stream's TTL if the given head shows that a refresh is due.
   */
  note(name: string, head: StreamHead, actor: Caller | undefined): void {
    if (this.#renewing.has(name) || !this.#streams.isRefreshDue(head)) return;
    this.#renewing.add(name);
    const done = (): void => void this.#renewing.delete(name);
    // If the refresh fails, the next read retries it.
    this.#streams.change(name, { action: 'use' }, { ...callWithin(this.#clock, timeoutMs), actor }).then(done, done);
  }
}

// SPDX-License-Identifier: Apache-2.0
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Caller } from '../shared/dependencies.ts';
import type { StreamService } from './streams.ts';

const timeoutMs = 5000;

/** Lets streams live on while they are read. Renewing is a write, so it happens ten times in the life of an unused stream at most. */
export class TtlRefresher {
  readonly #streams: StreamService;
  readonly #clock: Clock;
  readonly #renewing = new Set<string>();

  constructor(streams: StreamService, clock: Clock) {
    this.#streams = streams;
    this.#clock = clock;
  }

  /** Notes that a client reads the stream, which has this head. */
  note(name: string, { settings, usedMs }: StreamHead, actor: Caller | undefined): void {
    if (settings.ttlSeconds === undefined || this.#renewing.has(name)) return;
    if (this.#clock.nowMs() - usedMs < settings.ttlSeconds * 100) return;
    this.#renewing.add(name);
    const done = (): void => void this.#renewing.delete(name);
    // The next read tries again.
    this.#streams.change(name, { action: 'use' }, { timeoutMs, actor }).then(done, done);
  }
}

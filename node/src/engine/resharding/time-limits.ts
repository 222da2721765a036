// SPDX-License-Identifier: Apache-2.0
// Measures how long a split or merge has made no progress, and how long it has been catching up.
//
// The meta group stores both durations, and the next leader continues from them. They are durations rather than points
// in time, so that neither a wrong clock nor an outage of the whole cluster discards hours of work. For the same
// reason, both counts pause while the split or merge waits for a node that may still return.
import type { Clock } from '@shortlink/common/clock.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ReshardingTimes } from '../../core/cluster/meta-commands.ts';

/**
 * The resharding is abandoned if it makes no progress for this long, or if it is still catching up this long after the
 * scan finished.
 */
export const stalledMaxMs: number = 5 * minuteMs;
/** Stored durations are rounded up to this unit, so that even a brief leader adds to them. */
const unitMs = 5000;

export class TimeLimits {
  readonly #id: ShardId;
  readonly #clock: Clock;
  #advancedAtMs: number;
  #scannedAtMs: number | undefined;
  #pausedAtMs: number | undefined;
  /** The total length of all pauses before `#pausedAtMs`. */
  #pausedForMs = 0;

  constructor(id: ShardId, clock: Clock, stored: ReshardingTimes | undefined) {
    const { stalledMs = 0, catchingUpMs = 0 } = stored?.id === id ? stored : {};
    const nowMs = clock.monotonicMs();
    this.#id = id;
    this.#clock = clock;
    this.#advancedAtMs = nowMs - stalledMs;
    this.#scannedAtMs = catchingUpMs === 0 ? undefined : nowMs - catchingUpMs;
  }

  advanced(): void {
    this.#advancedAtMs = this.#nowMs();
  }

  scanned(): void {
    this.#scannedAtMs ??= this.#nowMs();
  }

  setPaused(isPaused: boolean): void {
    const nowMs = this.#clock.monotonicMs();
    this.#pausedForMs += nowMs - (this.#pausedAtMs ?? nowMs);
    this.#pausedAtMs = isPaused ? nowMs : undefined;
  }

  get isPaused(): boolean {
    return this.#pausedAtMs !== undefined;
  }

  get stalledMs(): number {
    return this.#since(this.#advancedAtMs);
  }

  get isStalled(): boolean {
    return this.stalledMs > stalledMaxMs;
  }

  get cannotCatchUp(): boolean {
    return this.#since(this.#scannedAtMs) > stalledMaxMs;
  }

  /** Returns the durations to store, or undefined if `stored` is current. */
  update(stored: ReshardingTimes | undefined): ReshardingTimes | undefined {
    const rounded = (atMs: number | undefined): number => Math.ceil(this.#since(atMs) / unitMs) * unitMs;
    const times = {
      id: this.#id,
      stalledMs: Math.max(unitMs, rounded(this.#advancedAtMs)),
      catchingUpMs: rounded(this.#scannedAtMs),
    };
    const isCurrent =
      stored?.id === times.id && stored.stalledMs === times.stalledMs && stored.catchingUpMs === times.catchingUpMs;
    return isCurrent ? undefined : times;
  }

  #since(atMs: number | undefined): number {
    return atMs === undefined ? 0 : this.#nowMs() - atMs;
  }

  /** Reads a clock that stands still during pauses. */
  #nowMs(): number {
    return (this.#pausedAtMs ?? this.#clock.monotonicMs()) - this.#pausedForMs;
  }
}

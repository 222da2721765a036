// SPDX-License-Identifier: Apache-2.0
// The cost of a commit grows with its distinct links, not with their visits. A tally therefore waits longer while many
// links are pending, so that more visits share each write.
import type { CancelTimer, Timers } from '../../../ports/clock.ts';

export interface FlushTimes {
  readonly timers: Timers;
  /** The wait under light traffic. */
  readonly flushMs: number;
  /** The longest wait. */
  readonly maxFlushMs: number;
}

/** Each pending link allows this much delay, so with the default `flushMs`, up to 400 links cause none. */
const delayPerLinkMs = 5;

export function afterFlushDelay(
  { timers, flushMs, maxFlushMs }: FlushTimes,
  pendingLinks: () => number,
  flush: () => void,
): CancelTimer {
  const wait = (waitedMs: number): CancelTimer =>
    timers.after(flushMs, () => {
      if (waitedMs + flushMs <= maxFlushMs && waitedMs < pendingLinks() * delayPerLinkMs)
        cancel = wait(waitedMs + flushMs);
      else flush();
    });
  let cancel = wait(flushMs);
  return () => cancel();
}

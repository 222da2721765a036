// SPDX-License-Identifier: Apache-2.0
// Decides whether data may be deleted because of its age. A cluster cannot distinguish a clock that has jumped ahead
// from a long downtime, so it holds retention after both. The map records a recent time at which the cluster was
// running. Every thread can therefore detect a jump on its own, even before the meta group has recorded the hold.
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { isCount, isObjectOf, isOptional } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';

const isHold = isObjectOf({
  /** The recorded time before the jump. */
  fromMs: isCount,
  /** How long the cluster has run since. */
  ranMs: isCount,
  /** The longest jump of this hold. A stored hold may lack it. */
  gapMs: isOptional(isCount),
});

export interface ClusterClock extends Checked<typeof isClock> {}
export const isClock = isObjectOf({
  /** A recent time at which the cluster was running. Only a correction lowers it. */
  recordedMs: isCount,
  /** Set after a large jump of the clock. */
  hold: isOptional(isHold),
  /** The time of the last correction, and the total by which all corrections have lowered the cluster's time. */
  correction: isOptional(isObjectOf({ atMs: isCount, offsetMs: isCount })),
  /** The earliest time from which the age of new events counts (see event-age.ts). */
  eventsAgeFromMs: isOptional(isCount),
});

type MapClock = { readonly clock?: ClusterClock | undefined } | undefined;

/** A clock that is further than this ahead of the recorded time holds retention. */
export const largeJumpMs: number = dayMs;

/** A hold ends after this much running time. */
export const holdMs: number = 3 * dayMs;

/** Each record changes the cluster map. A restart loses the running time since the last one. */
export const recordEveryMs: Readonly<Record<'normal' | 'held', number>> = { normal: 6 * hourMs, held: hourMs };

const skewMarginMs = 60_000;

/** Returns whether a recorded time is later than skew between synchronized clocks can explain. */
export function isFuture(timeMs: number, nowMs: number): boolean {
  return timeMs > nowMs + skewMarginMs;
}

/** Returns the time at which retention is held, which is the last one before the jump. Undefined if it is not held. */
export function retentionHeldAtMs(map: MapClock, nowMs: number, shardTimeMs = 0): number | undefined {
  if (map?.clock === undefined) return undefined;
  const { recordedMs, hold } = map.clock;
  const hasJumped = nowMs - recordedMs > largeJumpMs || isFuture(Math.max(recordedMs, shardTimeMs), nowMs);
  if (hold === undefined && !hasJumped) return undefined;
  return Math.min(hold?.fromMs ?? recordedMs, Math.floor(nowMs));
}

/** Returns whether deletions that depend on a wall clock must wait. */
export function isRetentionHeld(map: MapClock, nowMs: number): boolean {
  return retentionHeldAtMs(map, nowMs) !== undefined;
}

/**
 * Returns whether a hold also keeps expired links from being collected and their codes from being reused. Clients
 * observe both, so a gap of up to `afterMs` (`clock.holdLinksAfterMs`) is assumed to be a downtime.
 */
export function areLinksHeld(map: MapClock, nowMs: number, afterMs = 0, shardTimeMs = 0): boolean {
  if (map?.clock === undefined || retentionHeldAtMs(map, nowMs, shardTimeMs) === undefined) return false;
  const { clock } = map;
  if (afterMs === 0 || isFuture(Math.max(clock.recordedMs, shardTimeMs), nowMs)) return true;
  // A gap also includes the time from the last record to the shutdown.
  return Math.max(longestGapMs(clock), nowMs - clock.recordedMs) > afterMs + recordEveryMs.normal;
}

/** A hold without `gapMs` counts all of its gaps as one. */
export function longestGapMs({ recordedMs, hold }: ClusterClock): number {
  return hold === undefined ? 0 : (hold.gapMs ?? recordedMs - hold.fromMs - hold.ranMs);
}

/** Returns the time at which age limits are evaluated for deletions. */
export function retentionNowMs(map: MapClock, nowMs: number): number {
  return retentionHeldAtMs(map, nowMs) ?? nowMs;
}

export function timeOffsetMs(map: MapClock): number {
  return map?.clock?.correction?.offsetMs ?? 0;
}

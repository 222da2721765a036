// SPDX-License-Identifier: Apache-2.0
// A correction to a clock that is behind looks like the correction of a confirmed jump. The events that follow it get
// past dates, and would expire as soon as the clock is fixed. After a correction that does more than undo an
// unconfirmed jump, new events therefore age from the time before the correction, unless their own date is later.
import { eventAgeLevel } from '../stored-levels.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap } from './cluster-map.ts';
import { isFuture, retentionNowMs } from './retention-hold.ts';

/** Returns `eventsAgeFromMs` after the time is lowered from `fromMs` to `toMs`. */
export function eventsAgeFrom(map: ClusterMap, fromMs: number, toMs: number): number | undefined {
  const earlierMs = map.clock?.eventsAgeFromMs;
  const confirmedMs = retentionNowMs(map, fromMs);
  if (levelOf(map) < eventAgeLevel || !isFuture(confirmedMs, toMs)) return earlierMs;
  return Math.max(earlierMs ?? 0, fromMs);
}

/** Returns how much longer than usual a new event is kept. `nowMs` is 0 if the clock is untrusted. */
export function eventExtensionMs(map: ClusterMap | undefined, nowMs: number): number {
  if (map?.clock?.eventsAgeFromMs === undefined) return 0;
  const { eventsAgeFromMs, recordedMs } = map.clock;
  return Math.max(0, Math.ceil(eventsAgeFromMs - Math.max(recordedMs, nowMs)));
}

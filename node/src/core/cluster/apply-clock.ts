// SPDX-License-Identifier: Apache-2.0
// Records the cluster's time, begins and ends the retention hold, and corrects a time that is ahead (docs/spec/time.md).
import { dayMs } from '@shortlink/common/durations.ts';
import { shortHoldLevel } from '../stored-levels.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap } from './cluster-map.ts';
import { eventsAgeFrom } from './event-age.ts';
import type { ClockCommand } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';
import { holdMs, isFuture, isRetentionHeld, largeJumpMs, longestGapMs, timeOffsetMs } from './retention-hold.ts';
import type { ClusterClock } from './retention-hold.ts';

/** A gap of up to a week does not restart a hold, or a cluster that is off every weekend could never complete one. */
const shortGapMs = 7 * dayMs;
/** The least running time for which a hold continues after such a gap. */
const afterShortGapMs = dayMs;

/** `nowMs` is the timestamp of the entry, which may be earlier than the meta group's time. */
export function applyClockCommand(state: MetaState, map: ClusterMap, command: ClockCommand, nowMs: number): Outcome {
  const { clock = { recordedMs: nowMs } } = map;
  switch (command.type) {
    case 'recordTime':
      if (command.afterMs !== map.clock?.recordedMs || nowMs < clock.recordedMs) return unchanged(state, map);
      return changed(state, { ...map, clock: advanced(clock, command.ranMs, nowMs, levelOf(map)) }, undefined);
    case 'confirmClock':
      if (isFuture(Math.max(state.timeMs, command.shardTimeMs), nowMs))
        return rejected(
          state,
          'the cluster’s time is ahead of the clock; if the clock is right, run: shortlink clock correct',
        );
      if (!isRetentionHeld(map, nowMs)) return unchanged(state, map);
      return changed(state, { ...map, clock: { ...clock, recordedMs: nowMs, hold: undefined } }, undefined);
    case 'correctClock': {
      // A concurrent request has already made the correction.
      if (command.offsetMs !== timeOffsetMs(map)) return unchanged(state, map);
      // After a restore, this time may be later than that of any group.
      const tokensEndedMs = (map.tokensEndedMs ?? 0) - command.offsetMs;
      return correct(state, map, Math.max(state.timeMs, command.shardTimeMs, tokensEndedMs), nowMs);
    }
  }
}

function advanced(clock: ClusterClock, ranMs: number, nowMs: number, level: number): ClusterClock {
  const { recordedMs, hold } = clock;
  const next = { ...clock, recordedMs: nowMs, hold: undefined };
  const passedMs = nowMs - recordedMs;
  const gapMs = passedMs - ranMs;
  const longest = level < shortHoldLevel ? {} : { gapMs: Math.max(gapMs, longestGapMs(clock)) };
  if (hold === undefined)
    return gapMs > largeJumpMs ? { ...next, hold: { fromMs: recordedMs, ranMs: 0, ...longest } } : next;
  if (gapMs > largeJumpMs) {
    const keptMs = gapMs > shortGapMs ? 0 : Math.min(hold.ranMs, holdMs - afterShortGapMs);
    return { ...next, hold: { ...hold, ranMs: keptMs, ...longest } };
  }
  const totalMs = hold.ranMs + Math.min(ranMs, passedMs);
  return totalMs >= holdMs ? next : { ...next, hold: { ...hold, ranMs: totalMs, ...longest } };
}

function correct(state: MetaState, map: ClusterMap, latestMs: number, nowMs: number): Outcome {
  if (!isFuture(latestMs, nowMs)) {
    if (!isRetentionHeld(map, nowMs)) return unchanged(state, map);
    const advice = 'fix the clock first, or if it is right, run: shortlink clock confirm';
    return rejected(state, `the cluster’s time is not ahead of the clock; ${advice}`);
  }
  if (map.succession !== undefined)
    return rejected(state, 'a split or merge is running; wait for it, or run: shortlink shard cancel');
  const correction = { atMs: nowMs, offsetMs: timeOffsetMs(map) + latestMs - nowMs };
  // Jobs wait for these times to age, so none may remain in the future.
  const past = (timeMs: number | undefined): number | undefined => timeMs && Math.min(timeMs, nowMs);
  const shards = map.shards.map((shard) => ({ ...shard, createdAtMs: past(shard.createdAtMs) }));
  const retired = map.retired?.map((shard) => ({
    ...shard,
    retiredAtMs: Math.min(shard.retiredAtMs, nowMs),
    unlistedAtMs: past(shard.unlistedAtMs),
  }));
  const holds = state.holds
    .filter(({ untilMs }) => untilMs > state.timeMs)
    .map((hold) => ({ ...hold, untilMs: nowMs + hold.untilMs - state.timeMs }));
  const clock = { recordedMs: nowMs, correction, eventsAgeFromMs: eventsAgeFrom(map, latestMs, nowMs) };
  return changed({ ...state, timeMs: nowMs, holds }, { ...map, shards, retired, clock }, undefined);
}

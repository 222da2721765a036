// SPDX-License-Identifier: Apache-2.0
import { cronOf } from '../../crd/cron.ts';

/** The times of a cron expression. A local time that occurs twice when daylight saving time ends counts only once. */
export interface Schedule {
  /** Whether exactly this time is scheduled. */
  readonly has: (atMs: number) => boolean;
  /** Returns the next scheduled time after `ms`, or undefined if there is none, as for February 30. */
  readonly after: (ms: number) => number | undefined;
}

/** Undefined if the spec has no schedule, or a problem if the schedule or its time zone is invalid. */
export type ParsedSchedule = Schedule | { readonly problem: string } | undefined;

/** Parses the schedule in a field of the spec, which the API server cannot validate. */
export function parseSchedule(field: string, pattern: string | undefined, timezone: string): ParsedSchedule {
  if (pattern === undefined) return undefined;
  try {
    const cron = cronOf(pattern, { timezone });
    // Compute a time to validate the time zone, which the constructor does not check.
    cron.nextRun(new Date(0));
    return { has: (atMs) => cron.match(new Date(atMs)), after: (ms) => cron.nextRun(new Date(ms))?.getTime() };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return {
      problem: `${field} "${pattern}" in the time zone ${timezone} is invalid: ${why}`,
    };
  }
}

/**
 * Returns the time at which a schedule is next due. The time stored in the status is kept as long as it matches the
 * schedule, even if it is in the past. Any number of times that were missed while no operator was running therefore
 * result in one late run.
 * @param isStarted whether a run has just started, which satisfies all past scheduled times
 */
export function nextDueMs(
  schedule: ParsedSchedule,
  stored: string | undefined,
  nowMs: number,
  isStarted: boolean,
): number | undefined {
  if (schedule === undefined || 'problem' in schedule) return undefined;
  const storedMs = Date.parse(stored ?? '');
  const isOver = isStarted && storedMs <= nowMs;
  return Number.isNaN(storedMs) || isOver || !schedule.has(storedMs) ? schedule.after(nowMs) : storedMs;
}

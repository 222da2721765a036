// SPDX-License-Identifier: Apache-2.0
// Derives the default of `spec.backup.interval` from the schedule, so that the nodes add no backups of their own between
// the scheduled ones, and still make one if the operator is down.
import { dayMs } from '@shortlink/common/durations.ts';
import type { Cron } from 'croner';
import { cronOf } from './cron.ts';

/** The result must not depend on the current time, because it is part of the pod hash. This year has every date. */
const firstDay = Date.UTC(2024, 0, 1) / dayMs;
const yearDays = 366;
/** The limit of the nodes' option. */
const maxHours = 8760;

/** Returns undefined if the nodes' default of one day suffices, or the schedule is invalid. */
export function intervalOfSchedule(schedule: string | undefined): string | undefined {
  const days = schedule === undefined ? 1 : longestGapDays(schedule);
  // The extra hour covers a change of daylight saving time.
  return days <= 1 ? undefined : `${Math.min(24 * days + 1, maxHours)}h`;
}

/** Returns the greatest number of days from one scheduled date to the next. */
function longestGapDays(schedule: string): number {
  let cron: Cron;
  try {
    cron = cronOf(schedule, { utcOffset: 0 });
  } catch {
    // The status reports an invalid schedule.
    return 1;
  }
  const dayAfter = (day: number): number | undefined => {
    const next = cron.nextRun(new Date((day + 1) * dayMs - 1000));
    return next === null ? undefined : Math.floor(next.getTime() / dayMs);
  };
  let longest = 1;
  let day = dayAfter(firstDay - 1);
  while (day !== undefined && day < firstDay + yearDays) {
    const next = dayAfter(day);
    longest = Math.max(longest, (next ?? day) - day);
    day = next;
  }
  return longest;
}

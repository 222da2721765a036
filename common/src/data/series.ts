// SPDX-License-Identifier: Apache-2.0
// Defines the time buckets of series. They are aligned to UTC.
import { dayMs, hourMs, minuteMs } from '../durations.ts';

/** Commands in the Raft log store a resolution as its index in this array, so never reorder the array. */
export const resolutions = ['minute', 'hour', 'day'] as const;
export type Resolution = (typeof resolutions)[number];

export const bucketMs: Readonly<Record<Resolution, number>> = { minute: minuteMs, hour: hourMs, day: dayMs };

/** The start of the year 10000, which RFC 3339 cannot express. Buckets range from 1970 to this time. */
export const seriesEndMs = 253_402_300_800_000;

/** Returns the start of the bucket that contains a time. */
export function bucketStart(timeMs: number, resolution: Resolution): number {
  return timeMs - (timeMs % bucketMs[resolution]);
}

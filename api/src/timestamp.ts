// SPDX-License-Identifier: Apache-2.0

/** RFC 3339 (§5.6) allows a space for the T, which `date --rfc-3339` writes; `date -Ins` writes a comma, as ISO 8601 does. */
const form = /^(\d{4})-(\d{2})-(\d{2})[Tt ](\d{2}):(\d{2}):(\d{2})(?:[.,](\d+))?(?:[Zz]|([+-])(\d{2}):(\d{2}))$/;
const minuteMs = 60_000;
/** The Gregorian calendar repeats after this period. */
const cycleYears = 400;
const cycleMs = 146_097 * 86_400_000;

/** Parses an RFC 3339 timestamp to milliseconds since the Unix epoch, rounded down. Returns undefined if it is invalid. */
export function parseTimestamp(text: string): number | undefined {
  const match = form.exec(text);
  if (match === null) return undefined;
  const year = Number(match[1]);
  const month = Number(match[2]);
  const day = Number(match[3]);
  const hour = Number(match[4]);
  const minute = Number(match[5]);
  const second = Number(match[6]);
  const offsetHour = Number(match[9] ?? 0);
  const offsetMinute = Number(match[10] ?? 0);
  const inRange = month >= 1 && month <= 12 && day >= 1 && day <= daysOf(year, month) && hour < 24 && minute < 60;
  if (!inRange || second > 59 || offsetHour > 23 || offsetMinute > 59) return undefined;
  const ms = Number((match[7] ?? '').slice(0, 3).padEnd(3, '0'));
  // `Date.UTC` reads the years 0 to 99 as 1900 to 1999.
  const utcMs = Date.UTC(year + cycleYears, month - 1, day, hour, minute, second, ms) - cycleMs;
  const offsetMs = (offsetHour * 60 + offsetMinute) * minuteMs;
  return utcMs - (match[8] === '-' ? -offsetMs : offsetMs);
}

function daysOf(year: number, month: number): number {
  if (month !== 2) return [4, 6, 9, 11].includes(month) ? 30 : 31;
  return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
}

/** Writes a time as RFC 3339, in UTC and with milliseconds. */
export function formatTimestamp(ms: number): string {
  return new Date(ms).toISOString();
}

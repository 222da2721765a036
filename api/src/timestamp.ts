// SPDX-License-Identifier: Apache-2.0
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';

/** RFC 3339 (§5.6) allows a space for the T, which `date --rfc-3339` writes; `date -Ins` writes a comma, as ISO 8601 does. */
const form = /^(\d{4})-(\d{2})-(\d{2})[Tt ](\d{2}):(\d{2}):(\d{2})(?:[.,](\d+))?(?:[Zz]|([+-])(\d{2}):(\d{2}))$/;
/** The Gregorian calendar repeats after this period. */
const cycleYears = 400;
const cycleMs = 146_097 * dayMs;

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

const year10000Ms = Date.UTC(10_000, 0);
/** The character codes of the timestamp that is being written. */
const characters = Array.from('0000-00-00T00:00:00.000Z', (character) => character.charCodeAt(0));

/** Writes a time as RFC 3339, in UTC and with milliseconds. `toISOString` takes several times as long. */
export function formatTimestamp(ms: number): string {
  if (!(ms >= 0 && ms < year10000Ms)) return new Date(ms).toISOString();
  const days = Math.floor(ms / dayMs);
  const { year, month, day } = dateOf(days);
  const timeMs = Math.floor(ms - days * dayMs);
  writeDigits(0, 4, year);
  writeDigits(5, 7, month);
  writeDigits(8, 10, day);
  writeDigits(11, 13, Math.floor(timeMs / (60 * minuteMs)));
  writeDigits(14, 16, Math.floor(timeMs / minuteMs) % 60);
  writeDigits(17, 19, Math.floor(timeMs / 1000) % 60);
  writeDigits(20, 23, timeMs % 1000);
  return String.fromCharCode(...characters);
}

function writeDigits(start: number, end: number, value: number): void {
  let rest = value;
  for (let at = end - 1; at >= start; at--) {
    characters[at] = 0x30 + (rest % 10);
    rest = Math.floor(rest / 10);
  }
}

/**
 * Converts days since 1970 to a date. An era has 400 years, which start on March 1, so that a leap day is the last day
 * of its year (https://howardhinnant.github.io/date_algorithms.html#civil_from_days).
 */
function dateOf(days: number): Record<'year' | 'month' | 'day', number> {
  const sinceYearZero = days + 719_468;
  const era = Math.floor(sinceYearZero / 146_097);
  const dayOfEra = sinceYearZero % 146_097;
  const leapDays = Math.floor(dayOfEra / 1460) - Math.floor(dayOfEra / 36_524) + Math.floor(dayOfEra / 146_096);
  const yearOfEra = Math.floor((dayOfEra - leapDays) / 365);
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const monthsAfterMarch = Math.floor((5 * dayOfYear + 2) / 153);
  const month = ((monthsAfterMarch + 2) % 12) + 1;
  return {
    year: era * 400 + yearOfEra + (month <= 2 ? 1 : 0),
    month,
    day: dayOfYear - Math.floor((153 * monthsAfterMarch + 2) / 5) + 1,
  };
}

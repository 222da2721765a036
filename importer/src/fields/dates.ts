// SPDX-License-Identifier: Apache-2.0
// Parses dates as exports and spreadsheets write them. `parseDate` reads a time without a zone as UTC.
import { minuteMs } from '@shortlink/common/durations.ts';

export type DateOrder = 'dmy' | 'mdy';

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const clock =
  /(?:T|,?\s+(?:at\s+)?)(\d{1,2}):(\d\d)(?::(\d\d(?:[.,]\d+)?))?\s*(?:([ap])\.?m\.?)?\s*(?:Z|UTC|GMT)?(?:([+-])(\d\d):?(\d\d)?)?(?: UTC| \(.*\))?$/i;
const numeric = /^(\d{1,2})([/.-]) ?(\d{1,2})\2 ?(\d{4}|\d\d)(?!\d)/;
/** Spreadsheets count days from 1899-12-30. */
const unixEpochSerial = 25_569;

/** Returns the only order in which a date such as 25/03/2024 is valid; undefined if there are two or it does not matter. */
export function orderOf(text: string): DateOrder | undefined {
  const [, first, , second] = numeric.exec(text) ?? [];
  if (Number(first) > 12) return 'dmy';
  return Number(second) > 12 ? 'mdy' : undefined;
}

/** Whether the text could be day/month or month/day. */
export function isAmbiguousDate(text: string): boolean {
  return text !== '' && numeric.test(text.trim()) && parseDate(text, undefined) === 'ambiguous';
}

/** Returns milliseconds since 1970, or undefined if the text is not a date. */
export function parseDate(text: string, order: DateOrder | undefined): number | 'ambiguous' | undefined {
  if (text.length > 100) return undefined;
  if (/^\d{5}(?:[.,]\d+)?$/.test(text))
    return Math.round((Number(text.replace(',', '.')) - unixEpochSerial) * 86_400) * 1000;
  if (/^\d{9,10}(?:\.\d+)?$/.test(text)) return Math.round(Number(text) * 1000);
  if (/^\d{12,13}$/.test(text)) return Number(text);
  const time = clock.exec(text);
  const parts = dateParts(text.slice(0, time?.index).trim(), order);
  if (parts === undefined || parts === 'ambiguous') return parts;
  const { year, month, day } = parts;
  const date = new Date(Date.UTC(year < 100 ? year + (year < 70 ? 2000 : 1900) : year, month - 1, day));
  const timeMs = time === null ? 0 : timeOfDayMs(time);
  const ms = date.getTime() + (timeMs ?? Number.NaN);
  return date.getUTCMonth() === month - 1 && ms < Date.UTC(10_000, 0) ? ms : undefined;
}

/** Returns what a valid date states: only a day, a time on a clock, or an instant that is the same in every time zone. */
export function precisionOf(text: string): 'day' | 'clock' | 'instant' {
  if (/^\d{5}(?:[.,]0+)?$/.test(text)) return 'day';
  if (/^\d{5}[.,]\d+$/.test(text)) return 'clock';
  if (/^\d{9,}(?:\.\d+)?$/.test(text)) return 'instant';
  const [time] = clock.exec(text) ?? [];
  if (time === undefined) return 'day';
  return /Z|UTC|GMT|[+-]\d/i.test(time) ? 'instant' : 'clock';
}

interface DateParts {
  readonly year: number;
  readonly month: number;
  readonly day: number;
}

function dateParts(text: string, order: DateOrder | undefined): DateParts | 'ambiguous' | undefined {
  const iso = /^(\d{4})[/.-](\d{1,2})[/.-](\d{1,2})$/.exec(text) ?? /^(\d{4})(\d\d)(\d\d)$/.exec(text);
  if (iso !== null) return { year: Number(iso[1]), month: Number(iso[2]), day: Number(iso[3]) };
  const [whole, first, separator, second, year] = numeric.exec(text) ?? [];
  if (whole === text) {
    // No locale puts the month first in a date with periods.
    const known = order ?? orderOf(text) ?? (separator === '.' || Number(first) === Number(second) ? 'dmy' : undefined);
    if (known === undefined) return 'ambiguous';
    return known === 'dmy'
      ? { year: Number(year), month: Number(second), day: Number(first) }
      : { year: Number(year), month: Number(first), day: Number(second) };
  }
  const month = months.findIndex((name) => text.toLowerCase().includes(name)) + 1;
  const [one, other, extra] = text.match(/\d+/g) ?? [];
  const [day, namedYear] = one?.length === 4 ? [other, one] : [one, other];
  return month > 0 && other !== undefined && extra === undefined
    ? { year: Number(namedYear), month, day: Number(day) }
    : undefined;
}

function timeOfDayMs([, hour, minute, second = '0', half, sign, zoneHours = '0', zoneMinutes = '0']: RegExpExecArray):
  | number
  | undefined {
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half.toLowerCase() === 'p' ? 12 : 0);
  if (hours > 24 || Number(minute) > 59) return undefined;
  const zone = (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  return (hours * 60 + Number(minute) - zone) * minuteMs + Math.floor(Number(second.replace(',', '.')) * 1000 + 0.001);
}

// SPDX-License-Identifier: Apache-2.0
// Converts the dates and times that people type to RFC 3339.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';

/** `date --rfc-3339` writes a space instead of the T, and `date -Ins` writes a decimal comma. */
const form = /^(\d{4}-\d\d-\d\d)(?:(?:T| +)(\d?\d:\d\d)(:\d\d(?:[.,]\d+)?)? *(Z|UTC|[+-]\d\d:?\d\d)?)?$/i;

/**
 * As in the console, a time without a zone is local, and a date without a time has `defaultTime`.
 * @throws CliError
 */
export function timestampOf(flag: string, text: string, defaultTime: string): string {
  const [, date = '', time = defaultTime, seconds = ':00', zone] = form.exec(text.trim()) ?? [];
  const local = `${date}T${time.padStart(5, '0')}${seconds.replace(',', '.')}`;
  const utc = new Date(`${local}Z`);
  // Date accepts February 30 and 24:00, and moves them to a later day.
  if (Number.isNaN(utc.getTime()) || utc.toISOString().slice(0, 10) !== date) {
    const examples = '2030-01-31, "2030-01-31 14:00" or 2030-01-31T14:00:00Z';
    throw new CliError(
      'usage',
      `--${flag} must be a valid date or time, such as ${examples}, but is ${JSON.stringify(text)}`,
    );
  }
  if (zone === undefined) return new Date(local).toISOString();
  return local + (/\d/.test(zone) ? `${zone.slice(0, 3)}:${zone.slice(-2)}` : 'Z');
}

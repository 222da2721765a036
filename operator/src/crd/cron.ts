// SPDX-License-Identifier: Apache-2.0
import { Cron } from 'croner';

/** Parses a schedule with the syntax of a CronJob. @throws Error if it is invalid */
export function cronOf(pattern: string, zone: { readonly timezone: string } | { readonly utcOffset: number }): Cron {
  // As in a CronJob, `5/15` means `5-59/15` and `?` means `*`. croner would match every day for a `?` in either day field.
  return new Cron(pattern.replaceAll('?', '*'), { ...zone, paused: true, sloppyRanges: true });
}

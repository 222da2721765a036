// SPDX-License-Identifier: Apache-2.0
// Converts between instants and the calendar days of a time zone. A day is identified by its number since 1970-01-01.
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';

export class LocalDays {
  /** Undefined for UTC, which needs no conversion. */
  readonly #format: Intl.DateTimeFormat | undefined;

  /** @throws ServiceError invalid */
  constructor(timeZone: string) {
    try {
      this.#format =
        timeZone === 'UTC' ? undefined : new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
    } catch {
      const message = `timeZone must be an IANA name such as Europe/Berlin, got ${JSON.stringify(timeZone)}`;
      throw new ServiceError('invalid', message, { field: 'timeZone' });
    }
  }

  dayOf(timeMs: number): number {
    return Math.floor((timeMs + this.#offsetMs(timeMs)) / dayMs);
  }

  /** Returns the first instant of a day. Where a clock change skips midnight, that is the instant of the change. */
  startOf(day: number): number {
    const midnightMs = day * dayMs;
    const before = midnightMs - this.#offsetMs(midnightMs - dayMs);
    const after = midnightMs - this.#offsetMs(midnightMs + dayMs);
    const earlier = Math.min(before, after);
    return before === after || this.dayOf(earlier) >= day ? earlier : Math.max(before, after);
  }

  /** Returns an RFC 3339 timestamp with the local time and its offset. */
  format(timeMs: number): string {
    const offsetMs = this.#offsetMs(timeMs);
    const offset = `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
    return new Date(timeMs + offsetMs).toISOString().replace('Z', offsetMs === 0 ? 'Z' : offset);
  }

  #offsetMs(timeMs: number): number {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(this.#format?.format(timeMs) ?? '') ?? [];
    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * minuteMs;
  }
}

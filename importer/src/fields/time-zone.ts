// SPDX-License-Identifier: Apache-2.0
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { ImportError } from '../model/source.ts';

/** Converts the times on a clock in one time zone to instants. */
export class TimeZone {
  readonly name: string;
  readonly #format: Intl.DateTimeFormat;

  /** The default is the user's own time zone. @throws ImportError */
  constructor(name: string | undefined) {
    try {
      this.#format = new Intl.DateTimeFormat('en', {
        ...(name && { timeZone: name.trim() }),
        timeZoneName: 'longOffset',
      });
    } catch {
      throw new ImportError(`the time zone "${name}" is unknown; use a name such as Europe/Berlin or UTC`);
    }
    this.name = this.#format.resolvedOptions().timeZone;
  }

  /** `clockMs` is the time read as UTC. As in `Date`, a skipped or repeated time has the offset before the change. */
  instantOf(clockMs: number): number {
    const before = this.#offsetMs(clockMs - dayMs);
    const after = this.#offsetMs(clockMs + dayMs);
    const isValid = (offsetMs: number): boolean => this.#offsetMs(clockMs - offsetMs) === offsetMs;
    return clockMs - (before === after || isValid(before) || !isValid(after) ? before : after);
  }

  #offsetMs(atMs: number): number {
    const [, sign, hours = '0', minutes = '0'] = /GMT(?:([+-])(\d+):(\d+))?/.exec(this.#format.format(atMs)) ?? [];
    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * minuteMs;
  }
}

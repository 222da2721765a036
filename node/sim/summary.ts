// SPDX-License-Identifier: Apache-2.0
import { allMarks, leaseExpiryMark, leaderMark } from './checkers/coverage.ts';
import type { SeedTotals } from './seeds/seed.ts';

const minuteUs = 60_000_000;
const hourUs = 60 * minuteUs;

/** The CPU time and elapsed time of all seeds together. */
export interface Effort {
  readonly cpuSeconds: number;
  readonly seconds: number;
}

/** The coverage that all seeds together must reach. */
export interface CoverageGoal {
  readonly marks: readonly string[];
  /** The minimum number of marks, including those named in `marks`. */
  readonly minMarks: number;
}

/** Adds up the results of all seeds for the last lines of the output. */
export class Summary {
  #seeds = 0;
  #simulatedUs = 0;
  #events = 0;
  #operations = 0;
  #faults = 0;
  #violations = 0;
  readonly #marks = new Map<string, number>();

  get violations(): number {
    return this.#violations;
  }

  /** The coverage marks that no seed reached. */
  get missedMarks(): readonly string[] {
    return allMarks.filter((mark) => !this.#marks.has(mark));
  }

  /** Describes what the seeds so far lack, or returns undefined if they have reached the goal. */
  shortfall({ marks, minMarks }: CoverageGoal): string | undefined {
    const missed = marks.filter((mark) => !this.#marks.has(mark));
    if (missed.length > 0) return `no seed reached: ${missed.join(', ')}`;
    const reached = allMarks.length - this.missedMarks.length;
    return reached < minMarks ? `the seeds reached ${reached} marks, but ${minMarks} are required` : undefined;
  }

  add({ simulatedUs, events, operations, faults, violations, marks }: SeedTotals): void {
    this.#seeds++;
    this.#simulatedUs += simulatedUs;
    this.#events += events;
    this.#operations += operations;
    this.#faults += faults;
    this.#violations += violations;
    for (const [mark, times] of marks) this.#marks.set(mark, (this.#marks.get(mark) ?? 0) + times);
  }

  describe({ cpuSeconds, seconds }: Effort): string {
    const missed = this.missedMarks;
    const never = missed.length === 0 ? '' : `; never: ${missed.join(', ')}`;
    const aMinute = (count: number): string => (count / (this.#simulatedUs / minuteUs)).toFixed(1);
    const [leaders, expiries] = [leaderMark, leaseExpiryMark].map((mark) => this.#marks.get(mark) ?? 0);
    const [rate, cpuRate] = [seconds, cpuSeconds].map((spent) => Math.round(this.#events / spent));
    return [
      `${allMarks.length - missed.length} of ${allMarks.length} marked branches taken${never}`,
      `per simulated minute: ${aMinute(this.#operations)} client operations, ${aMinute(this.#faults)} faults`,
      `${leaders} leader changes, ${expiries} expired leases`,
      `${this.#events} events, ${rate} per second, ${cpuRate} per CPU second`,
      `${this.#seeds} seeds, ${(this.#simulatedUs / hourUs).toFixed(2)} simulated hours, ${this.#violations} violations`,
      '',
    ].join('\n');
  }
}

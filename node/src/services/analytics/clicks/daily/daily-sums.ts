// SPDX-License-Identifier: Apache-2.0
// Adds up the stored daily sums of clicks. They have clicks per UTC hour, which can be regrouped into the days
// of any time zone. All other sums are per UTC day, so they cover every UTC day that overlaps the period.
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { addCell, joinTerms } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { Cells } from '../../../../core/links/clicks/rows/click-cells.ts';
import { BucketScanner } from '../../../../core/statemachine/rows/bucket-scanner.ts';
import { decodeBucket } from '../../../../core/statemachine/rows/series-row.ts';
import { kindSums } from '../../click-storage/click-series.ts';
import { omitted, profileTerm, quarterMs } from '../../click-storage/combinations.ts';
import type { Profile } from '../../click-storage/combinations.ts';
import { scanSum, sumPrefixes } from './daily-buckets.ts';
import type { DailySums } from './daily-buckets.ts';

/** `toMs` is exclusive. */
interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  /** The start of each hour or day. */
  readonly starts: readonly number[];
}

type Counts = Record<'bots' | 'previews' | 'scans', number>;

const countNames: ReadonlyMap<string, keyof Counts> = new Map([
  [kindSums.bot, 'bots'],
  [kindSums.preview, 'previews'],
  [scanSum, 'scans'],
]);

/** An hour counts as its second quarter, which rounds the bounds of a period to the nearest hour. */
function quarterOfHour(hour: number): number {
  return 4 * hour + 1;
}

function hourIn(name: string): number | undefined {
  return name.startsWith(sumPrefixes.hour) ? Number(name.slice(sumPrefixes.hour.length)) : undefined;
}

export class DailySumsReader {
  /** True if the sums other than clicks may include visits from outside the period. */
  exceedsPeriod = false;
  /** True if hours had to be assigned to days that do not start on a UTC hour. */
  isRounded = false;
  readonly #period: Period;
  readonly #hasUnevenStarts: boolean;
  readonly #scanner = new BucketScanner((name) => ({ count: 0, hour: hourIn(name), countName: countNames.get(name) }));

  constructor(period: Period) {
    this.#period = period;
    this.#hasUnevenStarts = [...period.starts, period.toMs].some((startMs) => startMs % hourMs !== 0);
  }

  /** The clicks that the breakdowns cover. */
  get clicks(): number {
    return this.#scanner.entries.get(kindSums.person)?.count ?? 0;
  }

  /** The day may precede the period. */
  add({ startMs, value }: DailySums, counts: Counts, addClicks: (quarter: number, clicks: number) => void): void {
    const first = Math.round(this.#period.fromMs / hourMs);
    const end = Math.round(this.#period.toMs / hourMs);
    const midnight = startMs / hourMs;
    const overlaps = midnight + 24 > first && midnight < end;
    const isEdge = overlaps && (midnight < first || midnight + 24 > end);
    this.isRounded ||= this.#hasUnevenStarts;
    this.#scanner.scan(value, (sum, count) => {
      if (sum.hour !== undefined) {
        const hour = midnight + sum.hour;
        addClicks(quarterOfHour(hour), count);
        this.exceedsPeriod ||= isEdge && (hour < first || hour >= end);
      } else if (overlaps) {
        sum.count += count;
        if (sum.countName !== undefined) counts[sum.countName] += count;
        this.exceedsPeriod ||= isEdge && (sum.countName === 'bots' || sum.countName === 'previews');
      }
    });
  }

  /** Unknown values, and visits without a referrer, are not listed. */
  shares(dimension: Exclude<keyof typeof sumPrefixes, 'hour'>): { name: string; clicks: number }[] {
    const prefix = sumPrefixes[dimension];
    return [...this.#scanner.entries]
      .filter(([name]) => name.startsWith(prefix))
      .map(([name, { count }]) => ({ name: name.slice(prefix.length), clicks: count }));
  }
}

/** Returns the hour or UTC day in which the visits of a combination from `addDailySums` happened. */
export function spanOfDailySum(kind: Profile['kind'], quarterStartMs: number): { startMs: number; lengthMs: number } {
  const lengthMs = kind === 'person' ? hourMs : dayMs;
  return { startMs: quarterStartMs - (quarterStartMs % lengthMs), lengthMs };
}

/** Adds daily sums as combinations without details. Bots and previews count towards the first hour of the day. */
export function addDailySums(cells: Cells, { startMs, value }: DailySums): void {
  const unknown = { device: omitted, os: omitted, browser: omitted, app: omitted, isScan: false, rule: omitted };
  for (const [name, count] of decodeBucket(value)) {
    const hour = hourIn(name);
    const kind = hour === undefined ? (['bot', 'preview'] as const).find((one) => kindSums[one] === name) : 'person';
    if (kind === undefined) continue;
    const combination = joinTerms([profileTerm({ kind, ...unknown }), omitted, omitted]);
    addCell(cells, startMs / quarterMs + quarterOfHour(hour ?? 0), combination, count);
  }
}

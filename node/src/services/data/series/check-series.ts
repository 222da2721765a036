// SPDX-License-Identifier: Apache-2.0
// Validates the names, amounts and times in clients' requests for series.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { bucketMs, bucketStart, seriesEndMs } from '@shortlink/common/data/series.ts';
import type { Resolution } from '@shortlink/common/data/series.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { BucketRange } from './stored-series.ts';

export interface RangeQuery {
  readonly resolution?: Resolution | undefined;
  /** Defaults to a span that suits the resolution. */
  readonly fromMs?: number | undefined;
  /** Exclusive. Defaults to the end of the current bucket. */
  readonly toMs?: number | undefined;
}

const defaultBuckets: Readonly<Record<Resolution, number>> = { minute: 60, hour: 24, day: 30 };

/**
 * Validates a series name. Rejecting control characters also prevents clients from accessing internal series, whose IDs
 * contain NUL.
 */
export function checkSeriesName(name: string): void {
  const problem = nameProblem(name, limits.seriesNameMaxBytes);
  if (problem !== undefined) throw invalid('series', `the series name ${problem}`);
}

export function checkSums(sums: readonly (readonly [string, number])[]): void {
  if (sums.length === 0 || sums.length > limits.seriesMaxSums)
    throw invalid('sums', `sums must have 1 to ${limits.seriesMaxSums} entries, but has ${sums.length}`);
  for (const [name, amount] of sums) {
    // `__proto__` is reserved, because many JavaScript clients would be unable to read a property with this name from a
    // JSON object.
    const problem = name === '__proto__' ? 'is reserved' : nameProblem(name, limits.sumNameMaxBytes);
    const quoted = JSON.stringify(name.slice(0, limits.sumNameMaxBytes));
    if (problem !== undefined) throw invalid('sums', `the sum name ${quoted} ${problem}`);
    if (!Number.isSafeInteger(amount))
      throw invalid('sums', `the amount for ${quoted} must be an integer within ±(2^53 - 1)`);
  }
}

export function checkTime(field: string, timeMs: number | undefined): void {
  if (timeMs !== undefined && (timeMs < 0 || timeMs >= seriesEndMs))
    throw invalid(field, `${field} must be between the years 1970 and 9999`);
}

/** Returns undefined if only the totals are requested. */
export function rangeOf({ resolution, fromMs, toMs }: RangeQuery, nowMs: number): BucketRange | undefined {
  if (resolution === undefined) {
    if (fromMs === undefined && toMs === undefined) return undefined;
    throw invalid('resolution', 'a time range requires a resolution: minute, hour or day');
  }
  checkTime('from', fromMs);
  checkTime('to', toMs);
  if (fromMs !== undefined && fromMs >= (toMs ?? nowMs + 1))
    throw invalid('from', toMs === undefined ? 'from is in the future; specify to as well' : 'from must be before to');
  const size = bucketMs[resolution];
  const end = bucketStart(toMs === undefined ? nowMs + size : toMs + size - 1, resolution);
  const start = bucketStart(fromMs ?? Math.max(0, end - defaultBuckets[resolution] * size), resolution);
  const count = (end - start) / size;
  if (count > limits.seriesRangeMaxBuckets) {
    const advice = 'use a shorter range or a coarser resolution';
    throw invalid(
      'from',
      `the range spans ${count} ${resolution}s, but the limit is ${limits.seriesRangeMaxBuckets}; ${advice}`,
    );
  }
  return { resolution, fromMs: start, toMs: end };
}

function nameProblem(name: string, maxBytes: number): string | undefined {
  if (name === '' || !fitsUtf8(name, maxBytes)) return `must be 1 to ${maxBytes} bytes`;
  if (/[\p{Cc}\p{Cs}]/u.test(name)) return 'must be valid Unicode without control characters';
  return name === name.trim() ? undefined : 'must not start or end with whitespace';
}

function invalid(field: string, message: string): ServiceError {
  return new ServiceError('invalid', message, { field });
}

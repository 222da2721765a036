// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';

/** The number of buckets for each power of two. A reported percentile exceeds the exact value by at most 1/64. */
const subBuckets = 64;
const subBucketBits = 6;
/** 2^26 µs is 67 s, which exceeds every client timeout. */
const maxExponent = 26;

/**
 * Counts latencies in buckets that grow with the latency, like HdrHistogram. Its size does not depend on the number of
 * values.
 */
export class LatencyHistogram {
  readonly #counts = new Float64Array(subBuckets * (maxExponent - subBucketBits + 2));
  #total = 0;

  get total(): number {
    return this.#total;
  }

  record(latencyMs: number): void {
    const index = Math.min(bucketOf(Math.max(0, Math.round(latencyMs * 1000))), this.#counts.length - 1);
    this.#counts[index] = (this.#counts[index] ?? 0) + 1;
    this.#total++;
  }

  add(other: LatencyHistogram): void {
    for (const [i, count] of other.#counts.entries()) this.#counts[i] = (this.#counts[i] ?? 0) + count;
    this.#total += other.#total;
  }

  /** Returns the latency in ms at the percentile `percent`, or 0 if nothing was recorded. */
  percentileMs(percent: number): number {
    assert(percent > 0 && percent <= 100, `percentile ${percent} is out of range`);
    let left = Math.ceil((this.#total * percent) / 100);
    if (left === 0) return 0;
    for (const [i, count] of this.#counts.entries()) {
      left -= count;
      if (left <= 0) return lastOfBucket(i) / 1000;
    }
    return lastOfBucket(this.#counts.length - 1) / 1000;
  }
}

/**
 * Below 2 × subBuckets microseconds, each value has its own bucket. For larger values, the seven most significant bits
 * select the bucket.
 */
function bucketOf(micros: number): number {
  if (micros < subBuckets * 2) return micros;
  const shift = Math.floor(Math.log2(micros)) - subBucketBits;
  return subBuckets * shift + Math.floor(micros / 2 ** shift);
}

function lastOfBucket(index: number): number {
  if (index < subBuckets * 2) return index;
  const shift = Math.floor(index / subBuckets) - 1;
  return (index - subBuckets * shift + 1) * 2 ** shift - 1;
}

// SPDX-License-Identifier: Apache-2.0

export interface Growth {
  readonly middleBytes: number;
  readonly lastBytes: number;
  readonly hasGrown: boolean;
}

/** JIT-compiled code and varying memtable sizes can cause this much growth without a leak. */
const tolerance = 0.1;

/**
 * Compares the mean of the last third of the samples with the mean of the middle third. The first third is the warm-up,
 * in which caches fill and code is compiled.
 */
export function judgeGrowth(samples: readonly number[]): Growth {
  const third = Math.max(1, Math.floor(samples.length / 3));
  const mean = (bytes: readonly number[]): number => bytes.reduce((sum, one) => sum + one, 0) / bytes.length;
  const middleBytes = mean(samples.slice(-2 * third, -third));
  const lastBytes = mean(samples.slice(-third));
  return { middleBytes, lastBytes, hasGrown: lastBytes > middleBytes * (1 + tolerance) };
}

// SPDX-License-Identifier: Apache-2.0
import { seededRandom as seededFractions } from '@shortlink/common/seeded-random.ts';

/** Returns a function that generates random integers in [0, n). The sequence depends only on the seed. */
export function seededRandom(seed: number): (n: number) => number {
  const next = seededFractions(seed);
  return (n) => Math.floor(next() * n);
}

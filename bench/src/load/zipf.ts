// SPDX-License-Identifier: Apache-2.0
import { seededRandom } from '@shortlink/common/seeded-random.ts';

/** Draws ranks from 0 to `count` - 1 according to Zipf's law: the frequency of the n-th rank is proportional to 1/n. */
export function zipfRanks(count: number, seed: number): () => number {
  const random = seededRandom(seed);
  let total = 0;
  const sums = Float64Array.from({ length: count }, (_, rank) => (total += 1 / (rank + 1)));
  return () => {
    const drawn = random() * total;
    let [low, high] = [0, count - 1];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sums[middle] ?? total) <= drawn) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}

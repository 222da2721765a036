// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';

/** Returns the median: the middle value, or the average of the two middle ones. */
export function median(values: readonly number[]): number {
  assert(values.length > 0, 'the median needs at least one value');
  const sorted = values.toSorted((a, b) => a - b);
  const half = Math.floor(sorted.length / 2);
  const upper = defined(sorted[half], 'the upper middle value');
  return sorted.length % 2 === 1 ? upper : (defined(sorted[half - 1], 'the lower middle value') + upper) / 2;
}

/** Returns half the range of the values, as a fraction of their median. */
export function spread(values: readonly number[]): number {
  return (Math.max(...values) - Math.min(...values)) / 2 / median(values);
}

/**
 * Runs the systems sequentially, once per round, so that a change in the machine's speed affects all of them. The order
 * is reversed after each round, so that no system always has the same predecessor.
 */
export async function interleave<T>(
  contenders: readonly ((round: number) => Promise<T>)[],
  rounds: number,
): Promise<readonly (readonly T[])[]> {
  const results: T[][] = contenders.map(() => []);
  for (let round = 0; round < rounds; round++) {
    const order = contenders.map((run, index) => ({ run, index }));
    if (round % 2 === 1) order.reverse();
    for (const { run, index } of order) results[index]?.push(await run(round));
  }
  return results;
}

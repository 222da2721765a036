// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { SeededRandom } from './seeded-random.ts';

test('the same seed gives the same random values', () => {
  const draws = (seed: number): unknown => {
    const random = new SeededRandom(seed);
    return [random.fraction(), [...random.bytes(4)], random.shuffle([1, 2, 3, 4, 5])];
  };
  expect(draws(7)).toEqual(draws(7));
  expect(draws(7)).not.toEqual(draws(8));
  const many = Array.from(
    { length: 1000 },
    (
      (random) => () =>
        random.fraction()
    )(new SeededRandom(1)),
  );
  expect(Math.min(...many)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...many)).toBeLessThan(1);
  const mean = many.reduce((sum, one) => sum + one, 0) / many.length;
  expect(mean).toBeCloseTo(0.5, 1);
});

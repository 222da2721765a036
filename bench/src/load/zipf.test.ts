// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { zipfRanks } from './zipf.ts';

it('draws rank n with a frequency that is proportional to 1/n', () => {
  const ranks = Array.from({ length: 100_000 }, zipfRanks(4, 1));
  const percent = (rank: number) => Math.round(ranks.filter((drawn) => drawn === rank).length / 1000);
  expect([0, 1, 2, 3, 4].map(percent)).toEqual([48, 24, 16, 12, 0]);
});

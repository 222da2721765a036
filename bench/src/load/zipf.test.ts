// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { zipfRanks } from './zipf.ts';

it('draws the n-th rank 1/n times as often as the first', () => {
  const ranks = Array.from({ length: 100_000 }, zipfRanks(4, 1));
  const percent = (rank: number) => Math.round(ranks.filter((drawn) => drawn === rank).length / 1000);
  expect([0, 1, 2, 3, 4].map(percent)).toEqual([48, 24, 16, 12, 0]);
});

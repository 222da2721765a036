// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { zipfRanks } from './zipf.ts';

it('draws rank n with a frequency that is proportional to 1/n', () => {
  const ranks = Array.from({ length: 100_000 }, zipfRanks(4, 1));
  const percent = (rank: number) => Math.round(ranks.filter((drawn) => drawn === rank).length / 1000);
  expect([0, 1, 2, 3, 4].map(percent)).toEqual([48, 24, 16, 12, 0]);
});

it('draws each order of magnitude equally often, even among a billion ranks', () => {
  const ranks = Array.from({ length: 100_000 }, zipfRanks(1e9, 1));
  const percent = (digits: number) => Math.round(ranks.filter((rank) => String(rank).length === digits).length / 1000);
  expect([5, 6, 7, 8, 9, 10].map(percent)).toEqual([11, 11, 11, 11, 11, 0]);
});

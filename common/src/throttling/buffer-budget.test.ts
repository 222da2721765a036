// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { BufferBudget } from './buffer-budget.ts';

test.each([
  { sizes: [8, 8, 8, 8], spareBytes: 1000, closed: [0, 1] },
  { sizes: [500, 5, 5], spareBytes: 1000, closed: [] },
  { sizes: [500, 5, 5], spareBytes: 100, closed: [0] },
])('of $sizes with a share of 10 and $spareBytes spare bytes, $closed are closed', ({ sizes, spareBytes, closed }) => {
  const budget = new BufferBudget(8, { spareBytes: () => spareBytes, shareBytes: 10 });
  const seen = new Set<number>();
  budget.cover(() => sizes.map((bytes, index) => ({ bytes, close: () => void seen.add(index) })));
  budget.charge(sizes.reduce((sum, bytes) => sum + bytes));
  expect(seen).toEqual(new Set(closed));
});

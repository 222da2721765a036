// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { splitAtAnchor } from './retention-window.ts';

const dayMs = 86_400_000;

it.each([
  { clock: 'correct', days: [99, 95, 92, 91, 90], expired: [91, 90] },
  { clock: 'behind', days: [99, 1, 95, 92, 91], expired: [91] },
  { clock: 'behind', days: [1, 99, 95], expired: [] },
  { clock: 'ahead', days: [99, 400, 92, 399, 91], expired: [399, 91] },
])('with a clock that was $clock, a week’s window on day 100 drops $expired of $days', ({ days, expired }) => {
  const listed = days.map((day, i) => ({ name: String(day), sequence: days.length - i, modifiedMs: day * dayMs }));
  expect(splitAtAnchor(listed, 93 * dayMs, 100 * dayMs).expired.map(({ name }) => Number(name))).toEqual(expired);
});

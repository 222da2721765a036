// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { judgeGrowth } from './growth.ts';

test('the growth check ignores the warm-up and small differences between samples', () => {
  expect(judgeGrowth([50, 150, 190, 210, 220, 200])).toEqual({ middleBytes: 200, lastBytes: 210, hasGrown: false });
});

test('the growth check detects a steady increase', () => {
  expect(judgeGrowth([100, 110, 120, 130, 140, 150]).hasGrown).toBe(true);
});

// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';

/** Returns the seeds of the full tier: those in HISTORY_SEEDS=A..B, or else `count` seeds from FIRST_SEED. */
export function fullTierSeeds(count: number): readonly number[] {
  const start = Number(process.env['FIRST_SEED'] ?? 1);
  const [first = start, last = first] = process.env['HISTORY_SEEDS']?.split('..').map(Number) ?? [
    start,
    start + count - 1,
  ];
  assert(first <= last, 'HISTORY_SEEDS must have the form A..B');
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

/** On real nodes, these steps would take most of the time in CI. */
export const restarts: readonly string[] = ['changePublicUrl', 'changeProvider'];

// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { allMarks, Coverage } from './checkers/coverage.ts';
import { Summary } from './summary.ts';

it('sums the totals of all seeds, and lists the coverage marks that no seed reached', () => {
  const [first, second] = [new Coverage(), new Coverage()];
  first.counted('merged');
  second.logged('1 became leader at term 2');
  second.logged('3 became leader at term 3');
  const summary = new Summary();
  for (const { counts: marks } of [first, second])
    summary.add({ simulatedUs: 1_800_000_000, events: 500, operations: 1_500, faults: 45, violations: 0, marks });
  expect(summary.missedMarks).toHaveLength(allMarks.length - 2);
  expect(summary.missedMarks).not.toContain('chunks are merged');
  const lines = summary.describe({ cpuSeconds: 2, seconds: 1 }).split('\n');
  expect(lines.shift()).toContain(`2 of ${allMarks.length} marked branches taken; never: `);
  expect(lines).toEqual([
    'per simulated minute: 50.0 client operations, 1.5 faults',
    '2 leader changes, 0 expired leases',
    '1000 events, 1000 per second, 500 per CPU second',
    '2 seeds, 1.00 simulated hours, 0 violations',
    '',
  ]);
});

it('a coverage goal requires both its named marks and its number of marks', () => {
  const coverage = new Coverage();
  coverage.counted('merged');
  coverage.counted('collected');
  coverage.servedUnderLeases(0);
  const summary = new Summary();
  summary.add({ simulatedUs: 1, events: 1, operations: 1, faults: 0, violations: 0, marks: coverage.counts });
  expect(summary.shortfall({ marks: ['chunks are merged'], minMarks: 2 })).toBeUndefined();
  expect(summary.shortfall({ marks: [], minMarks: 3 })).toBe('the seeds reached 2 marks, but 3 are required');
  expect(summary.shortfall({ marks: ['a shard is split'], minMarks: 0 })).toBe('no seed reached: a shard is split');
});

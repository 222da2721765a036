// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { BasicStatus } from '../../core/raft/status.ts';
import { LearnerLags } from './learner-lags.ts';

it("reports a learner's lag as the age of its oldest missing entry, even after a long outage", () => {
  let commit = 0;
  const raw = {
    ackedIndex: (id: number) => (id === 4 ? 10 : commit - 2),
    basicStatus: () => ({ hardState: { commit } }) as BasicStatus,
  };
  const lags = new LearnerLags(raw, { isResponsive: (id) => id !== 4 });
  while (commit < 1000) lags.tick([4, 5], ++commit * 100);
  expect(lags.report(100_000)).toEqual([
    { id: 4, lagEntries: 990, lagMs: 98_900, isResponding: false },
    { id: 5, lagEntries: 2, lagMs: 100, isResponding: true },
  ]);
  lags.tick([], 100_100);
  expect(lags.report(100_100)).toEqual([]);
});

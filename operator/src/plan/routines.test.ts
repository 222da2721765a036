// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { PodState } from './observed.ts';
import { observe, plan, pod } from './testing/examples.ts';

const cutOff = { isReady: false, isProbeReady: true, cutOffSinceMs: -60_000 };

function routing(...changes: readonly Partial<PodState>[]): readonly string[] {
  const pods = changes.map((change, i) => pod(i, { isRouted: true, ...change }));
  return plan({ ...observe(3), pods }).routines.flatMap((routine) =>
    routine.kind === 'routePod' ? `${routine.pod} ${routine.isRouted}` : [],
  );
}

it('withdraws a pod only after one with a quorum has returned', () => {
  expect(routing(cutOff, { isRouted: false }, { isRouted: false })).toEqual(['links-1 true', 'links-2 true']);
  expect(routing(cutOff, {}, { isRouted: false })).toEqual(['links-0 false', 'links-2 true']);
});

it('does not return a withdrawn pod that restarts, until it has a quorum', () => {
  expect(routing({ isReady: false, isProbeReady: false, isRouted: false }, {}, {})).toEqual([]);
});

it('has no routine but the routing while the cluster is paused', () => {
  const due = { domains: ['a.example'], backupDueMs: -1 };
  const kinds = (isPaused: boolean) => plan(observe(3), { ...due, isPaused }).routines.map(({ kind }) => kind);
  expect([kinds(false), kinds(true)]).toEqual([['syncDomains', 'startBackup'], []]);
});

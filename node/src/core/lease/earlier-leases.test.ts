// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { EarlierLeases } from './earlier-leases.ts';
import { leaseLengthMs } from './lease-times.ts';

const startMs = 1000;
const laterMs = startMs + leaseLengthMs;

function group(acked: Record<number, number>) {
  const known = new Map(Object.entries(acked).map(([id, index]) => [Number(id), index]));
  const leases = new EarlierLeases({ members: () => known.keys(), ackedIndex: (id) => known.get(id) }, startMs);
  leases.becomeLeader();
  for (const id of [1, 2, 3]) leases.markGatewayFree(id);
  return { known, leases };
}

it('a new leader makes a change visible once each member has acknowledged it or has reported holding no lease', () => {
  const { known, leases } = group({ 1: 9, 2: 8, 3: 0 });
  expect(leases.ackedByAll(laterMs)).toBe(0);
  known.set(3, 7);
  expect(leases.ackedByAll(laterMs)).toBe(7);
  leases.markLeaseFree(3);
  expect(leases.ackedByAll(laterMs)).toBe(8);
  // Another leader may have granted a lease to a member since this replica was last the leader.
  leases.becomeLeader();
  for (const id of [1, 2, 3]) {
    expect(leases.ackedByAll(laterMs)).toBe(0);
    leases.markGatewayFree(id);
  }
  expect(leases.ackedByAll(laterMs)).toBe(7);
});

it('a new leader delays changes for one lease duration after a restart, a snapshot or the removal of a member', () => {
  const { known, leases } = group({ 1: 9, 2: 9 });
  expect(leases.ackedByAll(laterMs - 1)).toBe(0);
  expect(leases.ackedByAll(laterMs)).toBe(9);
  known.set(3, 9);
  leases.reconfigured(laterMs);
  expect(leases.ackedByAll(laterMs)).toBe(9);
  known.delete(3);
  leases.reconfigured(laterMs);
  expect(leases.ackedByAll(laterMs + leaseLengthMs - 1)).toBe(0);
  expect(leases.ackedByAll(laterMs + leaseLengthMs)).toBe(9);
  leases.replaced(laterMs + leaseLengthMs);
  expect(leases.ackedByAll(laterMs + leaseLengthMs)).toBe(0);
});

// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { LeaseEligibility } from './lease-eligibility.ts';

/** Returns the state after one second in which the leader made one log entry visible per millisecond. */
function afterOneSecond(): LeaseEligibility {
  const eligibility = new LeaseEligibility();
  for (let nowMs = 100; nowMs <= 1000; nowMs += 100) eligibility.tick(nowMs, nowMs);
  return eligibility;
}

const leader = { released: 1000, lastIndex: 1010 };

it.each([
  { acked: 900, roundTripMs: 0, delayMs: undefined, isAdmitted: true },
  { acked: 899, roundTripMs: 0, delayMs: undefined, isAdmitted: false },
  { acked: 600, roundTripMs: 300, delayMs: undefined, isAdmitted: true },
  { acked: 599, roundTripMs: 300, delayMs: undefined, isAdmitted: false },
  { acked: 1000, roundTripMs: 0, delayMs: 200, isAdmitted: false },
  { acked: 1000, roundTripMs: 300, delayMs: 499, isAdmitted: true },
  { acked: 1000, roundTripMs: 300, delayMs: 500, isAdmitted: false },
])(
  "a replica's round-trip time is added to the maximum lag that still allows a lease: %j",
  ({ isAdmitted, ...applicant }) => {
    expect(afterOneSecond().admits({ id: 2, ...applicant }, leader)).toBe(isAdmitted);
  },
);

it('a lagging replica gets no lease until it has acknowledged all entries that were visible when it fell behind', () => {
  const eligibility = afterOneSecond();
  const admits = (acked: number) => eligibility.admits({ id: 2, acked, roundTripMs: 0, delayMs: undefined }, leader);
  expect([admits(1), admits(999), admits(1000)]).toEqual([false, false, true]);
});

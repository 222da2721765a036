// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { jointCommittedIndex } from '../raft/quorum/joint.ts';
import { LeaseGrantor } from './lease-grantor.ts';
import type { LeaseRequest } from './lease-message.ts';
import { leaseLengthMs } from './lease-times.ts';

/**
 * Creates the lease grantor of replica 1, which is the leader. Also returns a map from each member to its acknowledged
 * index.
 */
function leader(incoming: readonly number[], outgoing: readonly number[] = []) {
  const acked = new Map<number, number>();
  const grantor = new LeaseGrantor(1, {
    ackedIndex: (id) => acked.get(id),
    quorumValue: (valueOf) => jointCommittedIndex({ incoming, outgoing }, { ackedIndex: valueOf }),
  });
  return { grantor, acked };
}

function requestOf(from: number, round: number, requestId = 1): LeaseRequest {
  return { kind: 'ask', from, to: 1, term: 2, ask: requestId, round };
}

it('a leader grants no lease until a quorum has confirmed its leadership', () => {
  const { grantor } = leader([1, 2, 3]);
  grantor.recordRequest(requestOf(2, 0));
  expect(grantor.grant(requestOf(2, 0), 1000)).toBe(0);
  const round = grantor.newRound(1000);
  grantor.recordRequest(requestOf(2, round));
  expect(grantor.grant(requestOf(2, round), 1300)).toBe(leaseLengthMs - 300);
});

it('renewals cannot extend a lease beyond one lease duration after the last round that a quorum confirmed', () => {
  const { grantor } = leader([1, 2, 3, 4, 5]);
  const round = grantor.newRound(1000);
  for (const id of [2, 3]) grantor.recordRequest(requestOf(id, round));
  // From now on, only one follower responds, which is not enough for a quorum.
  for (const nowMs of [1500, 2500, 2999]) {
    grantor.recordRequest(requestOf(2, grantor.newRound(nowMs)));
    expect(nowMs + grantor.grant(requestOf(2, 0), nowMs)).toBe(1000 + leaseLengthMs);
  }
  expect(grantor.grant(requestOf(2, 0), 3000)).toBe(0);
});

it('a lease in a joint configuration needs confirmation from both the old and the new quorum', () => {
  const { grantor } = leader([1, 2, 3], [1, 4, 5]);
  const round = grantor.newRound(1000);
  grantor.recordRequest(requestOf(2, round));
  expect(grantor.grant(requestOf(2, round), 1000)).toBe(0);
  grantor.recordRequest(requestOf(5, round));
  expect(grantor.grant(requestOf(2, round), 1000)).toBe(leaseLengthMs);
});

it('changes wait for a lease holder until the lease expires, even if the holder has left the group', () => {
  const { grantor, acked } = leader([1]);
  expect(grantor.ackedByHolders(1000)).toBe(Number.POSITIVE_INFINITY);
  grantor.grant(requestOf(2, 0), 1000);
  grantor.grant(requestOf(9, 0), 1500);
  acked.set(2, 7);
  expect(grantor.ackedByHolders(2999)).toBe(0);
  expect(grantor.ackedByHolders(3000)).toBe(0);
  acked.set(9, 8);
  expect(grantor.ackedByHolders(3000)).toBe(8);
  expect(grantor.ackedByHolders(3500)).toBe(Number.POSITIVE_INFINITY);
});

it('the leader forgets a lease that its holder gives up, unless the holder has since been granted a newer lease', () => {
  const { grantor } = leader([1]);
  grantor.grant(requestOf(2, 0, 5), 1000);
  grantor.returned(2, 4);
  expect(grantor.ackedByHolders(1000)).toBe(0);
  grantor.returned(2, 5);
  expect(grantor.ackedByHolders(1000)).toBe(Number.POSITIVE_INFINITY);
});

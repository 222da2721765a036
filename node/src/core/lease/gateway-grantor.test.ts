// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { ChangeLog } from './change-log.ts';
import { GatewayGrantor } from './gateway-grantor.ts';
import type { GatewayGrant, GatewayPoll } from './gateway-message.ts';
import { leaseLengthMs, slowReplicaMs } from './lease-times.ts';

/** Returns a leader that has granted one lease at time 0. */
function leader() {
  const changes = new ChangeLog();
  const authority = { term: 2, endMs: 1500, settled: 10, timeMs: 0 };
  const grantor = new GatewayGrantor(changes, () => authority, 0);
  const responses: (GatewayGrant | undefined)[] = [];
  const poll = (nowMs: number, more: Partial<GatewayPoll> = {}): void => {
    const request = { kind: 'poll', id: 1, term: 2, acked: 10, settled: 10, ...more } as const;
    grantor.receive(request, (grant) => void responses.push(grant), nowMs);
    grantor.notify(nowMs);
  };
  poll(0, { term: 0, acked: 0 });
  return { changes, authority, grantor, responses, poll };
}

it('a lease ends with the leader’s authority, and cannot be renewed after its expiry', () => {
  const { authority, grantor, responses, poll } = leader();
  grantor.tick(1499);
  expect(grantor.ackedByHolders(2)).toBe(10);
  grantor.tick(1500);
  expect(grantor.ackedByHolders(2)).toBe(Infinity);
  authority.endMs = 3000;
  poll(1500);
  expect(responses.map((grant) => grant?.durationMs)).toEqual([1500, undefined]);
  // The replica may have granted other leases before it started.
  expect([leaseLengthMs - 1, leaseLengthMs].map((nowMs) => grantor.mayHaveHolders(nowMs))).toEqual([true, false]);
});

it('a change is acknowledged by the next poll, which is denied if it is late', () => {
  const { changes, grantor, responses, poll } = leader();
  changes.add({ index: 12, buckets: new Set([7]) });
  poll(0);
  expect(grantor.ackedByHolders(2)).toBe(10);
  poll(slowReplicaMs, { acked: 12 });
  expect(grantor.ackedByHolders(2)).toBe(12);
  expect(responses.map((grant) => grant?.changing)).toEqual([[], [7], undefined]);
});

it('a lease from an earlier term is revoked, and delays all changes until it is returned', () => {
  const { authority, grantor, responses, poll } = leader();
  authority.term = 4;
  poll(0);
  expect([responses.slice(1), grantor.ackedByHolders(4)]).toEqual([[undefined], 0]);
  grantor.receive({ kind: 'return', id: 1 }, () => {}, 0);
  expect(grantor.ackedByHolders(4)).toBe(Infinity);
});

it('reports either all links that a gateway has missed, or that they are unknown', () => {
  const changes = new ChangeLog();
  for (let index = 1; index <= 5; index++) {
    changes.add({ index, buckets: new Set(Array.from({ length: 1000 }, (_, i) => i)) });
    changes.takeUpTo(index);
  }
  expect([2, 3, 4, 5].map((index) => changes.settledBucketsAfter(index)?.length)).toEqual([undefined, 2000, 1000, 0]);
});

// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { LeaseHolder } from './lease-holder.ts';
import type { LeaseGrant } from './lease-message.ts';
import { renewIntervalMs, driftMarginMs } from './lease-times.ts';

const term = 3;

function grantOf(requestId: number, more: Partial<LeaseGrant> = {}): LeaseGrant {
  return {
    kind: 'grant',
    from: 1,
    to: 2,
    term,
    ask: requestId,
    round: 1,
    durationMs: 2000,
    lastIndex: 10,
    released: 10,
    ...more,
  };
}

it("a lease becomes valid once the grant's log index is settled, and expires early by the clock drift margin", () => {
  const holder = new LeaseHolder(1);
  const { ask } = holder.ask(term, 1000);
  holder.granted(grantOf(ask));
  holder.settled(9, 1100);
  expect(holder.lease(1100)).toBeUndefined();
  holder.settled(10, 1200);
  expect(holder.lease(1200)).toEqual({ number: 1, endMs: 1000 + 2000 - driftMarginMs });
  expect(holder.lease(2600)).toBeUndefined();
});

it('a lease keeps its number if it is renewed in time, and gets a new number after an expiry', () => {
  const holder = new LeaseHolder(1);
  const renew = (atMs: number): void => {
    holder.granted(grantOf(holder.ask(term, atMs).ask));
    holder.settled(10, atMs);
  };
  renew(1000);
  renew(2000);
  expect(holder.lease(2000)?.number).toBe(1);
  renew(3600);
  expect(holder.lease(3600)?.number).toBe(2);
});

it('a lease holder ignores a grant for another term or another request', () => {
  const holder = new LeaseHolder(1);
  const { ask } = holder.ask(term, 1000);
  holder.granted(grantOf(ask, { term: term - 1 }));
  holder.granted(grantOf(ask + 1));
  holder.settled(10, 1000);
  expect(holder.lease(1000)).toBeUndefined();
  expect(new LeaseHolder(2).ask(term, 1000).ask).not.toBe(ask);
});

it('a lease holder repeats its request immediately if the leader needs a confirmation or the leader has changed', () => {
  const holder = new LeaseHolder(1);
  const first = holder.ask(term, 1000);
  expect(first.round).toBe(0);
  expect(holder.granted(grantOf(first.ask, { durationMs: 0, round: 7 }))).toBe(true);
  const second = holder.ask(term, 1001);
  expect(second.round).toBe(7);
  expect(holder.granted(grantOf(second.ask, { durationMs: 0, round: 8 }))).toBe(false);
  expect(holder.isDue(term, 1001 + renewIntervalMs - 1)).toBe(false);
  expect(holder.isDue(term, 1001 + renewIntervalMs)).toBe(true);
  expect(holder.isDue(term + 1, 1002)).toBe(true);
  expect(holder.ask(term + 1, 1002).round).toBe(0);
});

it('end() gives up the lease immediately, and returns the request ID so that the leader can forget the grant', () => {
  const holder = new LeaseHolder(1);
  const { ask } = holder.ask(term, 1000);
  holder.granted(grantOf(ask));
  holder.settled(10, 1000);
  expect(holder.end()).toBe(ask);
  expect(holder.lease(1001)).toBeUndefined();
  expect(holder.end()).toBe(0);
});

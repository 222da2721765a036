// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { proposeHousekeeping } from './housekeeping.ts';
import type { HousekeepingReplica } from './housekeeping.ts';
import type { Router } from './router.ts';

/** Creates a shard leader that always has housekeeping to propose. Its log has 10 applied entries. */
function startLeader() {
  const log = { lastIndex: 10, appliedIndex: 10 };
  /** Records whether each call to the state machine's `housekeeping` requested a search for expired links. */
  const searches: boolean[] = [];
  const responses: ((reply: Uint8Array | undefined) => void)[] = [];
  const machine = {
    get appliedIndex() {
      return log.appliedIndex;
    },
    housekeeping: (_nowMs: number, collects: boolean) => {
      searches.push(collects);
      return new Uint8Array(1);
    },
  };
  const replica: HousekeepingReplica = {
    shard: 1,
    isLeader: true,
    housekeepingIndex: 0,
    isCollectionDue: false,
    machine,
    status: () => log,
  };
  const call: Router['call'] = async () => new Promise((resolve) => void responses.push(resolve));
  return {
    log,
    replica,
    call,
    searches,
    /** Runs one round, and returns the total number of proposals so far. */
    round: (collects = false) => {
      proposeHousekeeping({ byShard: new Map([[1, replica]]) }, { call }, { nowMs: 1, collects, isDue: true });
      return responses.length;
    },
    respond: async (reply: Uint8Array | undefined) => {
      responses.at(-1)?.(reply);
      await new Promise((resolve) => setImmediate(resolve));
    },
  };
}

it('proposes housekeeping again only after the previous commands have been applied', async () => {
  const leader = startLeader();
  expect([leader.round(), leader.round()]).toEqual([1, 1]);
  leader.log.lastIndex = 11;
  expect(leader.round()).toBe(1);
  leader.log.appliedIndex = 11;
  await leader.respond(new Uint8Array(0));
  expect(leader.round()).toBe(2);
});

it("if a proposal's request fails, still waits for that proposal to be applied before proposing again", async () => {
  const leader = startLeader();
  leader.round();
  leader.log.lastIndex = 11;
  await leader.respond(undefined);
  expect(leader.round()).toBe(1);
  leader.log.appliedIndex = 11;
  expect(leader.round()).toBe(2);
});

it('does not wait for housekeeping entries that another leader has overwritten', async () => {
  const leader = startLeader();
  leader.round();
  leader.log.lastIndex = 15;
  await leader.respond(undefined);
  Object.assign(leader.log, { lastIndex: 12, appliedIndex: 12 });
  expect(leader.round()).toBe(2);
});

it('postpones the search for expired links until other housekeeping has finished', async () => {
  const leader = startLeader();
  leader.round();
  leader.round(true);
  expect(leader.searches).toEqual([false]);
  await leader.respond(new Uint8Array(0));
  leader.round();
  await leader.respond(new Uint8Array(0));
  leader.round();
  expect(leader.searches).toEqual([false, true, false]);
});

it('between the regular intervals, requests housekeeping only from shards that have urgent work', () => {
  const [idle, busy] = [startLeader(), startLeader()];
  const urgent = { ...busy.replica, shard: 2, machine: { ...busy.replica.machine, hasUrgentHousekeeping: true } };
  const byShard = new Map([idle.replica, urgent].map((replica) => [replica.shard, replica]));
  proposeHousekeeping({ byShard }, busy, { nowMs: 1, collects: false, isDue: false });
  expect([idle.searches, busy.searches]).toEqual([[], [false]]);
});

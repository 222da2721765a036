// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { expect, it, vi } from 'vitest';
import { testBalancing } from '../../core/balance/testing/settings.ts';
import { decodeJson, encodeJson } from '../../core/cluster/map-codec.ts';
import { FakeGroups } from '../../core/cluster/testing/fake-groups.ts';
import { formed, nodeInfo, run } from '../../core/cluster/testing/maps.ts';
import { silentObserver } from '../contract/engine-observer.ts';
import type { InternalRequest } from '../host/router.ts';
import type { GroupCommand } from './group-control.ts';
import { MembershipDriver } from './membership-driver.ts';

/** Runs a membership driver that observes fake groups. Requests other than `observe` are recorded but not executed. */
class Driven {
  readonly sent: { readonly shard: ShardId; readonly content: unknown }[] = [];
  /** The term in which the node leads the meta group. */
  term: number | undefined = 1;
  hasUnapplied = false;
  onObserve: (command: GroupCommand) => void = () => {};
  onSend: () => void = () => {};
  readonly driver: MembershipDriver;
  readonly #groups: FakeGroups;

  constructor(groups: FakeGroups) {
    this.#groups = groups;
    this.driver = new MembershipDriver({
      map: () => groups.map,
      leadership: () => (this.term === undefined ? undefined : { term: this.term, liveness: groups.liveness() }),
      hasUnapplied: () => this.hasUnapplied,
      router: {
        call: async (request) => this.#respond(request),
        submit: async (request) => this.#respond(request) ?? 'unavailable',
      },
      diskSpace: { wasFull: () => false },
      clock: { nowMs: () => 0, monotonicMs: () => 0 },
      isAnyHeld: () => false,
      balancing: testBalancing,
      drainUploadMs: 0,
      removalNoticeMs: 0,
      observer: silentObserver,
    });
  }

  #respond({ kind, shard, payload }: InternalRequest): Uint8Array | undefined {
    const content = decodeJson(payload);
    if (kind === 'control' && (content as GroupCommand).type === 'observe') {
      this.onObserve(content as GroupCommand);
      const report = this.#groups.observe().find((group) => group.shard === shard);
      return report === undefined ? undefined : encodeJson(report);
    }
    this.sent.push({ shard, content });
    this.onSend();
    return undefined;
  }
}

/**
 * Returns groups with one voter each. The cluster map assigns each group a second replica on node n1, but that replica
 * has not joined yet.
 */
function growing(): FakeGroups {
  const groups = new FakeGroups(run(formed({ nodes: 1, shards: 2 }), { type: 'putNode', node: nodeInfo('n1') }));
  for (const { action } of groups.plan()) groups.act(action);
  return groups;
}

/**
 * Returns groups whose new replica is on an unresponsive node, so that the next step for each group is `removeReplica`.
 */
function givingUp(): FakeGroups {
  const groups = growing();
  groups.silent.add('n1');
  return groups;
}

it('sends each configuration change together with the configuration that the group last reported (P-I11)', async () => {
  const groups = growing();
  const { driver, sent } = new Driven(groups);
  await driver.attempt();
  expect(sent).toHaveLength(3);
  expect(sent).toMatchObject(
    groups.observe().map(({ shard, confState }) => ({ shard, content: { type: 'confChange', observed: confState } })),
  );
});

it.each([
  ['continues its round while the node leads the meta group', 1, 3],
  ['stops its round when the node loses meta group leadership (P-I12)', undefined, 1],
  ['stops its round if the node has been re-elected in a later term (P-I12)', 3, 1],
])('the membership driver %s', async (_name, term, count) => {
  const driven = new Driven(givingUp());
  driven.onSend = () => void (driven.term = term);
  await driven.driver.attempt();
  expect(driven.sent).toMatchObject(Array.from({ length: count }, () => ({ content: [{ type: 'removeReplica' }] })));
});

it('does not act on observations from an earlier term (P-I12)', async () => {
  const driven = new Driven(givingUp());
  driven.onObserve = () => void (driven.term = 3);
  await driven.driver.attempt();
  expect(driven.sent).toEqual([]);
});

it('changes no group while the meta group has unapplied entries, because they may remove a replica (P-I12)', async () => {
  const driven = new Driven(growing());
  driven.hasUnapplied = true;
  await driven.driver.attempt();
  expect(driven.sent).toEqual([]);
  driven.hasUnapplied = false;
  await driven.driver.attempt();
  expect(driven.sent).toHaveLength(3);
});

it("does not remove a voter because of a deposed leader's report (P-I13)", async () => {
  const groups = growing();
  const early = groups.observe().map((group) => ({ ...group, commit: group.commit - 1 }));
  groups.settle();
  const { driver, sent } = new Driven(groups);
  await driver.attempt();
  vi.spyOn(groups, 'observe').mockReturnValue(early);
  await driver.attempt();
  expect(sent).toEqual([]);
});

function needsQuorum(command: GroupCommand): boolean {
  return command.type === 'observe' && command.needsQuorum === true;
}

it.each(['the new leader', 'no replica'])(
  "if %s responds to the quorum check, a deposed leader's report does not remove a voter (P-I13)",
  async (who) => {
    const groups = growing();
    const early = groups.observe();
    groups.settle();
    const confirmed = who === 'no replica' ? [] : groups.observe();
    const driven = new Driven(groups);
    driven.onObserve = (command) =>
      void vi.spyOn(groups, 'observe').mockReturnValue(needsQuorum(command) ? confirmed : early);
    await driven.driver.attempt();
    expect(driven.sent).toEqual([]);
  },
);

it('removes no replica if the node loses meta group leadership during a quorum check (P-I12)', async () => {
  const driven = new Driven(givingUp());
  driven.onObserve = (command) => void (driven.term = needsQuorum(command) ? 3 : driven.term);
  await driven.driver.attempt();
  expect(driven.sent).toEqual([]);
});

it('does not request a quorum check while there is nothing to remove', async () => {
  const groups = growing();
  groups.settle();
  const driven = new Driven(groups);
  const commands: GroupCommand[] = [];
  driven.onObserve = (command) => void commands.push(command);
  await driven.driver.attempt();
  expect(commands).toEqual(groups.shards().map(() => ({ type: 'observe' })));
});

it.each([
  [{ type: 'denyTokens', ids: ['aaaaaaaaaaaaaaaa.1.2.aaaaaaaaaaaa'], nowMs: 0 }, 3],
  [{ type: 'putNode', node: nodeInfo('n2'), supportedLevel: newestLevel }, 0],
] as const)(
  "a new cluster map interrupts the driver's round only if the membership has changed (case %#)",
  async (command, count) => {
    const groups = growing();
    groups.state = run(groups.state, { type: 'raiseLevel', to: newestLevel, members: ['n0', 'n1'] });
    const { epoch } = groups.map;
    const driven = new Driven(groups);
    driven.onObserve = () => void (groups.state = run(groups.state, command));
    await driven.driver.attempt();
    expect([groups.map.epoch, driven.sent.length]).toEqual([epoch + 1, count]);
  },
);

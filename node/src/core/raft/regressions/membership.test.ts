// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import { decodeConfChangeEntry, encodeConfChangeEntry } from '../model/conf-change-codec.ts';
import { confChangeV1, confChangeV2, leaveJointChange } from '../model/conf-change.ts';
import type { Message } from '../model/types.ts';
import { entriesOf, loneMember, messageFrom, sent, tickTimes, winElection } from '../testing/harness.ts';
import { firstViolation, mutants, runMutant } from '../testing/mutants.ts';
import { bytes, emptyStorage, Member, Network, votersOnly } from '../testing/network.ts';

describe('a leader that is removed or demoted (etcd#11038, raft#77, raft-rs#584, cockroach#105578)', () => {
  it.each(['removeNode', 'addLearnerNode'] as const)('stops sending heartbeats after %s', (type) => {
    const network = new Network([1, 2, 3], { stepDownOnRemoval: true });
    const leader = network.elect(1);
    leader.node.proposeConfChange(confChangeV1(type, 1));
    network.settle();
    tickTimes(leader, 30);
    expect(leader.drain()).toEqual([]);
    expect(leader.node.basicStatus()).toMatchObject({ role: 'follower', lead: 0 });
  });

  it('continues to lead while the joint configuration still contains it', () => {
    const network = new Network([1, 2, 3], { stepDownOnRemoval: true });
    const leader = network.elect(1);
    const changes = [
      { type: 'removeNode', nodeId: 1 },
      { type: 'addLearnerNode', nodeId: 2 },
    ] as const;
    leader.node.proposeConfChange(confChangeV2(changes, { transition: 'jointExplicit' }));
    network.settle();
    expect(leader.node.status()).toMatchObject({
      role: 'leader',
      confState: { voters: [3], votersOutgoing: [1, 2, 3], learnersNext: [2] },
    });
    leader.node.proposeConfChange(leaveJointChange);
    network.settle();
    expect(leader.node.basicStatus().role).toBe('follower');
    expect(network.get(2).node.status().confState).toEqual({ ...votersOnly([3]), learners: [2] });
  });
});

describe('removing the leader of a two-member group (etcd#10563, redpanda#3055)', () => {
  const commitsNewEntries = (message: Message): boolean => message.type === 'MsgApp' && message.entries.length === 0;

  it('if the removed leader does not step down, the remaining replica learns of the removal', () => {
    const network = new Network([1, 2]);
    const leader = network.elect(1);
    network.lose = commitsNewEntries;
    leader.node.proposeConfChange(confChangeV1('removeNode', 1));
    network.settle();
    expect(network.get(2).node.status().confState.voters).toEqual([1, 2]);
    leader.node.tick();
    network.settle();
    expect(network.get(2).node.status().confState.voters).toEqual([2]);
    network.isolate(1);
    expect(network.elect(2).node.basicStatus().role).toBe('leader');
  });

  it('if the removed leader steps down, its vote elects the remaining replica', () => {
    const network = new Network([1, 2], { stepDownOnRemoval: true, preVote: true, checkQuorum: true });
    const leader = network.elect(1);
    network.lose = commitsNewEntries;
    leader.node.proposeConfChange(confChangeV1('removeNode', 1));
    network.settle();
    expect(leader.node.basicStatus().role).toBe('follower');
    expect(network.get(2).node.status().confState.voters).toEqual([1, 2]);
    network.heal();
    tickTimes(network.get(2), 10);
    network.settle();
    expect(network.get(2).node.status()).toMatchObject({ role: 'leader', confState: { voters: [2] } });
  });

  it('if leadership is transferred first, the remaining replica needs no vote from the removed replica', () => {
    const network = new Network([1, 2], { stepDownOnRemoval: true });
    network.elect(1).node.transferLeader(2);
    network.settle();
    const leader = network.get(2);
    network.lose = commitsNewEntries;
    leader.node.proposeConfChange(confChangeV1('removeNode', 1));
    network.settle();
    network.isolate(1);
    leader.node.propose([bytes('x')]);
    network.settle();
    expect(leader.appliedTexts().at(-1)).toBe('x');
  });
});

describe('configuration changes after a leader change or a restart (copycat#23, camunda#60086, camunda#62837)', () => {
  it('a new leader rejects changes until it has committed an entry in its term and has applied its log', () => {
    const member = winElection(loneMember({ log: [1, 1] }), 2);
    member.node.proposeConfChange(confChangeV1('addNode', 4));
    member.drain();
    const entries = member.storage.entries(4, 5, 1_000);
    expect(typeof entries === 'string' ? [] : entries.map(({ type }) => type)).toEqual(['normal']);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 4 }));
    member.drain();
    member.node.proposeConfChange(confChangeV1('addNode', 4));
    member.drain();
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 5 }));
    member.drain();
    expect(member.node.status().confState.voters).toEqual([1, 2, 3, 4]);
  });

  it('a new leader leaves a joint configuration only after it has committed an entry in its term', () => {
    const joint = { ...votersOnly([1, 2, 4]), votersOutgoing: [1, 2, 3], autoLeave: true };
    const storage = emptyStorage(joint);
    storage.append(entriesOf(1, 1, 1, 1));
    storage.setHardState({ term: 1, vote: 0, commit: 1 });
    // Entries are applied one at a time, which gives a faulty leader the chance to propose the change too early.
    const member = winElection(new Member(1, storage, { maxCommittedSizePerReadyBytes: 1 }), 2);
    const lastIndex = (): number => member.node.basicStatus().lastIndex;
    expect(lastIndex()).toBe(4);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 3 }));
    member.drain();
    expect(lastIndex()).toBe(4);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 4 }));
    member.drain();
    expect(lastIndex()).toBe(5);
    const leave = member.storage.entries(5, 6, 1_000);
    expect(typeof leave === 'string' ? leave : leave.map(decodeConfChangeEntry)).toEqual([leaveJointChange]);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 5 }));
    member.drain();
    expect(member.node.status().confState).toEqual(votersOnly([1, 2, 4]));
  });

  it('a restarted server does not campaign until it has applied the committed configuration changes', () => {
    const storage = emptyStorage(votersOnly([1, 2, 3]));
    storage.append([{ ...encodeConfChangeEntry(confChangeV1('removeNode', 3)), term: 1, index: 1 }]);
    storage.setHardState({ term: 1, vote: 0, commit: 1 });
    const member = new Member(1, storage);
    member.node.campaign();
    expect(member.node.basicStatus().role).toBe('follower');
    member.drain();
    member.node.campaign();
    expect(sent(member, 'MsgVote').map(({ to }) => to)).toEqual([2]);
  });
});

it('the checker detects a replica ID that is reused with an empty disk (openraft FAQ 09-reuse-node-id, tigerbeetle#2767)', () => {
  // The engine never reuses a replica ID (node/src/engine/regressions/replica-ids-are-not-reused.test.ts). This test
  // shows that reuse would violate safety.
  const mutant = mutants.find(({ name }) => name.includes('empty disk'));
  expect(mutant).toBeDefined();
  if (mutant === undefined) return;
  expect(firstViolation(mutant)).toMatch(mutant.violates);
  expect(runMutant(mutant, 'without fault')).toEqual([]);
});

describe('the configuration of a snapshot (swarmkit#238, async-raft#133, canonical/raft#250, dragonboat#187)', () => {
  const confState = {
    voters: [1, 4],
    learners: [5],
    votersOutgoing: [1, 2, 3],
    learnersNext: [2],
    autoLeave: false,
  };

  it('replaces all parts of the follower’s configuration', () => {
    const member = loneMember({ log: [1] });
    const snapshot = { metadata: { confState, index: 9, term: 2 }, data: bytes('state') };
    member.node.step(messageFrom(2, 'MsgSnap', { term: 2, snapshot }));
    expect(member.node.status().confState).toEqual(confState);
    member.drain();
    expect(member.storage.initialState().confState).toEqual(confState);
    const restarted = new Member(1, member.storage);
    expect(restarted.node.status().confState).toEqual(confState);
    restarted.node.campaign();
    expect(sent(restarted, 'MsgVote').map(({ to }) => to)).toEqual([2, 3, 4]);
  });
});

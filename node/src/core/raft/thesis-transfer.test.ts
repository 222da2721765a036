// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import { confChangeV1 } from './model/conf-change.ts';
import { loneMember, messageFrom, sent, tickTimes, winElection } from './testing/harness.ts';
import { bytes, Network, testConfig } from './testing/network.ts';

describe('§3.10 leadership transfer', () => {
  it('makes the current leader drop new proposals', () => {
    const member = winElection(loneMember(), 2);
    member.node.transferLeader(2);
    expect(member.node.propose([bytes('x')])).toBe('proposalDropped');
    expect(member.node.proposeConfChange(confChangeV1('addNode', 4))).toBe('proposalDropped');
  });

  it('first sends the missing entries to the target', () => {
    const member = winElection(loneMember(), 2);
    member.node.transferLeader(2);
    expect(sent(member, 'MsgTimeoutNow')).toEqual([]);
    member.node.step(messageFrom(3, 'MsgAppResp', { term: 1, index: 1 }));
    expect(sent(member, 'MsgTimeoutNow')).toEqual([]);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 1, index: 1 }));
    expect(sent(member, 'MsgTimeoutNow')).toMatchObject([{ to: 2 }]);
  });

  it('makes an up-to-date target campaign at once', () => {
    const member = winElection(loneMember(), 2);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 1, index: 1 }));
    member.drain();
    member.node.transferLeader(2);
    expect(sent(member, 'MsgTimeoutNow')).toMatchObject([{ to: 2, term: 1 }]);
  });

  it('makes the target campaign without delay and without a pre-vote', () => {
    const member = loneMember({ config: { preVote: true, checkQuorum: true } });
    member.node.step(messageFrom(2, 'MsgHeartbeat', { term: 1 }));
    member.node.step(messageFrom(2, 'MsgTimeoutNow', { term: 1 }));
    expect(sent(member, 'MsgVote')).toMatchObject([
      { to: 2, term: 2 },
      { to: 3, term: 2 },
    ]);
  });

  it('succeeds even if the voters have just received a heartbeat (§4.2.3)', () => {
    const member = loneMember({ config: { checkQuorum: true } });
    member.node.step(messageFrom(2, 'MsgHeartbeat', { term: 1 }));
    member.drain();
    member.node.step(messageFrom(3, 'MsgVote', { term: 2 }));
    expect(sent(member, 'MsgVoteResp')).toEqual([]);
    const context = new TextEncoder().encode('CampaignTransfer');
    member.node.step(messageFrom(3, 'MsgVote', { term: 2, context }));
    expect(sent(member, 'MsgVoteResp')).toMatchObject([{ to: 3, reject: false }]);
  });

  it('is aborted after an election timeout, and proposals are accepted again', () => {
    const member = winElection(loneMember(), 2);
    member.node.transferLeader(2);
    tickTimes(member, testConfig.electionTicks - 1);
    expect(member.node.basicStatus().leadTransferee).toBe(2);
    tickTimes(member, 1);
    expect(member.node.basicStatus()).toMatchObject({ role: 'leader', leadTransferee: 0 });
    expect(member.node.propose([bytes('x')])).toBe('ok');
  });

  it('keeps its original deadline if the same target is requested again', () => {
    const member = winElection(loneMember(), 2);
    member.node.transferLeader(2);
    tickTimes(member, testConfig.electionTicks - 1);
    member.node.transferLeader(2);
    tickTimes(member, 1);
    expect(member.node.basicStatus().leadTransferee).toBe(0);
    member.node.transferLeader(2);
    member.node.transferLeader(3);
    expect(member.node.basicStatus().leadTransferee).toBe(3);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 1, index: 1 }));
    expect(sent(member, 'MsgTimeoutNow')).toEqual([]);
  });

  it.each([
    { target: 1, name: 'the leader itself' },
    { target: 9, name: 'an unknown replica' },
    { target: 3, name: 'a learner' },
  ])('is ignored if the target is $name', ({ target }) => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    leader.node.proposeConfChange(confChangeV1('addLearnerNode', 3));
    network.settle();
    leader.node.transferLeader(target);
    network.settle();
    expect(leader.node.basicStatus()).toMatchObject({ role: 'leader', leadTransferee: 0 });
  });

  it('completes automatically after the target has received the missing entries', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    network.isolate(3);
    for (const text of ['a', 'b']) leader.node.propose([bytes(text)]);
    network.settle();
    network.heal();
    leader.node.transferLeader(3);
    network.settle();
    leader.node.tick();
    network.settle();
    expect(network.get(3).node.basicStatus()).toMatchObject({ role: 'leader', hardState: { term: 2 } });
    expect(network.get(3).appliedTexts()).toEqual(['a', 'b']);
  });

  it('is aborted if the target is removed from the group', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    network.isolate(3);
    leader.node.proposeConfChange(confChangeV1('removeNode', 3));
    leader.node.transferLeader(3);
    network.settle();
    expect(leader.node.basicStatus().leadTransferee).toBe(0);
  });

  it('can be requested at a follower, which forwards the request', () => {
    const network = new Network([1, 2, 3]);
    network.elect(1);
    network.get(2).node.transferLeader(3);
    network.settle();
    expect(network.get(3).node.basicStatus().role).toBe('leader');
  });
});

// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import { loneMember, messageFrom, sent, tickTimes, winElection } from './testing/harness.ts';
import { bytes, Network, testConfig } from './testing/network.ts';

const { electionTicks } = testConfig;

describe('§4.2.3 disruptive servers', () => {
  it('are ignored by a follower that has received a heartbeat within the election timeout', () => {
    for (const type of ['MsgVote', 'MsgPreVote'] as const) {
      const member = loneMember({ config: { checkQuorum: true } });
      member.node.step(messageFrom(2, 'MsgHeartbeat', { term: 1 }));
      member.drain();
      tickTimes(member, electionTicks - 1);
      member.node.step(messageFrom(3, type, { term: 5 }));
      expect(member.drain()).toEqual([]);
      expect(member.node.basicStatus()).toMatchObject({ lead: 2, hardState: { term: 1 } });
    }
  });

  it('receive votes again once the follower has not heard from the leader for an election timeout', () => {
    const member = loneMember({ config: { checkQuorum: true, random: () => electionTicks - 1 } });
    member.node.step(messageFrom(2, 'MsgHeartbeat', { term: 1 }));
    member.drain();
    tickTimes(member, electionTicks);
    member.node.step(messageFrom(3, 'MsgVote', { term: 5 }));
    expect(sent(member, 'MsgVoteResp')).toMatchObject([{ to: 3, term: 5, reject: false }]);
  });

  it('do not depose a leader that is in contact with a quorum', () => {
    const network = new Network([1, 2, 3], { checkQuorum: true });
    network.elect(1);
    network.isolate(3);
    for (let attempt = 0; attempt < 5; attempt++) network.elect(3);
    expect(network.get(3).node.basicStatus().hardState.term).toBe(6);
    network.heal();
    network.get(3).node.campaign();
    network.settle();
    expect(network.get(1).node.basicStatus()).toMatchObject({ role: 'leader', hardState: { term: 1 } });
  });
});

describe('§9.6 pre-vote', () => {
  it('a pre-candidate requests votes for the next term without incrementing its term or recording a vote', () => {
    const member = loneMember({ log: [1], config: { preVote: true } });
    tickTimes(member, electionTicks);
    expect(member.node.basicStatus()).toMatchObject({ role: 'preCandidate', hardState: { term: 1, vote: 0 } });
    expect(sent(member, 'MsgPreVote')).toMatchObject([
      { to: 2, term: 2, index: 1, logTerm: 1 },
      { to: 3, term: 2, index: 1, logTerm: 1 },
    ]);
  });

  it('a pre-candidate starts the election once a majority has granted its pre-vote', () => {
    const member = loneMember({ config: { preVote: true } });
    member.node.campaign();
    member.drain();
    member.node.step(messageFrom(3, 'MsgPreVoteResp', { term: 1 }));
    expect(member.node.basicStatus()).toMatchObject({ role: 'candidate', hardState: { term: 1, vote: 1 } });
    expect(sent(member, 'MsgVote').map(({ to }) => to)).toEqual([2, 3]);
  });

  it('if a majority rejects the pre-vote, the pre-candidate becomes a follower in the same term', () => {
    const member = loneMember({ log: [2], config: { preVote: true } });
    member.node.campaign();
    member.drain();
    for (const from of [2, 3]) member.node.step(messageFrom(from, 'MsgPreVoteResp', { term: 2, reject: true }));
    expect(member.node.basicStatus()).toMatchObject({ role: 'follower', hardState: { term: 2, vote: 0 } });
  });

  it('a voter can grant pre-votes to several servers without changing its term, vote or election timer', () => {
    const member = loneMember({ config: { preVote: true } });
    tickTimes(member, electionTicks - 1);
    for (const from of [2, 3]) {
      member.node.step(messageFrom(from, 'MsgPreVote', { term: 1 }));
      expect(sent(member, 'MsgPreVoteResp')).toMatchObject([{ to: from, term: 1, reject: false }]);
    }
    expect(member.node.basicStatus().hardState).toMatchObject({ term: 0, vote: 0 });
    tickTimes(member, 1);
    expect(member.node.basicStatus().role).toBe('preCandidate');
  });

  it("a voter rejects a pre-vote request if the requester's log is behind", () => {
    const member = loneMember({ log: [1, 2], config: { preVote: true } });
    member.node.step(messageFrom(2, 'MsgPreVote', { term: 3, index: 5, logTerm: 1 }));
    expect(sent(member, 'MsgPreVoteResp')).toMatchObject([{ to: 2, term: 2, reject: true }]);
  });

  it('a server that returns from a partition does not disrupt the group', () => {
    for (const preVote of [true, false]) {
      const network = new Network([1, 2, 3], { preVote });
      network.elect(1);
      network.isolate(3);
      for (let tick = 0; tick < 5 * electionTicks; tick++) network.get(3).node.tick();
      network.settle();
      network.get(1).node.propose([bytes('x')]);
      network.settle();
      network.heal();
      network.get(3).node.campaign();
      network.settle();
      const { role, hardState } = network.get(1).node.basicStatus();
      // Without pre-vote, the higher term of the returning server deposes the leader.
      expect({ role, term: hardState.term > 1 }).toEqual(
        preVote ? { role: 'leader', term: false } : { role: 'follower', term: true },
      );
    }
  });

  it('a pre-vote request with a stale term is rejected, and the response contains the current term', () => {
    const member = winElection(loneMember({ log: [4], config: { preVote: true } }), 2);
    member.node.step(messageFrom(3, 'MsgPreVote', { term: 3, index: 1, logTerm: 2 }));
    expect(sent(member, 'MsgPreVoteResp')).toMatchObject([{ to: 3, term: 5, reject: true }]);
  });

  it('a pre-vote that is granted after the real election has started does not count as a vote', () => {
    const member = loneMember({ voters: [1, 2, 3, 4, 5], config: { preVote: true } });
    member.node.campaign();
    member.drain();
    for (const from of [2, 3]) member.node.step(messageFrom(from, 'MsgPreVoteResp', { term: 1 }));
    member.drain();
    for (const from of [4, 5]) member.node.step(messageFrom(from, 'MsgPreVoteResp', { term: 1 }));
    expect(member.node.basicStatus().role).toBe('candidate');
    for (const from of [4, 5]) member.node.step(messageFrom(from, 'MsgVoteResp', { term: 1 }));
    expect(member.node.basicStatus().role).toBe('leader');
  });
});

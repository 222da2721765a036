// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import { encodeConfChangeEntry } from '../model/conf-change-codec.ts';
import { confChangeV1 } from '../model/conf-change.ts';
import { localAppendThread, localApplyThread } from '../model/types.ts';
import type { ConfState, Message } from '../model/types.ts';
import { RawNode } from '../raw-node.ts';
import { entriesOf, loneMember, messageFrom, sent, tickTimes, winElection } from '../testing/harness.ts';
import { bytes, emptyStorage, Member, Network, testConfig, votersOnly } from '../testing/network.ts';
import { seededRandom } from '../testing/prng.ts';

const { electionTicks } = testConfig;

/** Creates two members that can reach each other; all other voters are unreachable. */
function pair(confState: ConfState, first: readonly number[], second: readonly number[], term: number): Network {
  const network = new Network([1, 3], { preVote: true, checkQuorum: true });
  const members = [first, second].map((log, at) => {
    const storage = emptyStorage(confState);
    storage.append(entriesOf(1, ...log));
    storage.setHardState({ term: at === 0 ? 1 : term, vote: 0, commit: 0 });
    return new Member(at === 0 ? 1 : 3, storage, { preVote: true, checkQuorum: true });
  });
  return Object.assign(network, { members: new Map(members.map((member) => [member.id, member])) });
}

describe('servers with pre-vote and different terms (etcd#8243, etcd#8501, openraft#1796)', () => {
  it.each([
    { name: 'a plain configuration', confState: votersOnly([1, 2, 3]) },
    { name: 'a joint configuration', confState: { ...votersOnly([1, 3]), votersOutgoing: [1, 2, 3] } },
  ])('do not deadlock in $name when the most up-to-date server has the lower term', ({ confState }) => {
    // Replica 3 has been a candidate for a long time. Only replica 1 can win, and replica 2 is down.
    const network = pair(confState, [1, 1], [1], 7);
    network.elect(3);
    expect(network.get(3).node.basicStatus().role).not.toBe('leader');
    network.elect(1);
    network.elect(1);
    expect(network.get(1).node.basicStatus()).toMatchObject({ role: 'leader', hardState: { term: 8 } });
  });

  it.each(['MsgApp', 'MsgHeartbeat'] as const)('return the current term to a stale leader that sends %s', (type) => {
    const member = loneMember({ log: [5], config: { preVote: true } });
    member.node.step(messageFrom(2, type, { term: 3, index: 1, logTerm: 5 }));
    const [response] = sent(member, 'MsgAppResp');
    expect(response).toMatchObject({ to: 2, term: 5 });
    const leader = winElection(loneMember({ log: [2], config: { preVote: true } }), 2);
    leader.node.step(messageFrom(3, 'MsgAppResp', { term: response?.term ?? 0 }));
    expect(leader.node.basicStatus()).toMatchObject({ role: 'follower', hardState: { term: 5 } });
  });
});

it('a leader that steps down after losing its quorum clears its leader ID (etcd#8334, raft-rs#83)', () => {
  const member = winElection(loneMember({ config: { checkQuorum: true, preVote: true } }), 2);
  const { term } = member.node.basicStatus().hardState;
  tickTimes(member, electionTicks);
  expect(member.node.basicStatus()).toMatchObject({ role: 'follower', lead: 0 });
  member.drain();
  // If the former leader kept its leader ID, its own lease would make it ignore vote requests from other replicas.
  member.node.step(messageFrom(2, 'MsgPreVote', { term: term + 1, index: 1, logTerm: term }));
  expect(sent(member, 'MsgPreVoteResp')).toMatchObject([{ to: 2, reject: false }]);
});

describe('protection against voting twice in one term (CCF pre_vote_double_leader)', () => {
  it('a candidate that becomes a follower in the same term does not vote again', () => {
    const member = loneMember();
    member.node.campaign();
    member.drain();
    for (const from of [2, 3]) member.node.step(messageFrom(from, 'MsgVoteResp', { term: 1, reject: true }));
    expect(member.node.basicStatus()).toMatchObject({ role: 'follower', hardState: { term: 1, vote: 1 } });
    member.node.step(messageFrom(2, 'MsgVote', { term: 1 }));
    expect(sent(member, 'MsgVoteResp')).toMatchObject([{ to: 2, reject: true }]);
  });

  it('a leader that steps down in the same term does not vote again', () => {
    const member = winElection(loneMember({ config: { checkQuorum: true } }), 2);
    tickTimes(member, electionTicks);
    member.drain();
    expect(member.node.basicStatus()).toMatchObject({ role: 'follower', lead: 0, hardState: { term: 1, vote: 1 } });
    member.node.step(messageFrom(3, 'MsgVote', { term: 1, index: 9, logTerm: 1 }));
    expect(sent(member, 'MsgVoteResp')).toMatchObject([{ to: 3, reject: true }]);
  });

  it('a server that votes for another candidate and then becomes a pre-candidate does not vote again', () => {
    const member = loneMember({ config: { preVote: true } });
    member.node.step(messageFrom(2, 'MsgVote', { term: 1 }));
    member.drain();
    member.node.campaign();
    expect(member.node.basicStatus()).toMatchObject({ role: 'preCandidate', hardState: { term: 1, vote: 2 } });
    member.drain();
    member.node.step(messageFrom(3, 'MsgVote', { term: 1 }));
    expect(sent(member, 'MsgVoteResp')).toMatchObject([{ to: 3, reject: true }]);
  });
});

it('if only one follower can reach the leader, a connected majority can still elect a new leader (openraft#2080)', () => {
  for (const preVote of [false, true]) {
    const network = new Network([1, 2, 3, 4, 5], { checkQuorum: true, preVote, random: seededRandom(11) });
    network.elect(1);
    // Replica 5 is dead, and replica 1 can reach only replica 2.
    network.lose = ({ from, to }) => from === 5 || to === 5 || ((from === 1 || to === 1) && from + to !== 3);
    for (let tick = 0; tick < 8 * electionTicks; tick++) {
      for (const member of network.members.values()) member.node.tick();
      network.settle();
    }
    const leaders = [2, 3, 4].filter((id) => network.get(id).node.basicStatus().role === 'leader');
    expect(leaders).toHaveLength(1);
    expect(network.get(1).node.basicStatus().role).not.toBe('leader');
    network.get(leaders[0] ?? 0).node.propose([bytes('x')]);
    network.settle();
    expect(network.get(4).appliedTexts()).toEqual(['x']);
  }
});

describe('a learner (raft-rs#57, etcd#10998, redpanda#8495)', () => {
  const confState = { ...votersOnly([2, 3]), learners: [1] };

  it('votes, because it may not know yet that it has been promoted to voter', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    leader.node.proposeConfChange(confChangeV1('addLearnerNode', 3));
    network.settle();
    // Replica 3 is promoted back to voter, but only replicas 1 and 2 receive that change before replica 1 fails.
    network.isolate(3);
    leader.node.proposeConfChange(confChangeV1('addNode', 3));
    network.settle();
    network.isolate(1);
    expect(network.get(3).node.status().confState.learners).toEqual([3]);
    expect(network.elect(2).node.basicStatus().role).toBe('leader');
    expect(network.get(3).node.status().confState.voters).toEqual([1, 2, 3]);
  });

  it('does not campaign after an election timeout, a campaign() call or a leadership transfer', () => {
    for (const preVote of [false, true]) {
      const member = new Member(1, emptyStorage(confState), { preVote });
      tickTimes(member, 5 * electionTicks);
      member.node.campaign();
      member.node.step(messageFrom(2, 'MsgTimeoutNow', { term: 1 }));
      expect(member.node.basicStatus().role).toBe('follower');
      expect(member.drain()).toEqual([]);
    }
  });
});

describe('a server with an unapplied configuration change (raft-rs#221, etcd#7625)', () => {
  /**
   * Creates a follower that has stored and committed a configuration change. Its slow state machine has not applied the
   * change yet.
   */
  function slowFollower(): { readonly node: RawNode; readonly applying: readonly Message[] } {
    const storage = emptyStorage(votersOnly([1, 2, 3]));
    const node = new RawNode({ ...testConfig, id: 1, storage, asyncStorageWrites: true });
    const entry = { ...encodeConfChangeEntry(confChangeV1('removeNode', 3)), term: 1, index: 1 };
    node.step(messageFrom(2, 'MsgApp', { term: 1, entries: [entry], commit: 1 }));
    const applying: Message[] = [];
    while (node.hasReady()) {
      for (const message of node.ready().messages) {
        if (message.to === localApplyThread) applying.push(message);
        if (message.to !== localAppendThread) continue;
        storage.append(message.entries);
        for (const response of message.responses ?? []) if (response.to === 1) node.step(response);
      }
    }
    return { node, applying };
  }

  it('does not campaign, because it does not know the current voters', () => {
    const { node, applying } = slowFollower();
    expect(applying).toHaveLength(1);
    for (let tick = 0; tick < 3 * electionTicks; tick++) node.tick();
    node.campaign();
    node.step(messageFrom(2, 'MsgTimeoutNow', { term: 1 }));
    expect(node.basicStatus()).toMatchObject({ role: 'follower', hardState: { term: 1, commit: 1 } });
  });

  it('campaigns among the remaining voters once it has applied the change', () => {
    const { node, applying } = slowFollower();
    node.applyConfChange(confChangeV1('removeNode', 3));
    for (const response of applying[0]?.responses ?? []) node.step(response);
    node.campaign();
    const write = node.ready().messages.find(({ to }) => to === localAppendThread);
    const requests = write?.responses?.filter(({ type }) => type === 'MsgVote') ?? [];
    expect(requests.map(({ to }) => to)).toEqual([2]);
  });

  it('counts only the votes of members of its configuration', () => {
    const member = loneMember({ voters: [1, 2, 3, 4, 5] });
    member.node.campaign();
    member.drain();
    member.node.applyConfChange(confChangeV1('removeNode', 4));
    member.node.applyConfChange(confChangeV1('removeNode', 5));
    // The vote of a removed voter does not count. In the remaining group of three, one more vote makes a majority.
    expect(member.node.step(messageFrom(4, 'MsgVoteResp', { term: 1 }))).toBe('peerNotFound');
    expect(member.node.basicStatus().role).toBe('candidate');
    member.node.step(messageFrom(2, 'MsgVoteResp', { term: 1 }));
    expect(member.node.basicStatus().role).toBe('leader');
  });
});

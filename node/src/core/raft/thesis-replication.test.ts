// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import {
  entriesOf,
  loneMember,
  messageFrom,
  sent,
  storageWithLog,
  termsInLog,
  winElection,
} from './testing/harness.ts';
import { bytes, Member, Network } from './testing/network.ts';

describe('§3.5 a leader', () => {
  it('appends a command to its log and sends the entry to all followers in parallel', () => {
    const member = winElection(loneMember(), 2);
    for (const from of [2, 3]) member.node.step(messageFrom(from, 'MsgAppResp', { term: 1, index: 1 }));
    member.drain();
    member.node.propose([bytes('x')]);
    expect(member.node.basicStatus().lastIndex).toBe(2);
    expect(sent(member, 'MsgApp')).toMatchObject(
      [2, 3].map((to) => ({ to, index: 1, logTerm: 1, entries: [{ index: 2, term: 1, data: bytes('x') }] })),
    );
  });

  it.each([
    { voters: 1, acks: 0, commits: true },
    { voters: 3, acks: 0, commits: false },
    { voters: 3, acks: 1, commits: true },
    { voters: 5, acks: 1, commits: false },
    { voters: 5, acks: 2, commits: true },
  ])(
    'needs a majority to commit an entry (voters: $voters, followers that acknowledge: $acks, committed: $commits)',
    ({ voters, acks, commits }) => {
      const ids = Array.from({ length: voters }, (_, at) => at + 1);
      const member = winElection(loneMember({ voters: ids }), ...ids.slice(1));
      for (const from of ids.slice(1, 1 + acks))
        member.node.step(messageFrom(from, 'MsgAppResp', { term: 1, index: 1 }));
      expect(member.node.basicStatus().hardState.commit).toBe(commits ? 1 : 0);
    },
  );

  it('counts itself towards the quorum for an entry only after the entry is durable on its own disk', () => {
    const member = winElection(loneMember(), 2);
    member.node.propose([bytes('x')]);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 1, index: 2 }));
    expect(member.node.basicStatus().hardState.commit).toBe(1);
    member.drain();
    expect(member.node.basicStatus().hardState.commit).toBe(2);
  });

  it('commits the entries of earlier leaders by committing a later entry of its own term', () => {
    const member = winElection(loneMember({ log: [1, 2, 2] }), 2);
    member.node.step(messageFrom(3, 'MsgAppResp', { term: 3, index: 4 }));
    member.drain();
    expect(member.applied.map(({ index, term }) => [index, term])).toEqual([
      [1, 1],
      [2, 2],
      [3, 2],
      [4, 3],
    ]);
  });

  it('includes the commit index in subsequent messages to its followers', () => {
    const member = winElection(loneMember(), 2);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 1, index: 1 }));
    expect(sent(member, 'MsgApp')).toMatchObject([{ to: 2, commit: 1 }]);
    member.node.tick();
    // Replica 3 is sent commit index 0, because the leader does not know whether that replica has the entry.
    expect(sent(member, 'MsgHeartbeat').map(({ to, commit }) => ({ to, commit }))).toEqual([
      { to: 2, commit: 1 },
      { to: 3, commit: 0 },
    ]);
  });

  it('resends entries until a follower has stored them', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    network.lose = ({ to, type }) => to === 3 && type === 'MsgApp';
    leader.node.propose([bytes('x')]);
    network.settle();
    expect(leader.appliedTexts()).toEqual(['x']);
    for (let heartbeat = 0; heartbeat < 3; heartbeat++) {
      leader.node.tick();
      network.settle();
    }
    expect(network.get(3).appliedTexts()).toEqual([]);
    network.heal();
    leader.node.tick();
    network.settle();
    expect(network.get(3).appliedTexts()).toEqual(['x']);
  });

  it('never replaces or deletes an entry of its own log', () => {
    const member = winElection(loneMember({ log: [1, 1] }), 2);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 3, reject: true, rejectHint: 0, logTerm: 0 }));
    member.node.propose([bytes('x')]);
    member.drain();
    expect(termsInLog(member)).toEqual([1, 1, 2, 2]);
  });
});

describe('§3.5 the consistency check', () => {
  it.each([
    { name: 'that entry is last in the log', index: 2, logTerm: 2, reject: false },
    { name: 'that entry is earlier in the log', index: 1, logTerm: 1, reject: false },
    { name: 'the append starts at index 1', index: 0, logTerm: 0, reject: false },
    { name: 'that entry has a different term', index: 2, logTerm: 3, reject: true },
    { name: 'that entry is missing', index: 5, logTerm: 3, reject: true },
  ])('checks the entry that precedes an append when $name (rejected: $reject)', ({ index, logTerm, reject }) => {
    const member = loneMember({ log: [1, 2] });
    member.node.step(messageFrom(2, 'MsgApp', { term: 3, index, logTerm, entries: entriesOf(index + 1, 3) }));
    expect(sent(member, 'MsgAppResp')).toMatchObject([{ to: 2, reject, index: reject ? index : index + 1 }]);
    expect(member.storage.lastIndex()).toBe(reject ? 2 : index + 1);
  });

  it('deletes a conflicting entry and all later ones, and keeps matching entries', () => {
    const cases = [
      { index: 3, logTerm: 2, terms: [4], after: [1, 2, 2, 4] },
      { index: 1, logTerm: 1, terms: [3, 4], after: [1, 3, 4] },
      { index: 0, logTerm: 0, terms: [1], after: [1, 2, 2, 3, 3] },
      { index: 1, logTerm: 1, terms: [2, 2, 4], after: [1, 2, 2, 4] },
    ];
    for (const { index, logTerm, terms, after } of cases) {
      const member = loneMember({ log: [1, 2, 2, 3, 3] });
      const entries = entriesOf(index + 1, ...terms);
      member.node.step(messageFrom(2, 'MsgApp', { term: 4, index, logTerm, entries }));
      member.drain();
      expect(termsInLog(member)).toEqual(after);
    }
  });

  it('produces the same log when appends are duplicated or reordered', () => {
    const member = loneMember({ log: [1] });
    const first = messageFrom(2, 'MsgApp', { term: 2, index: 1, logTerm: 1, entries: entriesOf(2, 2) });
    const second = messageFrom(2, 'MsgApp', { term: 2, index: 2, logTerm: 2, entries: entriesOf(3, 2), commit: 3 });
    for (const message of [first, second, first, second, first]) member.node.step(message);
    member.drain();
    expect(termsInLog(member)).toEqual([1, 2, 2]);
    expect(member.applied.map(({ index }) => index)).toEqual([1, 2, 3]);
  });

  it("advances the follower's commit index only up to the last entry that the append has verified", () => {
    const member = loneMember({ log: [1, 1, 1] });
    member.node.step(messageFrom(2, 'MsgApp', { term: 2, index: 1, logTerm: 1, entries: entriesOf(2, 1), commit: 9 }));
    expect(member.node.basicStatus().hardState.commit).toBe(2);
  });

  it('makes the leader backtrack after a rejection until the logs match', () => {
    const member = winElection(loneMember({ log: [1, 1, 4, 4, 5] }), 2);
    const probes: number[] = [];
    let reply = messageFrom(3, 'MsgAppResp', { term: 6, index: 5, reject: true, rejectHint: 4, logTerm: 3 });
    for (;;) {
      member.node.step(reply);
      const probe = sent(member, 'MsgApp').find(({ to }) => to === 3);
      if (probe === undefined) break;
      probes.push(probe.index);
      if (probe.index <= 1) break;
      reply = messageFrom(3, 'MsgAppResp', { term: 6, index: probe.index, reject: true, rejectHint: 1, logTerm: 1 });
    }
    // The leader probes once for each term in which the logs differ, not once for each entry.
    expect(probes).toEqual([2, 1]);
  });
});

describe('§3.5 figure 3.6: a new leader makes the log of each follower equal to its own', () => {
  const leaderLog = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
  it.each([
    { name: '(a) the follower lacks one entry', log: [1, 1, 1, 4, 4, 5, 5, 6, 6] },
    { name: '(b) the follower lacks many entries', log: [1, 1, 1, 4] },
    { name: '(c) the follower has one extra entry', log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6] },
    { name: '(d) the follower has entries of a later term', log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7] },
    { name: '(e) the follower lacks some entries and has conflicting entries', log: [1, 1, 1, 4, 4, 4, 4] },
    { name: '(f) the follower was leader twice and committed nothing', log: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3] },
  ])('$name', ({ log }) => {
    const config = { random: (): number => 0 };
    const storage = storageWithLog([1, 2, 3], ...leaderLog);
    storage.setHardState({ term: 8, vote: 0, commit: 0 });
    const leader = new Member(1, storage, config);
    const follower = new Member(2, storageWithLog([1, 2, 3], ...log), config);
    winElection(leader, 3);
    leader.node.tick();
    for (let left = 50, messages = [...leader.drain()]; messages.length > 0 && left > 0; left--) {
      for (const message of messages.filter(({ to }) => to === 2)) follower.node.step(message);
      for (const message of follower.drain()) leader.node.step(message);
      messages = [...leader.drain()];
    }
    expect(termsInLog(follower)).toEqual([...leaderLog, 9]);
    expect(follower.node.basicStatus().hardState.commit).toBe(11);
  });
});

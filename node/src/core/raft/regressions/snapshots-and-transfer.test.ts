// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import { localAppendThread, localApplyThread } from '../model/types.ts';
import type { Message, Snapshot } from '../model/types.ts';
import { RawNode } from '../raw-node.ts';
import { entriesOf, loneMember, messageFrom, sent, termsInLog, tickTimes, winElection } from '../testing/harness.ts';
import { bytes, emptyStorage, Network, testConfig, votersOnly } from '../testing/network.ts';
import { seededRandom } from '../testing/prng.ts';

const { electionTicks } = testConfig;
const voters = votersOnly([1, 2, 3]);

function snapshotAt(index: number, term: number): Snapshot {
  return { metadata: { confState: voters, index, term }, data: bytes(`state ${index}`) };
}

describe('a received snapshot (openraft eed681d5, etcd#18055)', () => {
  it('is ignored if it is behind the commit index, and the response reports the commit index', () => {
    const member = loneMember({ log: [1, 1, 1] });
    member.node.step(messageFrom(2, 'MsgApp', { term: 2, index: 3, logTerm: 1, commit: 3 }));
    member.drain();
    member.node.step(messageFrom(2, 'MsgSnap', { term: 2, snapshot: snapshotAt(2, 1) }));
    expect(sent(member, 'MsgAppResp')).toMatchObject([{ index: 3, reject: false }]);
    expect(termsInLog(member)).toEqual([1, 1, 1]);
  });

  it("advances the commit index without replacing the log if the log contains the snapshot's last entry", () => {
    const member = loneMember({ log: [1, 1, 1] });
    member.node.step(messageFrom(2, 'MsgSnap', { term: 2, snapshot: snapshotAt(2, 1) }));
    expect(member.node.basicStatus()).toMatchObject({ lastIndex: 3, hardState: { commit: 2 } });
    member.drain();
    expect(termsInLog(member)).toEqual([1, 1, 1]);
    expect(member.applied.map(({ index }) => index)).toEqual([1, 2]);
  });

  it("replaces a conflicting log entirely, including the entries after the snapshot's index", () => {
    const member = loneMember({ log: [1, 1, 1, 1, 1] });
    member.node.step(messageFrom(2, 'MsgSnap', { term: 3, snapshot: snapshotAt(3, 2) }));
    member.drain();
    expect(member.node.basicStatus()).toMatchObject({ firstIndex: 4, lastIndex: 3, hardState: { commit: 3 } });
    member.node.step(messageFrom(3, 'MsgVote', { term: 4, index: 5, logTerm: 1 }));
    expect(sent(member, 'MsgVoteResp')).toMatchObject([{ reject: true }]);
  });

  it('is installed first, and only the entries after it are then applied', () => {
    const storage = emptyStorage(voters);
    const node = new RawNode({ ...testConfig, id: 1, storage, asyncStorageWrites: true });
    const appends: Message[] = [];
    const applied: number[] = [];
    const pump = (): void => {
      while (node.hasReady()) {
        for (const message of node.ready().messages) {
          if (message.to === localAppendThread) appends.push(message);
          if (message.to === localApplyThread) applied.push(...message.entries.map(({ index }) => index));
        }
      }
    };
    node.step(messageFrom(2, 'MsgSnap', { term: 2, snapshot: snapshotAt(5, 1) }));
    pump();
    node.step(messageFrom(2, 'MsgApp', { term: 2, index: 5, logTerm: 1, entries: entriesOf(6, 2), commit: 6 }));
    pump();
    expect(applied).toEqual([]);
    for (const { snapshot, entries, responses } of appends.splice(0)) {
      if (snapshot !== undefined) storage.applySnapshot(snapshot);
      storage.append(entries);
      for (const response of responses ?? []) if (response.to === 1) node.step(response);
    }
    pump();
    expect(applied).toEqual([6]);
  });

  it('completes separately from a newer snapshot that arrives during the write', () => {
    const storage = emptyStorage(voters);
    const node = new RawNode({ ...testConfig, id: 1, storage, asyncStorageWrites: true });
    const step = (message: Message): Message | undefined => {
      node.step(message);
      return node.ready().messages.find(({ to }) => to === localAppendThread);
    };
    const first = step(messageFrom(2, 'MsgSnap', { term: 2, snapshot: snapshotAt(5, 1) }));
    const second = step(messageFrom(2, 'MsgSnap', { term: 2, snapshot: snapshotAt(9, 1) }));
    expect([first?.snapshot?.metadata.index, second?.snapshot?.metadata.index]).toEqual([5, 9]);
    storage.applySnapshot(first?.snapshot ?? snapshotAt(0, 0));
    for (const response of first?.responses ?? []) if (response.to === 1) node.step(response);
    // The snapshot up to entry 9 is being written: until it is durable, no later entry may be applied and the replica
    // may not campaign.
    expect(node.basicStatus()).toMatchObject({ applied: 5, lastIndex: 9 });
    node.campaign();
    expect(node.basicStatus().role).toBe('follower');
    storage.applySnapshot(second?.snapshot ?? snapshotAt(0, 0));
    for (const response of second?.responses ?? []) if (response.to === 1) node.step(response);
    expect(node.basicStatus()).toMatchObject({ applied: 9, lastIndex: 9, firstIndex: 10 });
  });
});

describe('a follower that is sent a snapshot (hashicorp#212, cockroach#8659, braft#423)', () => {
  function leaderThatSent(snapshotIndex: number): ReturnType<typeof loneMember> {
    const member = winElection(loneMember({ log: [1, 1, 1, 1] }), 2);
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 5 }));
    member.drain();
    member.storage.createSnapshot(snapshotIndex, bytes('state'), voters);
    member.storage.compact(snapshotIndex);
    member.node.step(messageFrom(3, 'MsgHeartbeatResp', { term: 2 }));
    member.drain();
    member.node.step(messageFrom(3, 'MsgAppResp', { term: 2, index: 4, reject: true }));
    expect(sent(member, 'MsgSnap').map(({ snapshot }) => snapshot?.metadata.index)).toEqual([snapshotIndex]);
    return member;
  }

  it("catches up from the leader's log afterwards, even if a newer snapshot exists", () => {
    const member = leaderThatSent(3);
    member.node.propose([bytes('x'), bytes('y')]);
    member.drain();
    member.node.step(messageFrom(2, 'MsgAppResp', { term: 2, index: 7 }));
    member.drain();
    member.storage.createSnapshot(6, bytes('newer'), voters);
    member.node.step(messageFrom(3, 'MsgAppResp', { term: 2, index: 3 }));
    const [append] = member.drain().filter(({ to }) => to === 3);
    expect(append).toMatchObject({ type: 'MsgApp', index: 3 });
    expect(append?.entries.map(({ index }) => index)).toEqual([4, 5, 6, 7]);
  });

  it('receives no appends during the transfer, and is probed from the end of the snapshot afterwards', () => {
    const member = leaderThatSent(3);
    for (let heartbeat = 0; heartbeat < 5; heartbeat++) {
      member.node.tick();
      member.node.step(messageFrom(3, 'MsgHeartbeatResp', { term: 2 }));
    }
    expect(member.drain().filter(({ to, type }) => to === 3 && type !== 'MsgHeartbeat')).toEqual([]);
    member.node.reportSnapshot(3, 'finished');
    member.node.step(messageFrom(3, 'MsgHeartbeatResp', { term: 2 }));
    expect(sent(member, 'MsgApp')).toMatchObject([{ to: 3, index: 3 }]);
  });

  it('receives another snapshot if the transfer has failed', () => {
    const member = leaderThatSent(3);
    member.node.reportSnapshot(3, 'failed');
    member.node.step(messageFrom(3, 'MsgHeartbeatResp', { term: 2 }));
    expect(member.drain().filter(({ to, type }) => to === 3 && type === 'MsgSnap')).toHaveLength(1);
  });
});

it('an idle group keeps sending heartbeats and notices the loss of its leader (cockroach#26257, tikv#16429)', () => {
  const network = new Network([1, 2, 3], { checkQuorum: true, preVote: true, random: seededRandom(2) });
  network.elect(1);
  let heartbeats = 0;
  network.lose = (message) => {
    if (message.type === 'MsgHeartbeat') heartbeats++;
    return false;
  };
  for (let tick = 0; tick < 100 * electionTicks; tick++) {
    for (const member of network.members.values()) member.node.tick();
    network.settle();
  }
  expect(heartbeats).toBe(2 * 100 * electionTicks);
  network.isolate(1);
  for (let tick = 0; tick < 4 * electionTicks; tick++) {
    for (const id of [2, 3]) network.get(id).node.tick();
    network.settle();
  }
  const roles = [2, 3].map((id) => network.get(id).node.basicStatus().role);
  expect(roles).toContain('leader');
});

describe('a leader whose leadership transfer is interrupted (hashicorp#487, hashicorp#696)', () => {
  const lost: readonly { readonly name: string; readonly lose: (message: Message) => boolean }[] = [
    { name: 'the MsgTimeoutNow to the target is lost', lose: ({ type }) => type === 'MsgTimeoutNow' },
    { name: 'the target never catches up', lose: ({ to }) => to === 2 },
    { name: 'the target loses its election', lose: ({ type, from }) => type === 'MsgVote' && from === 2 },
  ];

  it.each(lost)('does not block proposals permanently if $name', ({ lose }) => {
    const network = new Network([1, 2, 3], { checkQuorum: true, preVote: true });
    const leader = network.elect(1);
    network.isolate(2);
    leader.node.propose([bytes('a')]);
    network.settle();
    network.heal();
    network.lose = lose;
    leader.node.transferLeader(2);
    for (let tick = 0; tick < 3 * electionTicks; tick++) {
      for (const id of [1, 3]) network.get(id).node.tick();
      network.settle();
    }
    network.heal();
    for (let tick = 0; tick < 6 * electionTicks; tick++) {
      for (const member of network.members.values()) member.node.tick();
      network.settle();
    }
    const now = [...network.members.values()].find(({ node }) => node.basicStatus().role === 'leader');
    expect(now?.node.basicStatus().leadTransferee).toBe(0);
    expect(now?.node.propose([bytes('b')])).toBe('ok');
    network.settle();
    for (const member of network.members.values()) expect(member.appliedTexts()).toEqual(['a', 'b']);
  });

  it('forgets the transfer after being deposed and re-elected', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    network.lose = ({ type }) => type === 'MsgTimeoutNow';
    leader.node.transferLeader(2);
    network.settle();
    network.elect(3);
    network.elect(1);
    expect(leader.node.basicStatus()).toMatchObject({ role: 'leader', leadTransferee: 0 });
    expect(leader.node.propose([bytes('x')])).toBe('ok');
  });

  it('abandons the transfer after an election timeout, even if the same transfer is requested repeatedly', () => {
    const member = winElection(loneMember(), 2);
    for (let tick = 0; tick < electionTicks; tick++) {
      member.node.transferLeader(2);
      tickTimes(member, 1);
    }
    expect(member.node.propose([bytes('x')])).toBe('ok');
  });
});

// SPDX-License-Identifier: Apache-2.0

import { describe, expect, it } from 'vitest';
import { confChangeV2 } from './model/conf-change.ts';
import { newMessage } from './model/message.ts';
import { localAppendThread, localApplyThread } from './model/types.ts';
import type { Message } from './model/types.ts';
import { RawNode } from './raw-node.ts';
import { bytes, emptyStorage, Member, Network, testConfig, votersOnly } from './testing/network.ts';

describe('proposals', () => {
  it('are appended together and in order if they are made in one call', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    expect(leader.node.propose([bytes('a'), bytes('b'), bytes('c')])).toBe('ok');
    network.settle();
    for (const member of network.members.values()) expect(member.appliedTexts()).toEqual(['a', 'b', 'c']);
  });

  it('are forwarded by followers, unless forwarding is disabled', () => {
    const forwarding = new Network([1, 2, 3]);
    forwarding.elect(1);
    expect(forwarding.get(2).node.propose([bytes('x')])).toBe('ok');
    forwarding.settle();
    expect(forwarding.get(3).appliedTexts()).toEqual(['x']);

    const strict = new Network([1, 2, 3], { disableProposalForwarding: true });
    strict.elect(1);
    expect(strict.get(2).node.propose([bytes('x')])).toBe('proposalDropped');
  });

  it('are dropped if there is no leader, or if the list of proposals is empty', () => {
    const network = new Network([1, 2, 3]);
    expect(network.get(1).node.propose([bytes('x')])).toBe('proposalDropped');
    const leader = network.elect(1);
    expect(leader.node.propose([])).toBe('proposalDropped');
  });

  it('are dropped while they would exceed the size limit for uncommitted entries', () => {
    const network = new Network([1, 2, 3], { maxUncommittedEntriesSizeBytes: 100 });
    const leader = network.elect(1);
    const payload = new Uint8Array(60).fill(1);
    expect(leader.node.propose([payload])).toBe('ok');
    expect(leader.node.propose([payload])).toBe('proposalDropped');
    network.settle();
    expect(leader.node.propose([payload])).toBe('ok');
  });

  it('are accepted regardless of their size if there are no uncommitted entries', () => {
    const network = new Network([1, 2, 3], { maxUncommittedEntriesSizeBytes: 100 });
    expect(network.elect(1).node.propose([new Uint8Array(5_000)])).toBe('ok');
  });

  it('are dropped if they contain a malformed configuration change', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    const message = newMessage('MsgProp', 1);
    message.from = 2;
    message.entries = [{ term: 0, index: 0, type: 'confChange', data: Uint8Array.of(0xff) }];
    expect(leader.node.step(message)).toBe('proposalDropped');
  });
});

describe('external messages', () => {
  it('are rejected if their type is local', () => {
    const { node } = new Network([1, 2, 3]).get(1);
    const message = newMessage('MsgHup', 1);
    message.from = 2;
    expect(node.step(message)).toBe('localMessage');
  });

  it('are rejected if they are responses from unknown replicas', () => {
    const { node } = new Network([1, 2, 3]).get(1);
    const message = newMessage('MsgAppResp', 1);
    message.from = 9;
    expect(node.step(message)).toBe('peerNotFound');
  });

  it('are not modified', () => {
    const network = new Network([1, 2, 3]);
    network.elect(1);
    const message: Message = Object.freeze({ ...newMessage('MsgTransferLeader', 2), from: 3 });
    expect(network.get(2).node.step(message)).toBe('ok');
    network.settle();
    expect(network.get(3).node.basicStatus().role).toBe('leader');
  });
});

describe('a read index', () => {
  it('is confirmed by a quorum of heartbeats', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    leader.node.readIndex(bytes('ctx'));
    leader.drain();
    expect(leader.readStates).toEqual([]);
    leader.node.readIndex(bytes('second'));
    network.settle();
    expect(leader.readStates).toEqual([
      { index: 1, requestContext: bytes('ctx') },
      { index: 1, requestContext: bytes('second') },
    ]);
  });

  it('is not confirmed by a leader that lost its quorum', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    network.isolate(1);
    network.elect(2);
    leader.node.readIndex(bytes('ctx'));
    network.settle();
    network.heal();
    for (const member of network.members.values()) member.node.tick();
    network.settle();
    expect(leader.readStates).toEqual([]);
    expect(leader.node.basicStatus().role).toBe('follower');
  });

  it('is fetched from the leader when the read arrives at a follower', () => {
    const network = new Network([1, 2, 3]);
    network.elect(1);
    network.get(3).node.readIndex(bytes('ctx'));
    network.settle();
    expect(network.get(3).readStates).toEqual([{ index: 1, requestContext: bytes('ctx') }]);
    expect(network.get(1).readStates).toEqual([]);
  });

  it('is not confirmed until a new leader has committed an entry in its term', () => {
    const network = new Network([1, 2, 3]);
    network.lose = (message) => message.type === 'MsgApp';
    const leader = network.elect(1);
    expect(leader.node.basicStatus().role).toBe('leader');
    leader.node.readIndex(bytes('ctx'));
    network.settle();
    expect(leader.readStates).toEqual([]);
    network.heal();
    leader.node.tick();
    network.settle();
    expect(leader.readStates).toEqual([{ index: 1, requestContext: bytes('ctx') }]);
  });

  it('is confirmed immediately under a lease', () => {
    const network = new Network([1, 2, 3], { readOnlyOption: 'leaseBased', checkQuorum: true });
    const leader = network.elect(1);
    network.isolate(1);
    leader.node.readIndex(bytes('ctx'));
    leader.drain();
    expect(leader.readStates).toEqual([{ index: 1, requestContext: bytes('ctx') }]);
  });

  it('needs no other replica in a single-member group', () => {
    const network = new Network([1]);
    const leader = network.elect(1);
    leader.node.readIndex(bytes('ctx'));
    network.settle();
    expect(leader.readStates).toEqual([{ index: 1, requestContext: bytes('ctx') }]);
  });
});

describe('a restart', () => {
  it('preserves the term, vote, log and commit index, and does not emit any entry twice', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    leader.node.propose([bytes('a')]);
    network.settle();
    const before = leader.node.basicStatus();
    leader.restart();
    expect(leader.node.basicStatus()).toEqual({ ...before, lead: 0, role: 'follower' });
    expect(leader.node.hasReady()).toBe(false);
    network.elect(1);
    expect(leader.appliedTexts()).toEqual(['a']);
  });
});

describe('flow control', () => {
  it('stops sending when the in-flight byte limit is reached, and resumes when acknowledgements arrive', () => {
    const network = new Network([1, 2], { maxInflightBytes: 100, maxSizePerMsgBytes: 0 });
    const leader = network.elect(1);
    network.settle();
    for (let count = 0; count < 5; count++) leader.node.propose([new Uint8Array(60).fill(1)]);
    const sent = leader.drain().filter((message) => message.type === 'MsgApp');
    expect(sent.map((message) => message.entries.length)).toEqual([1, 1]);
    for (const message of sent) network.get(2).node.step(message);
    network.settle();
    expect(network.get(2).applied.length).toBe(6);
  });

  it('emits committed entries up to the size limit, and emits more only after the earlier entries are applied', () => {
    const storage = emptyStorage(votersOnly([1]));
    const config = { ...testConfig, id: 1, storage, asyncStorageWrites: true, maxCommittedSizePerReadyBytes: 250 };
    const node = new RawNode(config);
    const applying: Message[] = [];
    const run = (): void => {
      while (node.hasReady()) {
        for (const message of node.ready().messages) {
          if (message.to === localApplyThread) applying.push(message);
          if (message.to !== localAppendThread) continue;
          storage.append(message.entries);
          for (const response of message.responses ?? []) node.step(response);
        }
      }
    };
    node.campaign();
    run();
    node.propose([1, 2, 3, 4, 5].map(() => new Uint8Array(100).fill(1)));
    run();
    // The empty entry and two entries of 106 bytes fit within the limit; a third entry of that size does not.
    expect(applying.flatMap((message) => message.entries).length).toBe(3);
    for (const response of applying.splice(0).flatMap((message) => message.responses ?? [])) node.step(response);
    run();
    expect(applying.flatMap((message) => message.entries).length).toBe(2);
  });
});

describe('leadership', () => {
  it("passes to the target of a transfer, even while the current leader's lease is valid", () => {
    const network = new Network([1, 2, 3], { checkQuorum: true, preVote: true });
    const leader = network.elect(1);
    leader.node.transferLeader(2);
    network.settle();
    expect(network.get(2).node.basicStatus().role).toBe('leader');
  });

  it('is relinquished by a leader that loses contact with its quorum', () => {
    const network = new Network([1, 2, 3], { checkQuorum: true });
    const leader = network.elect(1);
    network.isolate(1);
    // The leader received responses during the first election timeout, but receives none during the second.
    for (let tick = 0; tick < 20; tick++) leader.node.tick();
    expect(leader.node.basicStatus()).toMatchObject({ role: 'follower', lead: 0 });
  });

  it('is relinquished by a removed leader only if stepDownOnRemoval is set', () => {
    for (const stepDownOnRemoval of [false, true]) {
      const network = new Network([1, 2, 3], { stepDownOnRemoval });
      const leader = network.elect(1);
      leader.node.proposeConfChange(confChangeV2([{ type: 'removeNode', nodeId: 1 }]));
      network.settle();
      expect(leader.node.basicStatus().role).toBe(stepDownOnRemoval ? 'follower' : 'leader');
      expect(leader.node.propose([bytes('x')])).toBe('proposalDropped');
      expect(network.get(2).node.status().confState.voters).toEqual([2, 3]);
    }
  });

  it('can pass to a candidate without delay once a follower has called forgetLeader()', () => {
    const network = new Network([1, 2, 3], { checkQuorum: true });
    network.elect(1);
    network.isolate(1);
    network.elect(2);
    expect(network.get(2).node.basicStatus().role).toBe('candidate');
    network.get(3).node.forgetLeader();
    network.elect(2);
    expect(network.get(2).node.basicStatus().role).toBe('leader');
  });
});

describe('a joint configuration', () => {
  const swap = [
    { type: 'addNode', nodeId: 4 },
    { type: 'removeNode', nodeId: 3 },
  ] as const;

  it('is left automatically', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    expect(leader.node.proposeConfChange(confChangeV2(swap))).toBe('ok');
    network.settle();
    expect(leader.node.status().confState).toEqual(votersOnly([1, 2, 4]));
  });

  it('survives a restart and is left only on request, if the transition is jointExplicit', () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    leader.node.proposeConfChange(confChangeV2(swap, { transition: 'jointExplicit' }));
    network.settle();
    const joint = { ...votersOnly([1, 2, 4]), votersOutgoing: [1, 2, 3] };
    expect(leader.node.status().confState).toEqual(joint);
    const restarted = new Member(2, emptyStorage(joint));
    expect(restarted.node.status().confState).toEqual(joint);

    leader.node.proposeConfChange(confChangeV2([{ type: 'addNode', nodeId: 5 }]));
    network.settle();
    expect(leader.node.status().confState).toEqual(joint);
    leader.node.proposeConfChange(confChangeV2([]));
    network.settle();
    expect(leader.node.status().confState).toEqual(votersOnly([1, 2, 4]));
  });
});

describe('several ticks in one call', () => {
  it("cause only one heartbeat on a leader, but count in full towards a follower's timeout", () => {
    const network = new Network([1, 2, 3]);
    const leader = network.elect(1);
    network.settle();
    leader.node.tick(2);
    expect(leader.drain().map(({ type, to }) => [type, to])).toEqual([
      ['MsgHeartbeat', 2],
      ['MsgHeartbeat', 3],
    ]);
    const follower = network.get(2);
    const { electionTicks } = testConfig;
    follower.node.overrideElectionTimeout(electionTicks);
    follower.node.tick(electionTicks - 1);
    expect([follower.node.silentTicks, follower.node.basicStatus().role]).toEqual([electionTicks - 1, 'follower']);
    follower.node.tick(2);
    expect(follower.node.basicStatus().role).not.toBe('follower');
  });
});

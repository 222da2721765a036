// SPDX-License-Identifier: Apache-2.0

import { expect, it } from 'vitest';
import { confChangeV2 } from '../model/conf-change.ts';
import type { Message } from '../model/types.ts';
import { bytes, emptyStorage, Member, Network, votersOnly } from '../testing/network.ts';

it('a new leader serves no read before the first commit of its term (etcd#7331, redisraft#22)', () => {
  const network = new Network([1, 2, 3]);
  network.elect(1);
  // Replica 2 has the entry, but does not know that it is committed. Replica 1 acknowledges the entry to its client and
  // then fails.
  network.lose = (message) => message.type === 'MsgApp' && message.entries.length === 0;
  network.get(1).node.propose([bytes('acknowledged')]);
  network.settle();
  expect(network.get(1).appliedTexts()).toEqual(['acknowledged']);
  network.lose = (message) => message.from === 1 || message.to === 1 || message.type === 'MsgApp';
  const leader = network.elect(2);
  expect(leader.node.basicStatus()).toMatchObject({ role: 'leader', hardState: { commit: 1 } });
  leader.node.readIndex(bytes('early'));
  network.settle();
  expect(leader.readStates).toEqual([]);
  network.isolate(1);
  leader.node.tick();
  network.settle();
  expect(leader.readStates).toEqual([{ index: 3, requestContext: bytes('early') }]);
});

it('the target of a leadership transfer serves no read before its first commit (tikv#9240)', () => {
  const network = new Network([1, 2, 3]);
  const leader = network.elect(1);
  leader.node.propose([bytes('a')]);
  network.settle();
  network.lose = (message) => message.type === 'MsgApp' && message.from === 2;
  leader.node.transferLeader(2);
  network.settle();
  network.get(2).node.tick();
  network.settle();
  expect(network.get(3).node.basicStatus()).toMatchObject({ lead: 2, hardState: { commit: 2 } });
  network.get(3).node.readIndex(bytes('ctx'));
  network.settle();
  expect(network.get(3).readStates).toEqual([]);
  network.heal();
  network.get(2).node.tick();
  network.settle();
  expect(network.get(3).readStates).toEqual([{ index: 3, requestContext: bytes('ctx') }]);
});

it('a duplicate read request is not confirmed by heartbeats that predate the duplicate (raft#397, etcd#20418)', () => {
  const network = new Network([1, 2, 3]);
  const leader = network.elect(1);
  leader.node.readIndex(bytes('first'));
  const heartbeats = leader.drain().filter((message) => message.type === 'MsgHeartbeat');
  const early = responses(network, heartbeats);
  // The heartbeats for the second request are lost. The responses to the earlier heartbeats are delayed until after the
  // second request.
  leader.node.readIndex(bytes('second'));
  leader.node.readIndex(bytes('first'));
  leader.drain();
  for (const response of early) leader.node.step(response);
  leader.drain();
  expect(leader.readStates).toEqual([{ index: 1, requestContext: bytes('first') }]);
  leader.node.tick();
  network.settle();
  expect(leader.readStates.slice(1).map((state) => new TextDecoder().decode(state.requestContext))).toEqual([
    'second',
    'first',
  ]);
});

it('lost heartbeats delay a read but do not lose it (etcd#21375)', () => {
  const network = new Network([1, 2, 3]);
  const leader = network.elect(1);
  network.lose = (message) => message.type === 'MsgHeartbeat';
  leader.node.readIndex(bytes('ctx'));
  network.settle();
  expect(leader.readStates).toEqual([]);
  network.heal();
  leader.node.tick();
  network.settle();
  expect(leader.readStates).toEqual([{ index: 1, requestContext: bytes('ctx') }]);
});

it('the leader of a single-member group serves no read before the first commit of its term', () => {
  const before = new Member(1, emptyStorage(votersOnly([1])));
  before.node.campaign();
  before.drain();
  before.node.propose([bytes('acknowledged')]);
  before.drain();
  expect(before.appliedTexts()).toEqual(['acknowledged']);
  // The commit index is written without fsync, so a power failure can revert both the commit index and the state
  // machine.
  before.storage.setHardState({ term: 1, vote: 1, commit: 1 });
  const after = new Member(1, before.storage);
  after.node.campaign();
  while (after.node.basicStatus().role !== 'leader') {
    const ready = after.node.ready();
    if (ready.hardState !== undefined) after.storage.setHardState(ready.hardState);
    after.storage.append(ready.entries);
    after.node.advance();
  }
  after.node.readIndex(bytes('ctx'));
  after.drain();
  expect(after.readStates).toEqual([{ index: 3, requestContext: bytes('ctx') }]);
});

it('a leader that was removed from the group does not confirm reads, even if only one voter remains', () => {
  const network = new Network([1, 2]);
  const old = network.elect(1);
  old.node.proposeConfChange(confChangeV2([{ type: 'removeNode', nodeId: 1 }]));
  network.settle();
  expect(old.node.basicStatus().role).toBe('leader');
  network.isolate(1);
  network.elect(2).node.propose([bytes('unseen')]);
  network.settle();
  expect(network.get(2).appliedTexts().at(-1)).toBe('unseen');
  old.node.readIndex(bytes('ctx'));
  network.settle();
  expect(old.readStates).toEqual([]);
});

/** Delivers these messages to the other members and returns their responses. */
function responses(network: Network, messages: readonly Message[]): readonly Message[] {
  return messages.flatMap((message) => {
    const member = network.get(message.to);
    member.node.step(message);
    return member.drain();
  });
}

// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { ChannelNetwork } from '../../../engine/channel/testing/channel-network.ts';
import type { RoomEvent, SubscribeRequest } from '../../../ports/rooms.ts';
import { RoomHub } from './room-hub.ts';
import { roomLimits } from './room-limits.ts';
import { localRooms, noRoomsObserver } from './testing/local-rooms.ts';

function lineOf(event: RoomEvent): string {
  if ('isComplete' in event) return event.isComplete ? event.type : `${event.type} incomplete`;
  if (event.type !== 'message') return `${event.member} ${event.type} ${event.room}`;
  return `${event.room} ${event.data.length > 100 ? 'large' : fromUtf8(event.data)}`;
}

async function start() {
  const network = new ChannelNetwork();
  const open = (node: string) => {
    const arrived: string[] = [];
    const hub = new RoomHub({
      channel: network.open(node),
      soon: queueMicrotask,
      observer: {
        ...noRoomsObserver,
        countMessages: (event) => void (['received', 'unwanted'].includes(event) && arrived.push(event)),
      },
    });
    hub.setNodes(['a', 'b', 'c']);
    const join = async (request: Partial<SubscribeRequest>) => {
      const lines: string[] = [];
      const leave = await hub.subscribe({ rooms: [], patterns: [], ...request }, (event) => lines.push(lineOf(event)));
      await network.run(10);
      return { lines, leave };
    };
    const publish = async (room: string, text: string) => (await hub.publish([{ room, data: utf8(text) }]))[0];
    return { hub, arrived, join, say: publish };
  };
  const [a, b, c] = [open('a'), open('b'), open('c')];
  await network.run(10);
  return { network, open, a, b, c };
}

describe('delivery', () => {
  it('RM-I2: a message is sent only to nodes with a matching subscriber, and reaches each subscriber once', async () => {
    const { network, a, b, c } = await start();
    const local = await a.join({ rooms: ['chat.1'] });
    const remote = await b.join({ rooms: ['chat.1'], patterns: ['chat.*', '*.1'] });
    const other = await c.join({ rooms: ['news'] });
    for (const room of ['chat.1', 'chat.2', 'empty']) await a.say(room, 'hi');
    await network.run(10);
    remote.leave();
    await network.run(10);
    expect(await a.say('chat.1', 'bye')).toBe(1);
    await network.run(10);
    expect(local.lines).toEqual(['subscribed', 'chat.1 hi', 'chat.1 bye']);
    expect(remote.lines).toEqual(['subscribed', 'chat.1 hi', 'chat.2 hi']);
    expect(other.lines).toEqual(['subscribed']);
    expect([b.arrived, c.arrived]).toEqual([['received', 'received'], []]);
  });

  it('a subscription starts only after every other node has either confirmed it or been disconnected', async () => {
    const { network, a } = await start();
    network.drops = (from) => from === 'c';
    const { lines } = await a.join({ rooms: ['r'] });
    await network.run(1000);
    expect(lines).toEqual([]);
    await network.run(5000);
    expect(lines).toEqual(['subscribed incomplete']);
  });

  it('a restarted node receives all subscribed room names, even if the list needs several messages', async () => {
    const { network, open, a } = await start();
    const names = Array.from({ length: 5000 }, (_, i) => `room${i}`);
    for (let i = 0; i < names.length; i += 1000) await a.join({ rooms: names.slice(i, i + 1000) });
    network.kill('b');
    const restarted = open('b');
    await network.run(100);
    expect([...(await restarted.hub.census({ of: 'rooms', pattern: '*' })).keys()]).toEqual(names);
  });
});

describe('RM-I1: message loss', () => {
  it('is reported at the start and end of a partition, and messages from reachable nodes still arrive', async () => {
    const { network, a, b, c } = await start();
    const { lines } = await a.join({ rooms: ['r'] });
    network.cut('a', 'b');
    await network.run(10);
    await b.say('r', 'lost');
    await c.say('r', 'during');
    await network.run(10);
    network.heal('a', 'b');
    await network.run(10);
    await b.say('r', 'after');
    await network.run(10);
    expect(lines).toEqual(['subscribed', 'interrupted incomplete', 'r during', 'interrupted', 'r after']);
  });

  it('is no longer reported as ongoing once the unreachable node is removed from the cluster', async () => {
    const { network, a } = await start();
    const { lines } = await a.join({ rooms: ['r'] });
    network.kill('c');
    await network.run(10);
    a.hub.setNodes(['a', 'b']);
    expect(lines).toEqual(['subscribed', 'interrupted incomplete', 'interrupted']);
  });

  it('if a queue overflows, only the affected subscribers are notified, even if no later message is published', async () => {
    const { network, a, b } = await start();
    const busy = await b.join({ patterns: ['bu*'] });
    const quiet = await b.join({ rooms: ['quiet'] });
    const message = { room: 'busy', data: new Uint8Array(roomLimits.messageMaxBytes) };
    await a.hub.publish(Array.from({ length: 12 }, () => message));
    await network.run(500);
    expect(busy.lines).toEqual(['subscribed', ...Array.from({ length: 8 }, () => 'busy large'), 'interrupted']);
    expect(quiet.lines).toEqual(['subscribed']);
  });
});

describe('room members', () => {
  it('a node adds a member to its subscriber count before it announces that the member has joined', async () => {
    const { a, b } = await start();
    const counts: Promise<ReadonlyMap<string, number>>[] = [];
    const request = { rooms: ['r'], patterns: [] };
    await a.hub.subscribe(request, ({ type }) => {
      if (type === 'joined') counts.push(a.hub.census({ of: 'subscribers', rooms: ['r'] }));
    });
    await a.join({ rooms: ['other'] });
    await b.join({ ...request, member: 'bob' });
    expect(await Promise.all(counts)).toEqual([new Map([['r', 2]])]);
  });

  it('the member list covers all nodes, and each join and leave is announced', async () => {
    const { network, a, b, c } = await start();
    const { lines } = await a.join({ rooms: ['r'] });
    const bob = await b.join({ rooms: ['r'], member: 'bob' });
    await c.join({ rooms: ['r'], member: 'ann' });
    const list = async () => (await Promise.all([a.hub.members('r', 1000), network.run(1000)]))[0];
    expect(await list()).toEqual({ members: ['ann', 'bob'], subscribers: 3, isComplete: true });
    bob.leave();
    await network.run(10);
    expect(lines).toEqual(['subscribed', 'bob joined r', 'ann joined r', 'bob left r']);
    network.drops = (from) => from === 'c';
    expect(await list()).toEqual({ members: [], subscribers: 2, isComplete: false });
    network.kill('c');
    await network.run(10);
    expect(await list()).toEqual({ members: [], subscribers: 1, isComplete: false });
  });
});

describe('a room hub', () => {
  const data = new Uint8Array(1);

  it.each([
    [{ rooms: [] }, /1 to 1000 rooms or patterns/],
    [{ rooms: [''] }, /room must have 1 to 512 bytes/],
    [{ patterns: ['*'.repeat(513)] }, /pattern must have 1 to 512 bytes/],
    [{ rooms: ['r'], member: 'é'.repeat(65) }, /member must have 1 to 128 bytes/],
    [{ patterns: ['*'], member: 'ann' }, /member requires a room/],
  ])('rejects an invalid subscription (case %#)', async (request, message) => {
    await expect(localRooms().subscribe({ rooms: [], patterns: [], ...request }, () => {})).rejects.toThrow(message);
  });

  it('rejects a whole batch if one message is too large', async () => {
    const { a } = await start();
    const { lines } = await a.join({ rooms: ['r'] });
    const large = { room: 'r', data: new Uint8Array(roomLimits.messageMaxBytes + 1) };
    await expect(a.hub.publish([{ room: 'r', data }, large])).rejects.toMatchObject({ kind: 'tooLarge' });
    expect(lines).toEqual(['subscribed']);
  });

  it('rejects a new pattern while the node has the maximum number of distinct patterns', async () => {
    const hub = localRooms();
    const subscribe = async (patterns: string[]) => hub.subscribe({ rooms: [], patterns }, () => {});
    const leave = await subscribe(Array.from({ length: roomLimits.patternsPerNodeMax }, (_, i) => `${i}*`));
    await subscribe(['0*']);
    await expect(subscribe(['new*'])).rejects.toMatchObject({ kind: 'overloaded' });
    leave();
    await subscribe(['new*']);
    expect([...(await hub.census({ of: 'patterns' })).keys()]).toEqual(['0*', 'new*']);
  });

  it('rejects every call until it knows the nodes of the cluster', async () => {
    const error = { kind: 'unavailable' };
    const hub = new RoomHub({
      soon: queueMicrotask,
      observer: noRoomsObserver,
      channel: new ChannelNetwork().open('a'),
    });
    await expect(hub.publish([{ room: 'r', data }])).rejects.toMatchObject(error);
    await expect(hub.subscribe({ rooms: ['r'], patterns: [] }, () => {})).rejects.toMatchObject(error);
    await expect(hub.members('r', 1000)).rejects.toMatchObject(error);
    await expect(hub.census({ of: 'patterns' })).rejects.toMatchObject(error);
  });
});

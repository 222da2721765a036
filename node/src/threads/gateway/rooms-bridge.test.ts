// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { localRooms, noRoomsObserver } from '../../services/data/rooms/testing/local-rooms.ts';
import { RemoteRooms, serveRooms } from './rooms-bridge.ts';
import type { FromHub, ToHub } from './rooms-bridge.ts';

const unprocessedMaxBytes = 32 * 1024 * 1024;

function start() {
  const rooms = localRooms();
  const thread = { isStalled: false, held: [] as FromHub[], receive: (batch: readonly FromHub[]): void => void batch };
  let toHub: (batch: readonly ToHub[]) => void = () => {};
  serveRooms(
    {
      post: (batch) => (thread.isStalled ? void thread.held.push(...batch) : thread.receive(batch)),
      onBatch: (receive) => void (toHub = receive),
    },
    { rooms, observer: noRoomsObserver, unprocessedMaxBytes, onError: (error) => expect.unreachable(String(error)) },
  );
  const remote = new RemoteRooms({
    post: (batch) => toHub(structuredClone(batch)),
    onBatch: (receive) => void (thread.receive = receive),
  });
  return { rooms, remote, thread };
}

it('passes calls, errors and unsubscriptions to the hub', async () => {
  const { remote } = start();
  const leave = await remote.subscribe({ rooms: ['r'], patterns: [], member: 'ann' }, () => {});
  expect(await remote.members('r', 1000)).toEqual({ members: ['ann'], subscribers: 1, isComplete: true });
  leave();
  expect(await remote.publish([{ room: 'r', data: new Uint8Array(1) }])).toEqual([0]);
  await expect(remote.members('', 1000)).rejects.toMatchObject({
    name: 'ServiceError',
    kind: 'invalid',
    field: 'room',
  });
});

it('limits the event queue of a stalled thread, and sends "interrupted" to subscribers when the thread resumes', async () => {
  const { rooms, remote, thread } = start();
  const seen: string[][] = [[], []];
  for (const types of seen) await remote.subscribe({ rooms: ['r'], patterns: [] }, ({ type }) => types.push(type));
  await expect.poll(() => seen).toEqual([['subscribed'], ['subscribed']]);
  thread.isStalled = true;
  const data = new Uint8Array(1024 * 1024);
  const fitting = unprocessedMaxBytes / data.length;
  await rooms.publish(Array.from({ length: 2 * fitting }, () => ({ room: 'r', data })));
  await expect.poll(() => thread.held.length).toBe(fitting);
  thread.isStalled = false;
  thread.receive(thread.held);
  await expect.poll(() => seen.map((types) => types.at(-1))).toEqual(['interrupted', 'interrupted']);
  await rooms.publish([{ room: 'r', data }]);
  await expect.poll(() => seen.map((types) => types.at(-1))).toEqual(['message', 'message']);
});

it('limits the event queue even if the events are small but have many recipients', async () => {
  const { rooms, remote, thread } = start();
  const subscribe = async () => remote.subscribe({ rooms: ['r'], patterns: [] }, () => {});
  await Promise.all(Array.from({ length: 2000 }, subscribe));
  thread.isStalled = true;
  await rooms.publish(Array.from({ length: 1000 }, () => ({ room: 'r', data: new Uint8Array(1) })));
  await expect.poll(() => thread.held.length).toBeGreaterThan(100);
  expect(thread.held.length).toBeLessThan(1000);
});

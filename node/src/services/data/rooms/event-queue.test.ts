// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { RoomEvent } from '../../../ports/rooms.ts';
import { EventQueue } from './event-queue.ts';
import { noRoomsObserver } from './testing/local-rooms.ts';

const mib = 1024 * 1024;
const data = new Uint8Array(mib);
const message = (room: string): RoomEvent => ({ type: 'message', room, data });

it('replaces a slow subscriber\'s backlog with an "interrupted" event, but keeps the "subscribed" event', async () => {
  const budget = { bytes: 0, observer: noRoomsObserver };
  const queue = new EventQueue(budget);
  queue.push({ type: 'subscribed', isComplete: false });
  for (const room of ['1', '2', '3', '4', '5']) queue.push(message(room));
  const events = await queue.take();
  expect(events?.map((event) => ('room' in event ? event.room : event))).toEqual([
    { type: 'subscribed', isComplete: false },
    { type: 'interrupted', isComplete: false },
    '5',
  ]);
  expect(budget.bytes).toBe(0);
});

it("drops events when the queues exceed their shared budget, and frees a queue's share when the queue closes", async () => {
  const budget = { bytes: 0, observer: noRoomsObserver };
  const queues = Array.from({ length: 100 }, () => new EventQueue(budget));
  for (const room of ['1', '2', '3']) for (const queue of queues) queue.push(message(room));
  expect(budget.bytes).toBeLessThan(130 * mib);
  for (const queue of queues) queue.close();
  expect(budget.bytes).toBe(0);
  expect(await queues[0]?.take()).toBeUndefined();
});

// SPDX-License-Identifier: Apache-2.0
import { request as httpRequest } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { systemTimers } from '../../../adapters/system/system-timers.ts';
import { roomLimits } from '../../../services/data/rooms/room-limits.ts';
import { localRooms, noRoomsObserver } from '../../../services/data/rooms/testing/local-rooms.ts';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { pageEntry, pageToken } from '../../testing/api-fixture.ts';
import { manualRechecks } from '../../testing/manual-rechecks.ts';
import { LiveServer } from '../live-server.ts';
import type { LiveServerOptions } from '../live-server.ts';
import { EventReader } from '../testing/event-reader.ts';
import { roomRoutes } from './room-routes.ts';

async function start(more: Partial<LiveServerOptions> = {}) {
  const rooms = localRooms();
  let tokens = [pageEntry('read room=chat.*, write room=chat.*')];
  const setGrants = (grants: string): void => void (tokens = [pageEntry(grants)]);
  const limits = { maxSubscribers: 2, stuckAfterMs: 60_000, timeoutMs: 5000 };
  const routes = roomRoutes({
    ...limits,
    rooms,
    random: new SystemRandom(),
    timers: systemTimers,
    observer: noRoomsObserver,
  });
  const errors: unknown[] = [];
  const server = new LiveServer({
    clock: systemClock,
    timeoutMs: 5000,
    routes,
    authenticator: newAuthenticator(() => tokens),
    origins: [],
    maxConnections: 100,
    idleTimeoutMs: 60_000,
    onError: (error) => errors.push(error),
    ...more,
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => {
    await server.close();
    expect(errors).toEqual([]);
  });
  const urlOf = (path: string): string => `http://127.0.0.1:${port}/api/v1/rooms/${path}&access_token=${pageToken}`;
  const request = async (path: string, body?: string | Uint8Array<ArrayBuffer>) => {
    const response = await fetch(urlOf(path), body === undefined ? {} : { method: 'POST', body });
    return { status: response.status, body: await response.json() };
  };
  const open = async (query: string, headers = {}) => EventReader.open(urlOf(`events?${query}`), headers);
  return { rooms, routes, port, setGrants, request, open };
}

it('delivers text unchanged and binary messages in Base64, and reports members that join or leave', async () => {
  const { request, open } = await start();
  using reader = await open('pattern=chat.*');
  expect(await reader.next()).toMatchObject({ type: 'subscribed', data: { isComplete: true } });
  const room = 'chat.é/#';
  const query = new URLSearchParams({ room }).toString();
  {
    using member = await open(`${query}&member=ann`);
    await member.next();
    expect((await request(`members?${query}`)).body).toEqual({ members: ['ann'], subscribers: 1, isComplete: true });
    expect((await request(`messages?${query}`, 'a\n\nevent: left')).body).toEqual({ subscribers: 2 });
    await request(`messages?${query}`, Uint8Array.of(255));
  }
  expect([await reader.next(), await reader.next(), await reader.next(), await reader.next()]).toMatchObject([
    { type: 'joined', data: { room, member: 'ann' } },
    { type: 'message', data: { room, data: 'a\n\nevent: left' } },
    { type: 'message', data: { room, dataBase64: '/w==' } },
    { type: 'left', data: { room, member: 'ann' } },
  ]);
});

it('sends an "interrupted" event when an EventSource reconnects after a node shutdown', async () => {
  const [before, after] = [await start(), await start()];
  using first = await before.open('room=chat.a');
  await first.next();
  for (const route of before.routes) route.drain();
  expect(await first.next()).toBeUndefined();
  using second = await after.open('room=chat.a', { 'last-event-id': first.lastEventId });
  expect([(await second.next())?.type, (await second.next())?.type]).toEqual(['subscribed', 'interrupted']);
});

it.each([
  ['messages?room=news', 'x', 403, 'write room=news'],
  ['members?room=news', undefined, 403, 'read room=news'],
  ['events?pattern=*', undefined, 403, 'read room=*'],
  ['events?rooms=chat.a', undefined, 422, 'rooms is not a known query parameter'],
  ['events?member=ann', undefined, 422, '1 to 1000 rooms or patterns'],
  ['messages?room=chat.a&room=chat.b', 'x', 422, 'exactly one room'],
  ['messages?room=chat.100%', 'x', 400, 'percent'],
  ['messages?room=chat.large', 'x'.repeat(roomLimits.messageMaxBytes + 1), 413, 'at most 1048576 bytes'],
])('rejects the request %s', async (path, body, status, detail) => {
  const { request } = await start();
  expect(await request(path, body)).toMatchObject({
    status,
    body: { detail: expect.stringContaining(detail) as string },
  });
});

it('at the subscriber limit, a new EventSource gets a retry hint, and any other new subscriber gets 503', async () => {
  const { request, open } = await start();
  using first = await open('room=chat.a');
  using second = await open('room=chat.a');
  await Promise.all([first.next(), second.next()]);
  expect((await request('events?room=chat.a')).status).toBe(503);
  using browser = await open('room=chat.a', { accept: 'text/event-stream' });
  expect(await browser.next()).toBeUndefined();
  expect([browser.response.statusCode, browser.text]).toEqual([200, expect.stringContaining('retry: ')]);
});

it("removes a member from a room when the member's token loses access to the room", async () => {
  const recheck = manualRechecks();
  const { rooms, setGrants, open } = await start();
  using reader = await open('room=chat.a&member=ann');
  await reader.next();
  setGrants('read room=other');
  recheck();
  expect(await reader.next()).toBeUndefined();
  await expect.poll(async () => (await rooms.members('chat.a', 1000)).members).toEqual([]);
});

it.each([
  ['GET', 'members'],
  ['GET', 'events'],
  ['POST', 'messages'],
])('without authentication, %s %s accepts only allowed hosts', async (method, name) => {
  const { port } = await start({ authenticator: newAuthenticator(undefined), allowedHosts: ['links.example'] });
  const statusFor = async (host: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const target = { host: '127.0.0.1', port, method, path: `/api/v1/rooms/${name}?room=a`, headers: { host } };
      const sent = httpRequest(target, (response) => {
        resolve(response.statusCode);
        response.destroy();
      });
      sent.on('error', reject).end();
    });
  expect([await statusFor('other.example'), await statusFor('links.example')]).toEqual([403, 200]);
});

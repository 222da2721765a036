// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import {
  ListMembersRequestSchema,
  PublishRequestSchema,
  RoomService,
  SubscribeRequestSchema,
} from '@shortlink/proto/rooms.ts';
import type { Event, SubscribeResponse } from '@shortlink/proto/rooms.ts';
import { expect, it, onTestFinished } from 'vitest';
import { newAuthenticator } from '../auth/authenticator.ts';
import { pageEntry, pageToken } from '../testing/api-fixture.ts';
import { manualRechecks } from '../testing/manual-rechecks.ts';
import { startGrpc, withToken } from './testing/grpc-fixture.ts';

async function start() {
  let tokens = [pageEntry('read room=chat.*, write room=chat.é')];
  const setGrants = (grants: string): void => void (tokens = [pageEntry(grants)]);
  const fixture = await startGrpc({ authenticator: newAuthenticator(() => tokens) });
  onTestFinished(async () => fixture.close());
  const client = serviceClient(RoomService, fixture.client);
  const options = withToken(pageToken);
  const subscribe = (request: object) => {
    const events: Event['event'][] = [];
    const call = client.subscribe(create(SubscribeRequestSchema, request), options);
    call.on('data', (response: SubscribeResponse) => events.push(...response.events.map(({ event }) => event)));
    return { events, call, ended: new Promise((resolve) => void call.on('error', resolve)) };
  };
  const publish = async (...rooms: string[]) =>
    client.publish(
      create(PublishRequestSchema, { messages: rooms.map((room) => ({ room, data: utf8('hi') })) }),
      options,
    );
  const members = async (room: string) => client.listMembers(create(ListMembersRequestSchema, { room }), options);
  return { fixture, setGrants, subscribe, publish, members };
}

it('publishes, lists members, and unsubscribes when the call is cancelled', async () => {
  const { subscribe, publish, members } = await start();
  const { events, call } = subscribe({ rooms: ['chat.é'], member: 'zoë' });
  await expect.poll(() => events).toMatchObject([{ case: 'subscribed', value: { isComplete: true } }]);
  expect((await publish('chat.é')).subscribers).toEqual([1]);
  await expect.poll(() => events[1]).toMatchObject({ case: 'message', value: { room: 'chat.é' } });
  expect(await members('chat.é')).toMatchObject({ members: ['zoë'], subscribers: 1 });
  call.cancel();
  await expect.poll(async () => (await members('chat.é')).subscribers).toBe(0);
});

it('requires a grant for every room and pattern', async () => {
  const { subscribe, publish, members } = await start();
  const denied = { code: status.PERMISSION_DENIED };
  await expect(publish('chat.é', 'chat.b')).rejects.toMatchObject(denied);
  await expect(members('news')).rejects.toMatchObject(denied);
  expect(await subscribe({ rooms: ['chat.a'], patterns: ['*'] }).ended).toMatchObject(denied);
});

it("removes a member from a room when the member's token loses the grant for that room", async () => {
  const recheck = manualRechecks();
  const { fixture, setGrants, subscribe } = await start();
  const { events, ended } = subscribe({ rooms: ['chat.a'], member: 'ann' });
  await expect.poll(() => events).toHaveLength(1);
  setGrants('read room=other');
  recheck();
  expect(await ended).toMatchObject({ code: status.PERMISSION_DENIED });
  await expect.poll(async () => (await fixture.rooms.members('chat.a', 1000)).members).toEqual([]);
});

it('closes subscriptions with UNAVAILABLE when the node shuts down', async () => {
  const { fixture, subscribe } = await start();
  const { events, ended } = subscribe({ patterns: ['chat.a*'] });
  await expect.poll(() => events).toHaveLength(1);
  await fixture.server.drain();
  expect(await ended).toMatchObject({ code: status.UNAVAILABLE });
});

// SPDX-License-Identifier: Apache-2.0
import { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';
import { expect, it, onTestFinished } from 'vitest';
import { RespClient } from '../../../../e2e/harness/resp-client.ts';
import { localRooms } from '../../services/data/rooms/testing/local-rooms.ts';
import { newAuthenticator } from '../auth/authenticator.ts';
import { apiToken, pageEntry, pageToken, testTokens } from '../testing/api-fixture.ts';
import { manualRechecks } from '../testing/manual-rechecks.ts';
import { connectionCommands } from './connection-commands.ts';
import { pubsubCommands } from './pubsub-commands.ts';
import { RespServer } from './resp-server.ts';

async function start(outputMaxBytes?: number) {
  const rooms = localRooms();
  const caches = { list: () => [], refresh: async () => true, tryExecute: () => [], execute: async () => [] };
  const apiTokens = testTokens.filter(({ scope }) => scope === 'api');
  let tokens = [pageEntry('read room=chat.*'), ...apiTokens];
  const setPageGrants = (grants: string): void => void (tokens = [pageEntry(grants), ...apiTokens]);
  const errors: unknown[] = [];
  const dropped: string[] = [];
  const server = new RespServer({
    caches,
    commands: { ...connectionCommands(caches), ...pubsubCommands(rooms) },
    authenticator: newAuthenticator(() => tokens),
    authenticationTimeoutMs: 60_000,
    outputBudget: new BufferBudget(outputMaxBytes ?? 128 * 2 ** 20),
    onDropped: (reason) => dropped.push(reason),
    onError: (error) => errors.push(error),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => {
    await server.close();
    expect(errors).toEqual([]);
  });
  const connect = async (token = apiToken): Promise<RespClient> => {
    const client = await RespClient.connect(port);
    await client.call(['AUTH', token]);
    return client;
  };
  return { rooms, setPageGrants, server, connect, dropped };
}

it('acknowledges subscriptions in order, and delivers a binary message once per matching subscription', async () => {
  const { connect } = await start();
  using subscriber = await connect();
  using publisher = await connect();
  const room = 'a\u00FF';
  expect([
    await subscriber.call(['SUBSCRIBE', room, 'b', room]),
    await subscriber.read(),
    await subscriber.read(),
  ]).toEqual([
    ['subscribe', room, ':1'],
    ['subscribe', 'b', ':2'],
    ['subscribe', room, ':2'],
  ]);
  expect(await subscriber.call('PSUBSCRIBE a?')).toEqual(['psubscribe', 'a?', ':3']);
  expect(await publisher.call(['PUBLISH', room, '\u0000\r\n\u00FE'])).toBe(':2');
  expect([await subscriber.read(), await subscriber.read()]).toEqual([
    ['message', room, '\u0000\r\n\u00FE'],
    ['pmessage', 'a?', room, '\u0000\r\n\u00FE'],
  ]);
  expect(await publisher.pipeline(['PUBSUB CHANNELS b*', 'PUBSUB NUMSUB b c', 'PUBSUB NUMPAT'])).toEqual([
    ['b'],
    ['b', ':1', 'c', ':0'],
    ':1',
  ]);
  expect(await subscriber.pipeline(['PUNSUBSCRIBE', 'PUNSUBSCRIBE', 'UNSUBSCRIBE b'])).toEqual([
    ['punsubscribe', 'a?', ':2'],
    ['punsubscribe', null, ':2'],
    ['unsubscribe', 'b', ':1'],
  ]);
  subscriber.socket.destroy();
  await expect.poll(async () => publisher.call('PUBSUB CHANNELS')).toEqual([]);
});

it('subscribes to none of the requested channels if any channel name is invalid', async () => {
  const { connect } = await start();
  using client = await connect();
  expect(await client.call(['SUBSCRIBE', 'a', 'b'.repeat(513)])).toMatch(/^-ERR room must have 1 to 512 bytes/);
  expect(await client.call('PUBSUB CHANNELS')).toEqual([]);
});

it("closes a subscriber's connection when its subscription is interrupted", async () => {
  const { rooms, connect } = await start();
  using subscriber = await connect();
  using other = await connect();
  await subscriber.call('SUBSCRIBE a');
  rooms.setNodes(['unreachable']);
  await subscriber.closed;
  expect(await other.call('SUBSCRIBE a')).toEqual(['subscribe', 'a', ':1']);
});

it('requires a room grant to publish, subscribe or inspect channels', async () => {
  const { connect } = await start();
  using client = await connect(pageToken);
  const commands = [
    'PUBLISH chat.a x',
    'SUBSCRIBE chat.a news',
    'PSUBSCRIBE *',
    'PUBSUB CHANNELS',
    'PUBSUB NUMSUB news',
  ];
  for (const reply of await client.pipeline(commands)) expect(reply).toMatch(/^-NOPERM/);
  expect(await client.call('PSUBSCRIBE chat.a*')).toEqual(['psubscribe', 'chat.a*', ':1']);
});

it('closes the slowest connections when the total buffered output exceeds the budget', async () => {
  const { server, connect } = await start(2 ** 20);
  using stalled = await connect();
  using publisher = await connect();
  await stalled.call('SUBSCRIBE a');
  stalled.socket.pause();
  const message = 'x'.repeat(2 ** 19);
  // The test publishes more data than the kernel can buffer, but less than the output limit of a single connection.
  for (let i = 0; i < 60 && server.connectionCount === 2; i++) await publisher.call(['PUBLISH', 'a', message]);
  await expect.poll(() => server.connectionCount).toBe(1);
  expect(await publisher.call('PING')).toBe('+PONG');
});

it('closes the connection of a subscriber whose grant is revoked', async () => {
  const recheck = manualRechecks();
  const { setPageGrants, connect } = await start();
  using client = await connect(pageToken);
  await client.call('SUBSCRIBE chat.a');
  setPageGrants('read room=other');
  recheck();
  await expect.poll(() => client.socket.closed).toBe(true);
});

it('closes and counts a subscriber whose own unread output exceeds the limit', { tags: ['integration'] }, async () => {
  const { server, connect, dropped } = await start();
  using stalled = await connect();
  using publisher = await connect();
  await stalled.call('SUBSCRIBE a');
  stalled.socket.pause();
  const message = 'x'.repeat(2 ** 19);
  for (let i = 0; i < 200 && server.connectionCount === 2; i++) await publisher.call(['PUBLISH', 'a', message]);
  expect(dropped).toEqual(['buffers']);
});

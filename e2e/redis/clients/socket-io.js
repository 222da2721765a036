// SPDX-License-Identifier: Apache-2.0
// Two Socket.IO servers form a cluster, one with node-redis and one with ioredis.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { load, urls } from './setup.js';

const { createAdapter } = await load('@socket.io/redis-adapter');
const { Redis } = await load('ioredis');
const { createClient } = await load('redis');
const { Server } = await load('socket.io');
const { connect } = await load('socket.io-client');

async function start(publisher, subscriber) {
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const adapter = createAdapter(publisher, subscriber);
  const io = new Server(http, { adapter });
  io.on('connection', (socket) => socket.join('lobby'));
  const browser = connect(`http://127.0.0.1:${http.address().port}`);
  await new Promise((resolve) => browser.once('connect', resolve));
  return { io, browser };
}

const nodeRedis = await Promise.all([0, 1].map(() => createClient({ url: urls[0] }).connect()));
const ioredis = [0, 1].map(() => new Redis(urls[1]));
const [a, b] = [await start(...nodeRedis), await start(...ioredis)];
for (const { io } of [a, b]) while ((await io.of('/').adapter.serverCount()) < 2) await sleep(20);

for (const [from, to] of [
  [a, b],
  [b, a],
]) {
  const received = new Promise((resolve) => to.browser.once('news', (...args) => resolve(args)));
  from.io
    .to('lobby')
    .except(from.browser.id)
    .emit('news', 'héllo', Buffer.from([0, 255]));
  assert.deepEqual(await received, ['héllo', Buffer.from([0, 255])]);
  assert.equal((await from.io.in('lobby').fetchSockets()).length, 2);
  to.io.once('question', (respond) => respond(42));
  assert.deepEqual(await from.io.serverSideEmitWithAck('question'), [42]);
}
for (const { browser } of [a, b]) browser.once('vote', (respond) => respond('yes'));
assert.deepEqual(await a.io.timeout(10_000).emitWithAck('vote'), ['yes', 'yes']);

for (const { io, browser } of [a, b]) {
  browser.close();
  await io.close();
}
await Promise.all([...nodeRedis.map((client) => client.close()), ...ioredis.map((client) => client.quit())]);
console.log('ok');

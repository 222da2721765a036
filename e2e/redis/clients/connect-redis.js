// SPDX-License-Identifier: Apache-2.0
// Two Express servers share their sessions.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { load, urls } from './setup.js';

const { RedisStore } = await load('connect-redis');
const { default: express } = await load('express');
const { default: session } = await load('express-session');
const { createClient } = await load('redis');

async function start(url) {
  const client = await createClient({ url }).connect();
  const store = new RedisStore({ client });
  const app = express().use(session({ store, secret: 'test', resave: false, saveUninitialized: false }));
  app.get('/visit', (request, response) => response.json((request.session.visits = (request.session.visits ?? 0) + 1)));
  app.get('/count', (request, response) => response.json(request.session.visits ?? 0));
  app.get('/logout', (request, response) => request.session.destroy(() => response.json('bye')));
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { client, store, server };
}

let cookie = '';
async function get({ server }, path) {
  const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`, { headers: { cookie } });
  cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
  return response.json();
}

const [a, b] = await Promise.all(urls.map(start));
assert.deepEqual([await get(a, '/visit'), await get(b, '/visit'), await get(a, '/count')], [1, 2, 2]);
assert.equal((await b.store.all())[0].visits, 2);
await get(b, '/logout');
assert.equal(await get(a, '/count'), 0);
await get(a, '/visit');
assert.equal(await b.store.length(), 1);
await b.store.clear();
assert.equal(await a.store.length(), 0);

for (const { client, server } of [a, b]) await Promise.all([client.close(), server[Symbol.asyncDispose]()]);
console.log('ok');

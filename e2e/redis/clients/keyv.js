// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { load, urls } from './setup.js';

const { createKeyv } = await load('@keyv/redis');
const [a, b] = urls.map((url) => createKeyv(url, { namespace: 'keyv' }));
// Keyv reports failures as events instead of throwing them.
for (const keyv of [a, b]) keyv.on('error', (error) => console.error(error));

await a.set('user', { name: 'zoë' });
assert.deepEqual(await b.get('user'), { name: 'zoë' });
await b.setMany([
  { key: 'x', value: 1, ttl: 600_000 },
  { key: 'y', value: 2 },
]);
assert.deepEqual(await a.getMany(['x', 'y', 'z']), [1, 2, undefined]);
assert.deepEqual(await a.hasMany(['x', 'z']), [true, false]);
await a.deleteMany(['x', 'user']);
assert.deepEqual(await Array.fromAsync(b.iterator()), [['y', 2]]);
await a.set('brief', true, 50);
while (await b.has('brief')) await sleep(20);
await b.clear();
assert.equal(await a.has('y'), false);

await Promise.all([a.disconnect(), b.disconnect()]);
console.log('ok');

// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { load, urls } from './setup.js';

const { createClient } = await load('redis');

for (const options of [{}, { RESP: 2 }]) {
  const [a, b] = await Promise.all(urls.map((url) => createClient({ url, ...options }).connect()));
  const lock = { condition: 'NX', expiration: { type: 'EX', value: 600 } };
  assert.deepEqual([await a.set('nr:lock', 'a', lock), await b.set('nr:lock', 'b', lock)], ['OK', null]);
  assert.deepEqual(await b.multi().incr('nr:count').expire('nr:count', 600).mGet(['nr:lock', 'nr:none']).exec(), [
    1,
    1,
    ['a', null],
  ]);
  const keys = (await Array.fromAsync(a.scanIterator({ MATCH: 'nr:*' }))).flat();
  assert.equal(await b.unlink(keys), 2);

  const received = Promise.withResolvers();
  await b.subscribe('nr.news', (message, channel) => received.resolve([channel, message]));
  assert.deepEqual({ ...(await a.pubSubNumSub('nr.news')) }, { 'nr.news': 1 });
  await a.publish('nr.news', 'héllo');
  assert.deepEqual(await received.promise, ['nr.news', 'héllo']);
  await b.unsubscribe('nr.news');
  assert.equal(await b.ping(), 'PONG');
  await Promise.all([a.close(), b.close()]);
}
console.log('ok');

// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { load, urls } from './setup.js';

const { Redis } = await load('ioredis');
const [a, b] = urls.map((url) => new Redis(url));

const bytes = Buffer.from([0, 255, 13, 10]);
await a.set('io:bytes', bytes, 'EX', 600);
assert.deepEqual(await b.getBuffer('io:bytes'), bytes);
assert.ok((await b.ttl('io:bytes')) > 0);
assert.deepEqual(await b.multi().set('io:count', 1).incrby('io:count', 2).exec(), [
  [null, 'OK'],
  [null, 3],
]);
await Promise.all(
  [a, b].map((client) => client.pipeline(Array.from({ length: 500 }, () => ['incr', 'io:count'])).exec()),
);
assert.equal(await a.get('io:count'), '1003');
assert.deepEqual((await a.scanStream({ match: 'io:*' }).toArray()).flat().toSorted(), ['io:bytes', 'io:count']);
await assert.rejects(a.hset('io:hash', 'field', 1), /unknown command/);

await b.psubscribe('io.*');
const received = once(b, 'pmessage');
assert.equal(await a.publish('io.news', 'héllo'), 1);
assert.deepEqual(await received, ['io.*', 'io.news', 'héllo']);

await Promise.all([a.quit(), b.quit()]);
console.log('ok');

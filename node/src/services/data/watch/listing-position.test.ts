// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { createLink } from '../../../core/statemachine/testing/commands.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newKvService } from '../kv/kv.ts';
import { newStreamService } from '../streams/streams.ts';
import type { Interest } from './interest.ts';
import { WatchingClient } from './testing/watching-client.ts';
import { decodeWatchToken, encodeWatchToken, watchedHash } from './watch-token.ts';
import { newWatchService } from './watches.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
const nothing = { codes: [], keys: [], ranges: [] };
const colours = { ...nothing, ranges: [{ gte: utf8('colour/'), lt: utf8('colour0') }] };
const news = { ...nothing, streams: ['news.*'] };
const ofAnn = { ...nothing, creators: ['ann'] };

async function newWorld(interest: Interest) {
  const shards = new FakeShards();
  const time = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), clock: time, timers: time };
  const [kv, streams] = [newKvService(dependencies), newStreamService(dependencies)];
  const addStream = async (name: string) => streams.append(name, { messages: [], create }, options);
  for (const key of ['billing/secret', 'colour/red', 'shape'])
    await kv.put({ key: utf8(key), value: utf8('v') }, options);
  for (const name of ['billing.secret', 'news.a', 'sports.secret']) await addStream(name);
  for (const creatorId of ['ann', 'bob']) await shards.write(1, [createLink(creatorId, { creatorId })], options);
  const watch = async (token?: string): Promise<WatchingClient> => {
    const client = new WatchingClient();
    client.token = token;
    client.connect(newWatchService(dependencies), interest);
    await time.advance(100);
    client.close();
    return client;
  };
  const hash = watchedHash(dependencies.sha256, defined(shards.map(), 'map').clusterId, interest);
  return { shards, kv, streams, addStream, watch, hash };
}

it.each([
  ['a position before the key range', colours, utf8('a'), ['colour/red']],
  ['a position after the key range', colours, utf8('d'), []],
  ['a position before the matching streams', news, utf8('a'), ['stream news.a']],
  ['a position after the matching streams', news, utf8('o'), []],
  ['a stream position that is not UTF-8', news, Uint8Array.of(0xff), ['stream news.a']],
  ['a link position that is too short', ofAnn, Uint8Array.of(1), ['/ann']],
  ['a link position that is out of range', ofAnn, new Uint8Array(8).fill(0xff), ['/ann']],
  ['the largest possible link position', ofAnn, Uint8Array.of(0, 0x1f, ...Array<number>(6).fill(0xff)), ['/ann']],
])('if a forged token has %s, only watched rows are revealed (W-I3)', async (_, interest, after, received) => {
  const { watch, hash } = await newWorld(interest);
  const { index } = defined(decodeWatchToken(hash, (await watch()).token ?? '')?.get(1), 'position');
  const client = await watch(encodeWatchToken(hash, new Map([[1, { index, listing: { done: 0, after } }]])));
  expect(client.error).toBeUndefined();
  expect([...client.known.keys()]).toEqual(received);
  expect(client.events.at(-1)?.type).toBe('mark');
});

it('a listing can resume from a token without the token revealing unwatched stream names (W-I3)', async () => {
  const { addStream, watch } = await newWorld(news);
  for (let i = 0; i < 2100; i++) await addStream(`news.payroll.s${i}`);
  await addStream('news.z');
  const tokens = (await watch()).events.flatMap((event) => (event.type === 'changes' ? [event.token] : []));
  expect(tokens).toHaveLength(2);
  for (const token of tokens) expect(Buffer.from(token, 'base64url').toString('latin1')).not.toContain('payroll');
  expect([...(await watch(tokens[0])).known.keys()]).toEqual(['stream news.z']);
}, 30_000);

it('listing streams with a forged cursor returns only names that have the requested prefix', async () => {
  const { streams } = await newWorld(news);
  const namesAfter = async (cursor: string) => (await streams.list({ prefix: 'news.', cursor }, options)).names;
  expect([await namesAfter('a'), await namesAfter('o')]).toEqual([['news.a'], []]);
});

it.each([
  [false, 'a', ['colour/red']],
  [false, 'd', []],
  [true, 'z', ['colour/red']],
  [true, 'a', []],
])(
  'listing keys with a forged cursor returns only keys in the requested range (reverse: %s, cursor key: %s)',
  async (reverse, last, keys) => {
    const { kv } = await newWorld(colours);
    const cursor = Buffer.from([reverse ? 2 : 1, ...utf8(last)]).toString('base64url');
    const { rows } = await kv.range({ ...colours.ranges[0], reverse, keysOnly: true, limit: 10, cursor }, options);
    expect(rows.map(({ key }) => Buffer.from(key).toString())).toEqual(keys);
  },
);

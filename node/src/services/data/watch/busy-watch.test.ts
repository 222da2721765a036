// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { sha256 } from '../../../adapters/system/sha256.ts';
import type { Shards } from '../../../ports/shards.ts';
import { newLinksService } from '../../links/links.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newKvService } from '../kv/kv.ts';
import { newStreamService } from '../streams/streams.ts';
import { sizeOfChange } from './changes.ts';
import { WatchingClient } from './testing/watching-client.ts';
import type { Known } from './testing/watching-client.ts';
import { decodeWatchToken, watchedHash } from './watch-token.ts';
import { newWatchService } from './watches.ts';

const nothing = { codes: [], keys: [], ranges: [] };
const allKeys = { ...nothing, ranges: [{ gte: new Uint8Array(0), lt: undefined }] };
const options = { deadlineMs: Infinity };
const create = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

/** Creates two shards whose reads take `readMs`. */
function newWorld(readMs = 20) {
  const shards = new FakeShards(['m']);
  for (const shard of [1, 2]) shards.logOf(shard).pageEntries = 1000;
  const time = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), clock: time, timers: time };
  const requests: string[] = [];
  const read: Shards['read'] = async (shard, operations, how) => {
    requests.push(...operations.map(({ type }) => type));
    await new Promise<void>((resolve) => void time.after(readMs, resolve));
    return shards.read(shard, operations, how);
  };
  const slow = new Proxy(shards, {
    get: (_, name: keyof Shards) => (name === 'read' ? read : shards[name].bind(shards)),
  });
  return { shards, time, dependencies, requests, watches: newWatchService({ ...dependencies, shards: slow }) };
}

/** Every 5 ms (four times per simulated read), updates one key and adds one key in each shard. Returns the writes. */
async function writeFor({ shards, time, dependencies }: ReturnType<typeof newWorld>, ms: number) {
  const kv = newKvService(dependencies);
  const written: { shard: number; index: number; key: string; value: string }[] = [];
  for (let i = 0; i < ms / 5; i++) {
    for (const key of ['counter', `item ${i}`, 'total', `order ${i}`]) {
      await kv.put({ key: utf8(key), value: utf8(`${i}`) }, options);
      const shard = key < 'm' ? 1 : 2;
      written.push({ shard, index: shards.logOf(shard).after(undefined, false).index, key, value: `${i}` });
    }
    await time.advance(5);
  }
  return written;
}

it.each([true, false])(
  'under continuous writes, each bookmark matches the state that the client has received (W-I1; local replicas: %s)',
  { tags: ['slow'] },
  async (isLocal) => {
    const world = newWorld();
    world.shards.hasReplicas = isLocal;
    const client = new WatchingClient();
    client.connect(world.watches, allKeys);
    await world.time.advance(200);
    const seen: { known: Known; token: string }[] = [];
    client.onMark = (known, token) => void seen.push({ known: new Map(known), token });
    const written = await writeFor(world, 5000);
    client.close();
    expect(seen.length).toBeGreaterThanOrEqual(3);
    const hash = watchedHash(sha256, defined(world.shards.map(), 'map').clusterId, allKeys);
    for (const { known, token } of seen) {
      const positions = defined(decodeWatchToken(hash, token), 'positions');
      const upToMark = written.filter(({ shard, index }) => index <= defined(positions.get(shard), 'position').index);
      expect(known).toEqual(new Map(upToMark.map(({ key, value }) => [key, value])));
    }
    expect(client.events.map(({ type }) => type)).not.toContain('reset');
  },
);

it('watchers of a busy key share the reads needed for bookmarks, and receive only that key', async () => {
  const world = newWorld();
  const clients = Array.from({ length: 100 }, () => new WatchingClient());
  for (const client of clients) client.connect(world.watches, { ...nothing, keys: [utf8('counter')] });
  await world.time.advance(200);
  for (const client of clients) client.events.length = 0;
  await writeFor(world, 1500);
  for (const client of clients) client.close();
  expect(clients.every(({ events }) => events.some(({ type }) => type === 'mark'))).toBe(true);
  expect(clients.every(({ known }) => [...known.keys()].join() === 'counter')).toBe(true);
  expect(world.requests.filter((type) => type === 'changedRows').length).toBeLessThan(5);
});

it('if a long initial listing finds no matches, it sends empty events to report progress', async () => {
  const { time, dependencies, watches, requests } = newWorld(600);
  const streams = newStreamService(dependencies);
  for (let i = 0; i < 4000; i++) await streams.append(`a${i}.other`, { create, messages: [] }, options);
  await streams.append('z.errors', { create, messages: [] }, options);
  await streams.append('b.errors', { create, messages: [] }, options);
  const interest = { ...nothing, streams: ['*.errors'] };
  const client = new WatchingClient();
  client.connect(watches, interest);
  for (let i = 0; i < 500 && client.events.length === 0; i++) await time.advance(10);
  expect(client.events).toMatchObject([{ type: 'changes', changes: [] }]);
  await time.advance(20_000);
  client.close();
  expect([...client.known.keys()].sort()).toEqual(['stream b.errors', 'stream z.errors']);
  // The listing reads five pages from the first shard and one page from the second.
  expect(requests.filter((type) => type === 'streams')).toHaveLength(6);
});

it('a stream listing is complete even if the matches on one page do not fit in one event', async () => {
  const { time, dependencies, watches } = newWorld();
  const streams = newStreamService(dependencies);
  for (let i = 0; i < 600; i++) await streams.append(`a.${i}`, { create, messages: [] }, options);
  const client = new WatchingClient();
  client.connect(watches, { ...nothing, streams: ['a.*'] });
  await time.advance(1000);
  client.close();
  expect(client.known.size).toBe(600);
});

it("lists a creator's links in events that are small enough for a client's queue", async () => {
  const { time, dependencies, watches } = newWorld();
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(dependencies, { codeLength: 8, destinations });
  const url = `https://example.com/${'x'.repeat(8000)}`;
  for (let i = 0; i < 100; i++) await links.create({ code: `c${i}`, url, creatorId: 'ann' }, options);
  const client = new WatchingClient();
  client.connect(watches, { ...nothing, creators: ['ann'] });
  await time.advance(1000);
  client.close();
  expect(client.known.size).toBe(100);
  const sizes = client.events.map((event) =>
    event.type === 'changes' ? event.changes.reduce((sum, change) => sum + sizeOfChange(change), 0) : 0,
  );
  expect(Math.max(...sizes)).toBeLessThanOrEqual(128 * 1024);
});

it('a watch of a busy stream receives bookmarks, even though appends also write rows that are not watched', async () => {
  const { time, dependencies, watches } = newWorld();
  const streams = newStreamService(dependencies);
  const client = new WatchingClient();
  client.connect(watches, { ...nothing, streams: ['a'] });
  await time.advance(200);
  client.events.length = 0;
  const messages = [{ headers: [], value: utf8('m') }];
  for (let sequence = 0; sequence < 300; sequence++) {
    await streams.append('a', { create, messages, producer: { id: 'p', epoch: 0, sequence } }, options);
    await streams.change('a', { action: 'erase', number: sequence + 1 }, options);
    await time.advance(5);
  }
  client.close();
  expect(client.error).toBeUndefined();
  expect(client.events.map(({ type }) => type)).toContain('mark');
});

it('a leading byte order mark is not stripped from a watched stream name', async () => {
  const { time, dependencies, watches } = newWorld();
  await newStreamService(dependencies).append('x', { create, messages: [] }, options);
  const client = new WatchingClient();
  client.connect(watches, { ...nothing, streams: ['\uFEFFx'] });
  await time.advance(200);
  client.close();
  expect(client.events.at(-1)?.type).toBe('mark');
  expect(client.known).toEqual(new Map());
});

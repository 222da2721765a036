// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { sha256 } from '../../../adapters/system/sha256.ts';
import { leaveDeletedKeys } from '../../testing/deleted-keys.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newKvService } from '../kv/kv.ts';
import { WatchingClient } from './testing/watching-client.ts';
import { decodeWatchToken, encodeWatchToken, watchedHash } from './watch-token.ts';
import { newWatchService } from './watches.ts';

const interest = { codes: [], keys: [utf8('a')], ranges: [] };

function newWorld(...splits: string[]) {
  const shards = new FakeShards(splits);
  const time = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), clock: time, timers: time };
  const kv = newKvService(dependencies);
  const put = async (value: string, key = 'a') =>
    kv.put({ key: utf8(key), value: utf8(value) }, { deadlineMs: Infinity });
  const remove = async (key: string) => kv.delete(utf8(key), { deadlineMs: Infinity });
  const hash = watchedHash(sha256, defined(shards.map(), 'map').clusterId, interest);
  const client = new WatchingClient();
  const marks: (number | undefined)[] = [];
  client.onMark = (_, token) => void marks.push(decodeWatchToken(hash, token)?.get(1)?.index);
  return { shards, time, put, remove, hash, client, marks, newNode: () => newWatchService(dependencies) };
}

it('when a client moves to a lagging node, its bookmarks never go backwards (W-I1)', async () => {
  const { shards, time, put, client, marks, newNode } = newWorld();
  const [ahead, behind] = [newNode(), newNode()];
  // The nodes have no replicas, so they poll for changes.
  shards.hasReplicas = false;
  const other = new WatchingClient();
  other.connect(behind, interest);
  await time.advance(10);
  await put('new');
  client.connect(ahead, interest);
  await time.advance(10);
  client.connect(behind, interest);
  await time.advance(10);
  client.close();
  other.close();
  expect(marks).toHaveLength(2);
  expect(marks[1]).toBe(marks[0]);
});

it('a client is reset if its position is beyond the end of the log', async () => {
  const { time, put, hash, client, marks, newNode } = newWorld();
  await put('old');
  client.token = encodeWatchToken(hash, new Map([[1, { index: 1000, listing: undefined }]]));
  client.connect(newNode(), interest);
  await time.advance(100);
  client.close();
  expect(client.events.map(({ type }) => type)).toEqual(['reset', 'changes', 'mark']);
  expect(client.known).toEqual(new Map([['a', 'old']]));
  expect(marks[0]).toBeLessThan(1000);
});

it('a failing shard does not block other shards', async () => {
  const { shards, time, put, client, newNode } = newWorld('g');
  await put('old', 'h');
  shards.failures.set(1, new ServiceError('unavailable', 'no leader'));
  client.connect(newNode(), { codes: [], keys: [], ranges: [{ gte: new Uint8Array(0), lt: undefined }] });
  await time.advance(1000);
  expect(client.known).toEqual(new Map([['h', 'old']]));
  await put('new', 'h');
  await time.advance(1000);
  expect(client.known).toEqual(new Map([['h', 'new']]));
  client.close();
});

it('a hung chunk read does not block other links or keys', async () => {
  const { shards, time, put, client, newNode } = newWorld();
  for (const key of ['cold', 'hot']) await put('old', key);
  const chunk = Promise.withResolvers<void>();
  shards.chunks.set('cold', chunk.promise);
  const [node, other] = [newNode(), new WatchingClient()];
  client.connect(node, { ...interest, keys: [utf8('cold')] });
  other.connect(node, { ...interest, keys: [utf8('hot')] });
  await time.advance(100);
  expect(other.known).toEqual(new Map([['hot', 'old']]));
  await put('new', 'hot');
  await time.advance(100);
  expect(other.known).toEqual(new Map([['hot', 'new']]));
  expect(other.events.at(-1)?.type).toBe('mark');
  expect(client.events).toEqual([]);
  chunk.resolve();
  await time.advance(100);
  expect(client.known).toEqual(new Map([['cold', 'old']]));
  client.close();
  other.close();
});

it("if a key is sent before the listing starts, a reconnecting client still learns of the key's deletion", async () => {
  const { shards, time, put, remove, client, newNode } = newWorld();
  await put('old', 'cold');
  const unavailable = Promise.reject(new ServiceError('unavailable', 'the chunk is unavailable'));
  unavailable.catch(() => {});
  shards.chunks.set('cold', unavailable);
  const all = { codes: [], keys: [utf8('cold')], ranges: [{ gte: utf8('h'), lt: undefined }] };
  client.connect(newNode(), all);
  await time.advance(100);
  await put('new', 'hot');
  await time.advance(3000);
  expect(client.known).toEqual(new Map([['hot', 'new']]));
  client.close();
  await remove('hot');
  shards.chunks.clear();
  client.connect(newNode(), all);
  await time.advance(1000);
  expect(client.events.at(-1)?.type).toBe('mark');
  expect(client.known).toEqual(new Map([['cold', 'old']]));
  client.close();
});

it('1,000 clients that reconnect at the same time share their shard reads', async () => {
  const { shards, time, put, newNode } = newWorld();
  const clients = Array.from({ length: 1000 }, () => new WatchingClient());
  const left = newNode();
  const keys = Array.from({ length: 100 }, (_, i) => `k${i}`);
  for (const [i, client] of clients.entries()) client.connect(left, { ...interest, keys: [utf8(`k${i % 100}`)] });
  await time.advance(100);
  // The clients are at different positions when their node fails.
  for (const [i, client] of clients.entries()) {
    if (i % 100 === 0) await put(`before ${i}`, 'k0');
    if (i % 100 === 0) await time.advance(20);
    client.close();
  }
  for (const key of keys) await put('new', key);
  shards.logOf(1).pageEntries = 20;
  shards.calls.length = 0;
  const next = newNode();
  for (const [i, client] of clients.entries()) {
    client.events.length = 0;
    client.connect(next, { ...interest, keys: [utf8(`k${i % 100}`)] });
  }
  await time.advance(1000);
  for (const client of clients) client.close();
  expect(clients.every(({ events }) => events.at(-1)?.type === 'mark')).toBe(true);
  expect(clients.every(({ events }) => events.every(({ type }) => type !== 'reset'))).toBe(true);
  expect(clients.every(({ known }) => known.size === 1 && [...known.values()][0] === 'new')).toBe(true);
  expect(shards.calls.length).toBeLessThan(100);
});

it('one hung client among 1,000 does not delay the other clients or cause extra reads', async () => {
  const run = async (hanging: number) => {
    const { shards, time, put, newNode } = newWorld();
    const node = newNode();
    const clients = Array.from({ length: 1000 }, () => new WatchingClient());
    for (const client of clients) client.connect(node, interest);
    await time.advance(100);
    for (const client of clients.slice(0, hanging)) client.hang();
    let writtenMs = 0;
    const delaysMs: number[] = [];
    for (const client of clients.slice(1)) client.onMark = () => void delaysMs.push(time.monotonicMs() - writtenMs);
    for (let i = 0; i < 10; i++) {
      writtenMs = time.monotonicMs();
      await put(`value ${i}`);
      await time.advance(37);
    }
    for (const client of clients) client.close();
    return { delaysMs, reads: shards.calls.length, first: clients[0]?.known.get('a') };
  };
  const [healthy, faulty] = [await run(0), await run(1)];
  expect([healthy.first, faulty.first]).toEqual(['value 9', 'value 0']);
  expect(healthy.delaysMs).toHaveLength(10 * 999);
  expect(faulty.delaysMs).toEqual(healthy.delaysMs);
  expect(faulty.reads).toBe(healthy.reads);
});

it('if a resume token predates a shard split, the client is reset and deleted keys disappear from its copy', async () => {
  const before = newWorld('m');
  const after = newWorld('g', 'm');
  const everything = { ...interest, keys: [], ranges: [{ gte: new Uint8Array(0), lt: undefined }] };
  for (const key of ['a', 'h', 'z']) await before.put('old', key);
  before.client.connect(before.newNode(), everything);
  await before.time.advance(100);
  before.client.close();
  expect(before.client.known.size).toBe(3);
  // This simulates the same cluster after the first shard was split and one of its keys was deleted. Every log extends
  // beyond the token's position.
  for (const key of ['a', 'i', 'z']) for (let i = 0; i < 5; i++) await after.put('new', key);
  before.client.connect(after.newNode(), everything);
  await after.time.advance(100);
  before.client.close();
  expect([...before.client.known.keys()].sort()).toEqual(['a', 'i', 'z']);
});

it('a client may resume a listing with its ranges in a different order', async () => {
  const { time, put, client, newNode } = newWorld();
  for (let i = 0; i < 1001; i++) await put('b', `b${i}`);
  await put('a', 'a');
  const [a, b] = ['a', 'b'].map((text) => ({ gte: utf8(text), lt: utf8(`${text}~`) }));
  const node = newNode();
  client.connect(node, { codes: [], keys: [], ranges: [defined(b, 'b'), defined(a, 'a')] });
  for (let i = 0; client.events.length === 0 && i < 100; i++) await time.advance(0);
  client.connect(node, { codes: [], keys: [], ranges: [defined(a, 'a'), defined(b, 'b')] });
  await time.advance(100);
  client.close();
  expect(client.known.size).toBe(1002);
});

it('a bookmark immediately follows a reset, even with nothing to list', async () => {
  const { shards, time, put, remove, client, newNode } = newWorld();
  await put('old');
  client.connect(newNode(), { codes: [], keys: [], ranges: [{ gte: utf8('a'), lt: undefined }] });
  await time.advance(100);
  await remove('a');
  shards.logOf(1).cut();
  await time.advance(100);
  client.close();
  expect(client.events.map(({ type }) => type)).toEqual(['changes', 'mark', 'reset', 'mark']);
});

it('after a long idle period with regular bookmarks, a burst of writes does not reset the client', async () => {
  const { shards, time, put, client, newNode } = newWorld();
  shards.logOf(1).pageEntries = 2000;
  client.connect(newNode(), { codes: [], keys: [], ranges: [{ gte: utf8('k'), lt: undefined }] });
  await time.advance(100);
  await put('of no interest');
  await time.advance(6000);
  shards.logOf(1).cut();
  for (let i = 0; i < 1000; i++) await put('new', `key ${i}`);
  await time.advance(1000);
  client.close();
  expect(client.known.size).toBe(1000);
  expect(client.events.map(({ type }) => type)).not.toContain('reset');
});

it.each(['gte', 'lt'])('rejects a range whose %s exceeds the maximum key length', (bound) => {
  const range = { gte: utf8('a'), lt: undefined, [bound]: new Uint8Array(1024 * 1024).fill(98) };
  const open = () =>
    newWorld()
      .newNode()
      .open({ codes: [], keys: [], ranges: [range] }, undefined);
  expect(open).toThrow(/at most \d+ bytes/);
});

it('the initial listing continues past a long run of deleted keys', { tags: ['slow'] }, async () => {
  const { shards, time, client, newNode } = newWorld();
  await leaveDeletedKeys(shards);
  client.connect(newNode(), { codes: [], keys: [], ranges: [{ gte: new Uint8Array(0), lt: undefined }] });
  await time.advance(1000);
  client.close();
  expect([...client.known.keys()]).toEqual(['a', 'z']);
});

it.each([false, true])(
  "a client learns of deletions even if it disconnected during a delayed shard's first page (resumed: %s)",
  async (resumes) => {
    const { shards, time, put, remove, client, newNode } = newWorld('m');
    const all = { codes: [], keys: [], ranges: [{ gte: new Uint8Array(0), lt: undefined }] };
    for (const key of ['a', 'x', 'y']) await put('old', key);
    shards.failures.set(2, new ServiceError('unavailable', 'no leader'));
    client.connect(newNode(), all);
    await time.advance(100);
    shards.failures.clear();
    client.breakAfter(1);
    if (resumes) client.connect(newNode(), all);
    await time.advance(1000);
    expect([...client.known.keys()]).toEqual(['a', 'x']);
    await remove('x');
    client.connect(newNode(), all);
    await time.advance(100);
    client.close();
    expect([...client.known.keys()]).toEqual(['a', 'y']);
    expect(client.events.map(({ type }) => type)).not.toContain('reset');
  },
);

it('a watch from "now" starts with a bookmark for all shards, and sends only later changes', async () => {
  const { shards, time, put, client, newNode } = newWorld('m');
  const all = { ...interest, ranges: [{ gte: utf8('b'), lt: undefined }] };
  for (const key of ['a', 'b', 'x']) await put('old', key);
  shards.failures.set(2, new ServiceError('unavailable', 'no leader'));
  client.token = 'now';
  client.connect(newNode(), all);
  await time.advance(100);
  expect(client.events).toEqual([]);
  shards.failures.clear();
  await time.advance(1000);
  expect(client.events.map(({ type }) => type)).toEqual(['mark']);
  await put('new', 'c');
  await time.advance(100);
  expect([...client.known.keys()]).toEqual(['c']);
  client.close();
  await put('new', 'y');
  client.connect(newNode(), all);
  await time.advance(100);
  client.close();
  expect([...client.known.keys()]).toEqual(['c', 'y']);
});

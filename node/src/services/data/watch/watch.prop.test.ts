// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { sha256 } from '../../../adapters/system/sha256.ts';
import { streamPoint } from '../../../core/statemachine/rows/stream-keys.ts';
import type { Shards } from '../../../ports/shards.ts';
import { newLinksService } from '../../links/links.ts';
import { shardOfKey } from '../../shared/find-shard.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newKvService } from '../kv/kv.ts';
import { newStreamService } from '../streams/streams.ts';
import { newChangeService } from '../transactions/transactions.ts';
import { WatchingClient } from './testing/watching-client.ts';
import type { Known } from './testing/watching-client.ts';
import { decodeWatchToken, resetToken, watchedHash } from './watch-token.ts';
import { newWatchService } from './watches.ts';

const names = ['a', 'ab', 'h', 'hh', 'q', 'z'];
const name = fc.constantFrom(...names);
const interest = {
  codes: ['ab', 'q'],
  keys: [utf8('z')],
  ranges: [
    { gte: utf8('a'), lt: utf8('b') },
    { gte: utf8('h'), lt: undefined },
  ],
  creators: ['bob', 'zoe'],
  streams: ['h.*', 'q'],
};
/** The URLs of bob's links end in an odd digit. */
const isWatched = ([known, value]: [string, string]): boolean =>
  ['/ab', '/q', 'z', 'stream q'].includes(known) ||
  /^(?:stream h\.|[ah-z](?!tream ))/.test(known) ||
  (known.startsWith('/') && /[13579]$/.test(value));

type Action = (world: World) => Promise<unknown>;

const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 8, arbitrary: fc.record({ key: name, value: fc.nat(99) }).map(({ key, value }) => put(key, `${value}`)) },
  { weight: 2, arbitrary: fc.nat(99).map((value) => putBoth('h', 'hh', `${value}`)) },
  {
    weight: 3,
    arbitrary: name.map(
      (key): Action =>
        async ({ kv }) =>
          kv.delete(utf8(key), { deadlineMs: Infinity }),
    ),
  },
  {
    weight: 3,
    arbitrary: name.map(
      (code): Action =>
        async ({ links }) =>
          links.delete(code, { deadlineMs: Infinity }),
    ),
  },
  { weight: 6, arbitrary: fc.record({ code: name, at: fc.nat(99) }).map(({ code, at }) => setLink(code, at)) },
  { weight: 3, arbitrary: fc.record({ key: name, value: fc.nat(99) }).map(setTogether) },
  { weight: 3, arbitrary: fc.constantFrom('h.a', 'h.b', 'h', 'q').map(append) },
  { weight: 1, arbitrary: fc.constantFrom('h.a', 'q').map(dropStream) },
  {
    weight: 12,
    arbitrary: fc.nat(20).map(
      (ms): Action =>
        async ({ time }) =>
          time.advance(ms),
    ),
  },
  { weight: 1, arbitrary: fc.constant<Action>(async ({ time }) => time.advance(6000)) },
  {
    weight: 2,
    arbitrary: fc.constantFrom(1, 2, 3).map(
      (shard): Action =>
        async ({ shards }) =>
          shards.logOf(shard).cut(),
    ),
  },
  { weight: 2, arbitrary: fc.constant<Action>(async ({ connect }) => connect()) },
  { weight: 1, arbitrary: fc.constant<Action>(async ({ client }) => client.hang()) },
  { weight: 1, arbitrary: fc.constant<Action>(async ({ client }) => client.resume()) },
  {
    weight: 1,
    arbitrary: fc.boolean().map(
      (has): Action =>
        async ({ shards }) =>
          void (shards.hasReplicas = has),
    ),
  },
  { weight: 1, arbitrary: fc.constantFrom(1, 2, 3).map(failOnce) },
  { weight: 2, arbitrary: fc.integer({ min: 1, max: 4 }).map(breakAfter) },
  {
    weight: 2,
    arbitrary: fc.record({ late: fc.constantFrom(1, 2, 3), changes: fc.integer({ min: 1, max: 4 }) }).map(restartWatch),
  },
);

function breakAfter(changes: number): Action {
  return async ({ client }) => client.breakAfter(changes);
}

/** Restarts the watch with one shard delayed, breaks the connection during the listing, and then deletes the keys. */
function restartWatch({ late, changes }: { readonly late: ShardId; readonly changes: number }): Action {
  return async (world) => {
    world.client.token = resetToken;
    world.connect();
    await failOnce(late)(world);
    world.client.breakAfter(changes);
    await world.time.advance(300);
    if (world.client.isConnected) return;
    for (const key of names) await world.kv.delete(utf8(key), { deadlineMs: Infinity });
  };
}

function put(key: string, value: string): Action {
  return async ({ kv }) => kv.put({ key: utf8(key), value: utf8(value) }, { deadlineMs: Infinity });
}

/** Changes two keys of one shard atomically. A client must see either both new values or neither. */
function putBoth(one: string, other: string, value: string): Action {
  const operations = [one, other].map((key) => ({ key: utf8(key), value: utf8(value), ifRevision: undefined }));
  return async ({ kv }) => kv.batch(operations, { deadlineMs: Infinity });
}

function setLink(code: string, at: number): Action {
  const url = `https://example.com/${at}`;
  return async ({ links }) =>
    links.create({ code, url, creatorId: at % 2 === 0 ? 'ann' : 'bob' }, { deadlineMs: Infinity }).catch(async () => {
      // The parity of the URL's last digit identifies the creator. An update keeps the creator, so it must also keep
      // that parity.
      const before = await links.get(code, { deadlineMs: Infinity, consistency: 'linearizable' });
      const next = ((at * 2) % 10) + (Number(before.url.at(-1)) % 2);
      return links.update(code, { url: `${before.url.slice(0, -1)}${next}` }, { deadlineMs: Infinity });
    });
}

/** In a single log entry, changes a link and a key that have the same name. */
function setTogether({ key, value }: { readonly key: string; readonly value: number }): Action {
  return async ({ links, changes }) => {
    const before = await links.get(key, { deadlineMs: Infinity, consistency: 'linearizable' });
    const url = `${before.url.slice(0, -1)}${((value * 2) % 10) + (Number(before.url.at(-1)) % 2)}`;
    const parts = [
      { type: 'writeKey', key: utf8(key), value: utf8(`${value}`) },
      { type: 'updateLink', code: key, changes: { url } },
    ] as const;
    return changes.change(parts, { deadlineMs: Infinity });
  };
}

function append(stream: string): Action {
  const create = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
  const messages = [{ headers: [], value: utf8('m') }];
  return async ({ streams }) => streams.append(stream, { create, messages }, { deadlineMs: Infinity });
}

function dropStream(stream: string): Action {
  return async ({ streams }) => streams.change(stream, { action: 'delete' }, { deadlineMs: Infinity });
}

function failOnce(shard: ShardId): Action {
  return async ({ shards, time }) => {
    shards.failures.set(shard, new ServiceError('unavailable', 'no leader'));
    await time.advance(20);
    shards.failures.delete(shard);
  };
}

/** Delays some read responses, so they arrive out of order with stale data. */
function withReorderedReads(shards: FakeShards, time: ManualClock): Shards {
  let reads = 0;
  return {
    map: () => shards.map(),
    write: async (...call) => shards.write(...call),
    resolve: async (...call) => shards.resolve(...call),
    admin: async (...call) => shards.admin(...call),
    localChanges: (...call) => shards.localChanges(...call),
    read: async (...call) => {
      const results = await shards.read(...call);
      const delayMs = [0, 0, 7, 0, 3][reads++ % 5] ?? 0;
      if (delayMs > 0) await new Promise<void>((resolve) => void time.after(delayMs, resolve));
      return results;
    },
  };
}

function newWorld() {
  const shards = new FakeShards(['g', 'p']);
  const time = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), clock: time, timers: time };
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const watches = newWatchService({ ...dependencies, shards: withReorderedReads(shards, time) });
  const client = new WatchingClient();
  const connect = (): void => client.connect(watches, interest);
  const kv = newKvService(dependencies);
  const streams = newStreamService(dependencies);
  const policy = { codeLength: 8, destinations };
  return {
    shards,
    time,
    client,
    connect,
    kv,
    streams,
    links: newLinksService(dependencies, policy),
    changes: newChangeService(dependencies, policy),
  };
}

type World = ReturnType<typeof newWorld>;

/** Records each shard's links, keys and streams under its current log index. */
async function remember({ shards, kv, links, streams }: World, states: Map<string, Known>): Promise<void> {
  const query = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
  for (const [shard, own] of [names.slice(0, 2), names.slice(2, 4), names.slice(4)].entries()) {
    const state: Known = new Map();
    for (const one of own) {
      const link = await links.get(one, query).catch(() => undefined);
      const { row } = await kv.get(utf8(one), query);
      if (link !== undefined) state.set(`/${one}`, link.url);
      if (row !== undefined) state.set(one, new TextDecoder().decode(row.value));
    }
    const map = defined(shards.map(), 'map');
    for (const stream of ['h.a', 'h.b', 'h', 'q']) {
      const head = shardOfKey(map, streamPoint(stream)) === shard + 1 ? await streams.head(stream, query) : undefined;
      if (head !== undefined) state.set(`stream ${stream}`, `${head.next}`);
    }
    states.set(`${shard + 1} ${shards.logOf(shard + 1).after(undefined, false).index}`, state);
  }
}

it(
  "at each bookmark, the client's copy equals the watched data at the bookmark's log index (W-I1)",
  { tags: ['slow'] },
  async () => {
    let marks = 0;
    await fc.assert(
      fc.asyncProperty(fc.array(action, { minLength: 5, maxLength: 60, size: 'medium' }), async (actions) => {
        const world = newWorld();
        const states = new Map<string, Known>();
        const hash = watchedHash(sha256, world.shards.map()?.clusterId ?? '', interest);
        const seen: { known: Known; token: string }[] = [];
        world.client.onMark = (known, token) => void seen.push({ known: new Map(known), token });
        await remember(world, states);
        world.connect();
        for (const one of actions) {
          await one(world).catch((error: unknown) => {
            if (!(error instanceof ServiceError)) throw error;
          });
          const failing = new Map(world.shards.failures);
          world.shards.failures.clear();
          await remember(world, states);
          for (const [shard, error] of failing) world.shards.failures.set(shard, error);
        }
        world.client.resume();
        world.client.breakAfter(Infinity);
        if (world.client.error !== undefined || !world.client.isConnected) world.connect();
        // Let the client reach the final state and receive another bookmark while idle.
        await world.time.advance(12_000);
        world.client.close();
        expect(seen.length).toBeGreaterThan(1);
        for (const { known, token } of seen) {
          const positions = decodeWatchToken(hash, token);
          const expected = [...(positions ?? [])].flatMap(([shard, { index }]) => [
            ...(states.get(`${shard} ${index}`) ?? new Map([['no state', `${shard} ${index}`]])),
          ]);
          expect([...known].sort()).toEqual(expected.filter(isWatched).sort());
        }
        const newest = [...(decodeWatchToken(hash, seen.at(-1)?.token ?? '') ?? [])];
        for (const [shard, { index }] of newest)
          expect(index).toBe(world.shards.logOf(shard).after(undefined, false).index);
        marks += seen.length;
      }),
      { numRuns: 200 },
    );
    expect(marks).toBeGreaterThan(400);
  },
);

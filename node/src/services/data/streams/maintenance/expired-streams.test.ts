// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import type { StreamSettings } from '../../../../core/statemachine/rows/stream-head.ts';
import { FakeShards, fakeDependencies } from '../../../testing/fake-shards.ts';
import { WatchingClient } from '../../watch/testing/watching-client.ts';
import { newWatchService } from '../../watch/watches.ts';
import { newStreamService } from '../streams.ts';
import { collectExpiredStreams } from './expired-streams.ts';
import { StreamJanitor } from './stream-janitor.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const permanent = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
const messages = [{ headers: [], value: Uint8Array.of(1) }];

function newWorld() {
  const shards = new FakeShards();
  const time = new ManualClock();
  const tools = { ...fakeDependencies(shards), timers: time };
  const streams = newStreamService(tools);
  const janitor = new StreamJanitor({ ...tools, onError: (error) => expect.fail(String(error)) });
  janitor.stop();
  const client = new WatchingClient();
  client.connect(newWatchService({ ...tools, clock: time }), { codes: [], keys: [], ranges: [], streams: ['>'] });
  return {
    shards,
    tools,
    append: async (name: string, settings: Partial<StreamSettings> = {}) =>
      streams.append(name, { create: { ...permanent, ...settings }, messages }, options),
    list: async (prefix = '') => (await streams.list({ prefix }, options)).names,
    watchedAfterRound: async () => {
      await janitor.round();
      await time.advance(100);
      return [...client.known.keys()].sort();
    },
  };
}

it('an expired stream is omitted from listings, and disappears from watches once the janitor collects it', async () => {
  const { shards, append, list, watchedAfterRound } = newWorld();
  await append('a', { ttlSeconds: 5 });
  await append('b', { expiresAtMs: shards.nowMs + 5000 });
  await append('c', { ttlSeconds: Number.MAX_SAFE_INTEGER });
  expect(await watchedAfterRound()).toEqual(['stream a', 'stream b', 'stream c']);
  expect(await list('$')).toEqual([]);
  shards.nowMs += 5000;
  expect(await list()).toEqual(['c']);
  expect(await watchedAfterRound()).toEqual(['stream c']);
  expect(await append('a')).toMatchObject({ first: 2 });
});

it('if a stream is recreated or an append extends its TTL, the stream outlives its original expiry time', async () => {
  const { shards, append, list, watchedAfterRound } = newWorld();
  await append('recreated', { ttlSeconds: 1 });
  await append('used', { ttlSeconds: 5 });
  shards.nowMs += 4000;
  for (const name of ['recreated', 'used']) await append(name);
  shards.nowMs += 4000;
  expect(await list()).toEqual(['recreated', 'used']);
  expect(await watchedAfterRound()).toEqual(['stream recreated', 'stream used']);
  shards.nowMs += 1000;
  expect(await watchedAfterRound()).toEqual(['stream recreated']);
});

it('after a sweep has collected all expired streams, the next sweep needs only one read', async () => {
  const { shards, tools, append } = newWorld();
  for (let i = 0; i < 750; i++) await append(`s${i}`, { ttlSeconds: [1, 1000, undefined][i % 3] });
  shards.nowMs += 1000;
  await collectExpiredStreams(tools, 1);
  shards.calls.length = 0;
  await collectExpiredStreams(tools, 1);
  expect(shards.calls).toMatchObject([{ type: 'read', count: 1 }]);
});

// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes, utf8 } from '@shortlink/common/bytes.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import type { Shards } from '../../../ports/shards.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newKvService } from '../kv/kv.ts';
import { ShardFeed } from './shard-feed.ts';

it('if an older response arrives after a newer one, the feed does not claim to be up to date (W-I1)', async () => {
  const shards = new FakeShards();
  const time = new ManualClock();
  const kv = newKvService(fakeDependencies(shards));
  const put = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) await kv.put({ key: utf8(`k${i}`), value: utf8('v') }, { deadlineMs: Infinity });
  };
  const responses: (() => void)[] = [];
  const read: Shards['read'] = async (...call) => {
    const results = await shards.read(...call);
    await new Promise<void>((resolve) => void responses.push(resolve));
    return results;
  };
  const held: Shards = Object.assign(Object.create(shards) as Shards, { read });
  const feed = new ShardFeed(1, { shards: held, clock: time, timers: time });
  const all = { gte: emptyBytes, lt: undefined };
  const first = feed.page(all);
  await time.advance(0);
  defined(responses.shift(), 'first response')();
  await first;
  expect(feed.isWhole).toBe(true);

  // One response from the fake log covers three entries.
  await put(3);
  const older = feed.page(all);
  await time.advance(0);
  await put(4);
  const newer = feed.page(all);
  await time.advance(0);
  defined(responses.pop(), 'newer response')();
  expect((await newer).rows).toHaveLength(4);
  defined(responses.pop(), 'older response')();
  await older;
  expect(feed.isWhole).toBe(false);
});

it("while the local replica is behind the feed's position, the feed fetches changes from another node", async () => {
  const shards = new FakeShards();
  const time = new ManualClock();
  const kv = newKvService(fakeDependencies(shards));
  const put = async () => kv.put({ key: utf8('k'), value: utf8('v') }, { deadlineMs: Infinity });
  const localChanges = () => ({ index: 0, revision: 0, isWhole: true, points: [] });
  const behind: Shards = Object.assign(Object.create(shards) as Shards, {
    read: shards.read.bind(shards),
    map: shards.map.bind(shards),
    localChanges,
  });
  const feed = new ShardFeed(1, { shards: behind, clock: time, timers: time });
  await put();
  await feed.page({ gte: emptyBytes, lt: undefined });
  const before = defined(feed.position, 'position');
  await put();
  await time.advance(300);
  feed.poll();
  await time.advance(100);
  expect(feed.position).toBe(before + 1);
});

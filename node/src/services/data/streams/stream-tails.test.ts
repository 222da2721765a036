// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { beforeEach, expect, it, vi } from 'vitest';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { ShardFeeds } from '../watch/shard-feeds.ts';
import { StreamTails } from './stream-tails.ts';
import type { StreamService } from './streams.ts';
import { newStreamService } from './streams.ts';

const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
let shards: FakeShards;
let time: ManualClock;
let streams: StreamService;
let tails: StreamTails;

beforeEach(() => {
  shards = new FakeShards();
  time = new ManualClock();
  const tools = { ...fakeDependencies(shards), clock: time, timers: time };
  streams = newStreamService(tools);
  tails = new StreamTails({ ...tools, streams, feeds: new ShardFeeds(tools) });
});

async function append(...texts: string[]): Promise<void> {
  const messages = texts.map((text) => ({ headers: [], value: utf8(text) }));
  await streams.append('news', { messages, create }, { deadlineMs: Infinity });
}

/** Consumes the stream like a client, until an error occurs. */
async function follow(got: string[], from = 1): Promise<void> {
  const followed = await tails.open('news');
  let next = from;
  try {
    for (;;) {
      const page = await followed.read(next);
      for (const { number, value } of page?.messages ?? []) got.push(`${number} ${fromUtf8(value)}`);
      next = page?.next ?? next;
      if (page?.isAtEnd !== false) await followed.changed(5000);
    }
  } finally {
    followed.close();
  }
}

it('100 readers share their shard reads, and each reader receives every message exactly once', async () => {
  await append('old');
  const all = Array.from({ length: 100 }, (): string[] => []);
  for (const got of all) follow(got).catch(() => {});
  await time.advance(50);
  const reads = shards.calls.length;
  for (let i = 0; i < 10; i++) {
    await append(`a${i}`, `b${i}`);
    await time.advance(15);
  }
  await time.advance(50);
  const expected = [
    '1 old',
    ...Array.from({ length: 20 }, (_, i) => `${i + 2} ${i % 2 === 0 ? 'a' : 'b'}${Math.floor(i / 2)}`),
  ];
  for (const got of all) expect(got).toEqual(expected);
  // Each append costs a write, a read of the messages and a read at the new end.
  expect(shards.calls.length - reads).toBeLessThanOrEqual(40);
});

it('if readers start at different offsets of a busy stream, they still share notifications and reads', async () => {
  await append('1', '2', '3');
  const all = Array.from({ length: 100 }, (): string[] => []);
  for (const [i, got] of all.entries()) follow(got, 1 + (i % 3)).catch(() => {});
  await time.advance(50);
  const reads = shards.calls.length;
  const appends = 100;
  for (let i = 0; i < appends; i++) {
    await append(`a${i}`);
    await time.advance(1);
  }
  await time.advance(100);
  for (const [i, got] of all.entries()) {
    expect(got.length).toBe(3 - (i % 3) + appends);
    expect(got.at(-1)).toBe('103 a99');
  }
  expect(shards.calls.length - reads - appends).toBeLessThanOrEqual(20);
});

it('a reader gets an error when the node can no longer check for new messages', async () => {
  await append('old');
  const got: string[] = [];
  let error: unknown;
  follow(got).catch((reason: unknown) => (error = reason));
  await time.advance(50);
  shards.failures.set(1, new ServiceError('unavailable', 'no majority'));
  await time.advance(6000);
  expect(error).toMatchObject({ kind: 'unavailable' });
  expect(tails.size).toBe(0);
});

it('a reader of an idle stream detects that messages have expired', async () => {
  await append('a');
  const retention = { messages: undefined, seconds: 60, bytes: undefined };
  await streams.change('news', { action: 'keep', retention }, { deadlineMs: Infinity });
  const [followed] = await Promise.all([tails.open('news'), time.advance(1000)]);
  expect((await followed.read(2))?.head.first).toBe(1);
  shards.nowMs += 100_000;
  await Promise.all([followed.changed(5000), time.advance(6000)]);
  expect((await followed.read(2))?.head.first).toBe(2);
  followed.close();
});

it('if an idle stream has time-based retention, its readers still share reads', async () => {
  await append('a');
  const retention = { messages: undefined, seconds: 60, bytes: undefined };
  await streams.change('news', { action: 'keep', retention }, { deadlineMs: Infinity });
  for (let i = 0; i < 100; i++) follow([]).catch(() => {});
  await time.advance(1000);
  const reads = shards.calls.length;
  await time.advance(20_000);
  expect(shards.calls.length - reads).toBeLessThanOrEqual(40);
});

it.each([
  ['fails', async () => Promise.reject(new ServiceError('unavailable', 'the object store is unavailable'))],
  ['hangs', async () => new Promise<never>(() => {})],
])('a reader at the tail is not affected if a concurrent read of old messages %s', async (_, readCold) => {
  await append('old', 'new');
  const [atEnd, behind] = await Promise.all([tails.open('news'), tails.open('news'), time.advance(50)]);
  await atEnd.read(3);
  await append('newer');
  await time.advance(50);
  vi.spyOn(streams, 'read').mockImplementationOnce(readCold);
  behind.read(1).catch(() => {});
  const page = await Promise.race([atEnd.read(3), time.advance(0)]);
  expect(page).toMatchObject({ messages: [{ number: 3 }], isAtEnd: true });
});

it('does not cache a failed read, so the next read succeeds', async () => {
  await append('old');
  const [followed] = await Promise.all([tails.open('news'), time.advance(50)]);
  vi.spyOn(streams, 'read').mockRejectedValueOnce(new ServiceError('unavailable', 'the object store is unavailable'));
  await expect(followed.read(1)).rejects.toMatchObject({ kind: 'unavailable' });
  expect(await followed.read(1)).toMatchObject({ next: 2 });
});

it('a reader of an idle stream detects that the stream has expired', async () => {
  await streams.append('news', { messages: [], create: { ...create, ttlSeconds: 1 } }, { deadlineMs: Infinity });
  const [followed] = await Promise.all([tails.open('news'), time.advance(50)]);
  expect(await followed.read(1)).toBeDefined();
  shards.nowMs += 2000;
  await time.advance(250);
  expect(await followed.read(1)).toBeUndefined();
});

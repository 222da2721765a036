// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash } from 'node:crypto';
import { assert } from '@shortlink/common/assert.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { beforeEach, expect, it } from 'vitest';
import { systemTimers } from '../../../../adapters/system/system-timers.ts';
import { partsName, partsPrefix } from '../../../../core/statemachine/rows/message-parts.ts';
import { FakeShards, fakeDependencies } from '../../../testing/fake-shards.ts';
import { matchesPattern } from '../../watch/stream-pattern.ts';
import { StreamJanitor } from '../maintenance/stream-janitor.ts';
import { newStreamService } from '../streams.ts';
import type { Append, StreamService } from '../streams.ts';
import { uncommittedTtlSeconds } from './hidden-streams.ts';
import { newLargeMessages } from './large-messages.ts';
import type { LargeMessages } from './large-messages.ts';
import type { Pieces } from './split-parts.ts';

const options = { deadlineMs: Infinity, timeoutMs: 20_000 };
const query = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const mib = 2 ** 20;
const longWait = { timeout: 20_000 };
const day = 86_400_000;
const maxMessageBytes = 4 * mib;
const create = { contentType: 'video/mp4', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
/** An upper bound on the stored bytes when only stream heads and idempotency results remain, without any parts. */
const smallBytes = 20_000;

let shards: FakeShards;
let streams: StreamService;
let large: LargeMessages;
let janitor: StreamJanitor;

beforeEach(async () => {
  shards = new FakeShards(['i']);
  const tools = { ...fakeDependencies(shards), timers: systemTimers };
  streams = newStreamService(tools);
  large = newLargeMessages({ ...tools, newSha256: () => createHash('sha256'), maxMessageBytes }, streams);
  janitor = new StreamJanitor({
    ...tools,
    onError: (error) => {
      throw error;
    },
  });
  janitor.stop();
  await streams.append('a', { create, messages: [] }, options);
});

/** Yields pieces as a network would. The piece size differs from the part size. */
async function* pieces(bytes: number, byte = 7): Pieces {
  for (let sent = 0; sent < bytes; sent += 100_000) yield new Uint8Array(Math.min(100_000, bytes - sent)).fill(byte);
}

async function appendTo(name: string, value: Pieces, request: Omit<Append, 'messages'> = {}) {
  return large.append(name, request, { headers: [['kind', 'film']], pieces: value }, options);
}

async function valuesOf(name: string, from = 0): Promise<readonly Uint8Array[]> {
  const page = await streams.read(name, from, query);
  const values: Uint8Array[] = [];
  for (const message of page?.messages ?? []) {
    const parts: Uint8Array[] = [];
    for await (const part of large.valueOf(name, message, { ...query, pageTimeoutMs: 20_000 })) parts.push(part);
    values.push(concatBytes(...parts));
  }
  return values;
}

it(
  'a large message is stored and read as a single message, with its length and digest',
  { tags: ['slow'] },
  async () => {
    expect(await appendTo('a', pieces(3 * mib + 1))).toMatchObject({ verdict: 'done', first: 1, next: 2 });
    const page = await streams.read('a', 0, query);
    const sha256 = createHash('sha256')
      .update(new Uint8Array(3 * mib + 1).fill(7))
      .digest();
    expect(page?.messages).toMatchObject([{ number: 1, headers: [['kind', 'film']], parts: { bytes: 3 * mib + 1 } }]);
    expect(page?.messages[0]?.parts?.sha256).toEqual(new Uint8Array(sha256));
    expect(await valuesOf('a')).toEqual([new Uint8Array(3 * mib + 1).fill(7)]);
  },
);

it('a large message is always the last message of its page', async () => {
  for (const byte of [1, 2]) await appendTo('a', pieces(mib, byte));
  expect(await streams.read('a', 0, query)).toMatchObject({ next: 2, isAtEnd: false });
  expect(await streams.read('a', 2, query)).toMatchObject({ next: 3, isAtEnd: true });
});

it('a large message is invisible until its upload completes, and the stream that stores its parts is hidden', async () => {
  const { promise: rest, resolve: send } = Promise.withResolvers<undefined>();
  async function* slow(): Pieces {
    yield* pieces(2 * mib);
    await rest;
    yield* pieces(10);
  }
  const work = appendTo('a', slow());
  await expect.poll(() => shards.storedBytes, longWait).toBeGreaterThan(mib);
  expect(await valuesOf('a')).toEqual([]);
  const hidden = partsName('a', '0'.repeat(32));
  await expect(streams.read(hidden, 0, query)).rejects.toMatchObject({ kind: 'invalid' });
  expect(matchesPattern('>', hidden)).toBe(false);
  for (const prefix of ['', '$', '$parts.']) {
    const { names } = await streams.list({ prefix }, query);
    expect(names).toEqual(prefix === '' ? ['a'] : []);
  }
  send(undefined);
  await work;
  expect((await valuesOf('a')).map(({ length }) => length)).toEqual([2 * mib + 10]);
});

it('an interrupted upload leaves no data', async () => {
  async function* dying(): Pieces {
    yield* pieces(2 * mib);
    throw new Error('the connection broke');
  }
  await expect(appendTo('a', dying())).rejects.toThrow('the connection broke');
  expect(await valuesOf('a')).toEqual([]);
  await expect.poll(() => shards.storedBytes, longWait).toBeLessThan(smallBytes);
});

it('if a node crashes during an upload, the uploaded parts are freed after an hour', async () => {
  void appendTo(
    'a',
    (async function* () {
      yield* pieces(2 * mib);
      await new Promise(() => undefined);
    })(),
    // The stalled upload times out after this test has ended.
  ).catch(() => undefined);
  await expect.poll(() => shards.storedBytes, longWait).toBeGreaterThan(1.9 * mib);
  shards.nowMs += 1000 * (uncommittedTtlSeconds - 1);
  await janitor.round();
  expect(shards.storedBytes).toBeGreaterThan(1.9 * mib);
  shards.nowMs += 1000;
  await janitor.round();
  expect(shards.storedBytes).toBeLessThan(smallBytes);
});

it('rejects an oversized message and frees its parts', async () => {
  await expect(appendTo('a', pieces(maxMessageBytes + 1))).rejects.toMatchObject({ kind: 'tooLarge' });
  await expect.poll(() => shards.storedBytes, longWait).toBeLessThan(smallBytes);
  expect(await appendTo('a', pieces(maxMessageBytes))).toMatchObject({ verdict: 'done' });
});

it('a JSON stream rejects large messages because they cannot be validated incrementally', async () => {
  await streams.append('json', { create: { ...create, contentType: 'application/json' }, messages: [] }, options);
  await expect(appendTo('json', pieces(2 * mib))).rejects.toMatchObject({
    kind: 'tooLarge',
    message: expect.stringContaining('in a JSON stream'),
  });
});

it('deduplicates a large message by producer and by idempotency key', async () => {
  const producer = { id: 'p', epoch: 0, sequence: 0 };
  expect(await appendTo('a', pieces(mib), { producer })).toMatchObject({ verdict: 'done', first: 1 });
  expect(await appendTo('a', pieces(mib), { producer })).toMatchObject({ verdict: 'repeated', first: 1 });
  await expect.poll(() => shards.storedBytes, longWait).toBeLessThan(mib + smallBytes);
  const keyed = { ...options, idempotencyKey: 'k' };
  const again = async (bytes: number) => large.append('a', {}, { headers: [], pieces: pieces(bytes) }, keyed);
  expect(await again(mib)).toMatchObject({ first: 2 });
  expect(await again(mib)).toMatchObject({ first: 2 });
  await expect(again(mib + 1)).rejects.toMatchObject({ kind: 'idempotencyMismatch' });
  expect((await streams.head('a', query))?.next).toBe(3);
});

it.each([
  ['created the stream', 'new', { create }, false],
  ['closed the stream', 'a', { closes: true }, false],
  ['succeeded and the stream was then deleted', 'a', {}, true],
])('if an append %s, a retry returns the original response', async (_, name, request, isDeleted) => {
  const keyed = { ...options, idempotencyKey: 'k' };
  const send = async () => large.append(name, request, { headers: [], pieces: pieces(mib) }, keyed);
  const first = await send();
  expect(first).toMatchObject({ verdict: 'done', first: 1 });
  if (isDeleted) await streams.change(name, { action: 'delete' }, options);
  expect(await send()).toEqual(first);
});

it.each([
  ['with', { create }, options],
  ['without', {}, { ...options, idempotencyKey: 'k' }],
])(
  'if the stream is created as JSON during an upload, the large append fails (%s the create option)',
  async (_, request, how) => {
    async function* overtaken(): Pieces {
      yield* pieces(mib);
      await streams.append('new', { create: { ...create, contentType: 'application/json' }, messages: [] }, options);
    }
    const result = await large.append('new', request, { headers: [], pieces: overtaken() }, how);
    expect(result).toMatchObject({ verdict: 'contentType' });
    expect(await valuesOf('new')).toEqual([]);
  },
);

it('append conditions also apply to large messages', async () => {
  expect(await appendTo('a', pieces(mib), { expected: 2 })).toMatchObject({ verdict: 'expected' });
  expect(await appendTo('a', pieces(mib), { expected: 1, closes: true })).toMatchObject({ verdict: 'done' });
  expect(await appendTo('a', pieces(mib))).toMatchObject({ verdict: 'closed' });
  expect(await appendTo('missing', pieces(mib))).toMatchObject({ verdict: 'notFound' });
  await expect.poll(() => shards.storedBytes, longWait).toBeLessThan(mib + smallBytes);
});

it.each([
  ['a large message is deleted', async () => streams.change('a', { action: 'erase', number: 1 }, options)],
  ['a large message is trimmed', async () => streams.change('a', { action: 'trim', number: 2 }, options)],
  ['the stream of a large message is deleted', async () => streams.change('a', { action: 'delete' }, options)],
  [
    'count-based retention drops a large message',
    async () => {
      const retention = { messages: 1, seconds: undefined, bytes: undefined };
      await streams.change('a', { action: 'keep', retention }, options);
      await streams.append('a', { messages: [{ headers: [], value: new Uint8Array(1) }] }, options);
    },
  ],
])("when %s, the message's parts are freed", async (_, remove) => {
  await appendTo('a', pieces(2 * mib));
  await janitor.round();
  expect((await valuesOf('a')).map(({ length }) => length)).toEqual([2 * mib]);
  await remove();
  await janitor.round();
  expect(shards.storedBytes).toBeLessThan(smallBytes);
});

it.each([
  ['the stream expires', { ...create, expiresAtMs: Date.UTC(2030, 0, 2) }, undefined],
  ['the retention period ends', create, 86_400],
])("a node whose clock is ahead does not free a message's parts before %s", async (_, settings, seconds) => {
  await streams.append('timed', { create: settings, messages: [] }, options);
  const retention = { messages: undefined, seconds, bytes: undefined };
  await streams.change('timed', { action: 'keep', retention }, options);
  await appendTo('timed', pieces(mib));
  shards.readerAheadMs = 3 * day;
  await janitor.round();
  shards.readerAheadMs = 0;
  expect(await valuesOf('timed')).toEqual([new Uint8Array(mib).fill(7)]);
  shards.nowMs += 3 * day;
  await janitor.round();
  expect(shards.storedBytes).toBeLessThan(smallBytes);
});

it('the janitor continues past an unreadable page of hidden streams', async () => {
  for (let i = 0; i < 101; i++) await appendTo('a', pieces(1));
  await streams.change('a', { action: 'delete' }, options);
  const hidden = async () => {
    const [found] = await read(1, [{ type: 'streams', prefix: partsPrefix, after: '', limit: 1000 }], query);
    return found?.kind === 'streams' ? found.names : [];
  };
  const read = shards.read.bind(shards);
  const before = await hidden();
  expect(before).toHaveLength(101);
  shards.read = async (shard, operations, how) => {
    if (operations.some((one) => one.type === 'stream' && one.name === before[0]))
      throw new ServiceError('unavailable', 'a chunk cannot be read');
    return read(shard, operations, how);
  };
  await janitor.round();
  expect(await hidden()).toEqual(before.slice(0, 100));
});

it("only the leader's janitor scans a shard", async () => {
  await appendTo('a', pieces(mib));
  const response = await shards.admin({ type: 'status' }, options);
  assert(response.type === 'status', 'expected a status response');
  const replicas = response.status.replicas.map((replica) => ({ ...replica, role: 'follower' as const }));
  shards.adminResponse = { type: 'status', status: { ...response.status, replicas } };
  shards.calls.length = 0;
  await janitor.round();
  expect(shards.calls).toEqual([]);
  shards.adminResponse = undefined;
  await janitor.round();
  expect(shards.calls).not.toEqual([]);
});

it('size-based retention counts the full size of a large message', async () => {
  const retention = { messages: undefined, seconds: undefined, bytes: mib };
  await streams.change('a', { action: 'keep', retention }, options);
  for (const byte of [1, 2]) await appendTo('a', pieces(mib, byte));
  expect((await streams.head('a', query))?.first).toBe(2);
});

// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { followUpdates, readUpdate } from './stream-update.ts';
import { newStreamService } from './streams.ts';
import type { Append } from './streams.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
const jump = 2 ** 40;

/** Creates stream `a` with one message, then simulates `rebuilds` cluster restores. */
async function afterRebuilds(rebuilds: number) {
  const shards = new FakeShards();
  const streams = newStreamService(fakeDependencies(shards));
  const append = async (more: Partial<Append> = {}, name = 'a') =>
    streams.append(name, { messages: [{ headers: [], value: utf8('x') }], create, ...more }, options);
  const rebuild = (count: number): void => {
    shards.clusterId = `cluster ${count}`;
    shards.rebuilt = { origin: 'first', count };
  };
  await append();
  rebuild(rebuilds);
  return { streams, append, rebuild };
}

it('message numbers jump by 2^40 for each restore since the stream was last written', async () => {
  const { streams, append, rebuild } = await afterRebuilds(2);
  expect((await append()).first).toBe(2 + 2 * jump);
  expect((await append({}, 'new')).first).toBe(1);
  rebuild(3);
  expect((await append()).first).toBe(3 + 3 * jump);
  expect((await append({}, 'new')).first).toBe(2 + jump);
  await streams.change('a', { action: 'delete' }, options);
  rebuild(5);
  expect((await append()).first).toBe(4 + 5 * jump);
});

it('message numbers assigned between two restores are treated as lost and do not affect retention', async () => {
  const { streams, append } = await afterRebuilds(2);
  await append();
  expect((await readUpdate(streams, 'a', 3 + jump, options)).gone?.rewoundTo).toBe(2);
  const retention = { messages: 2, seconds: undefined, bytes: undefined };
  expect((await streams.change('a', { action: 'keep', retention }, options)).first).toBe(1);
  await streams.change('a', { action: 'trim', number: 2 + 2 * jump }, options);
  expect((await readUpdate(streams, 'a', 2, options)).gone?.areSomeMissed).toBe(false);
});

it('if its message numbers would exceed the largest safe integer, a stream rejects appends but stays readable', async () => {
  const { streams, append, rebuild } = await afterRebuilds(8191);
  expect((await append()).first).toBe(2 + 8191 * jump);
  rebuild(8192);
  expect((await append({ expected: 1 })).verdict).toBe('noNumbers');
  expect((await streams.read('a', 0, options))?.messages).toHaveLength(2);
  await streams.change('a', { action: 'delete' }, options);
  expect((await append({ messages: [] })).verdict).toBe('noNumbers');
  expect((await append({}, 'new')).first).toBe(1);
});

it('after a restore, a conditional close succeeds with the new message number and can be retried', async () => {
  const { append } = await afterRebuilds(1);
  const close = async (expected: number) => (await append({ messages: [], closes: true, expected })).verdict;
  expect([await close(3), await close(2 + jump), await close(2 + jump)]).toEqual(['expected', 'done', 'done']);
});

it('after a restore, a consumer that starts at the next message number is not rewound', async () => {
  const { streams, append } = await afterRebuilds(2);
  const read = async (from: number) => streams.read('a', from, options);
  const followed = {
    read,
    readEarlier: read,
    changed: async () => void (await append({ closes: true })),
    close: () => {},
  };
  const received: unknown[] = [];
  for await (const { gone, page } of followUpdates(followed, 2 + 2 * jump, () => false))
    received.push(gone ?? page.messages.map(({ number }) => number));
  expect(received).toEqual([[], [2 + 2 * jump]]);
});

// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import { followNews, readNews } from './stream-news.ts';
import type { ReadStart } from './stream-news.ts';
import { formatPosition, positionOf } from './stream-position.ts';
import { newStreamService } from './streams.ts';
import type { StreamChange } from './streams.ts';

const options = { timeoutMs: 1000, consistency: 'linearizable' } as const;
const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

/** Two of these are a cluster and what was made of its backup. */
async function streamWith(count: number, clusterId = 'old') {
  const shards = new FakeShards();
  shards.clusterId = clusterId;
  const streams = newStreamService(fakeDependencies(shards));
  const append = async (length: number, closes = false) => {
    const messages = Array.from({ length }, () => ({ headers: [], value: utf8('x') }));
    return streams.append('a', { messages, create, closes }, options);
  };
  const change = async (asked: StreamChange) => streams.change('a', asked, options);
  const read = async (start: ReadStart = 0) => {
    const { page, gone, position } = await readNews(streams, 'a', start, options);
    return {
      page,
      gone,
      numbers: page.messages.map(({ number }) => number),
      position: positionOf(formatPosition(position)),
    };
  };
  await append(count);
  return { shards, append, change, read };
}

it('a reader that does as it is told has the messages that the stream has', async () => {
  const act = fc.record({
    action: fc.constantFrom('append', 'erase', 'erase', 'trim'),
    number: fc.integer({ min: 1, max: 15 }),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(fc.array(act, { maxLength: 6 })), async (rounds) => {
      const { append, change, read } = await streamWith(8);
      let { numbers: copy, position } = await read();
      for (const acts of rounds) {
        for (const { action, number } of acts) await (action === 'append' ? append(2) : change({ action, number }));
        const told = await read(position);
        const { deletedBefore = 0, deleted = [] } = told.gone ?? {};
        copy = copy.filter((number) => number >= deletedBefore && !deleted.includes(number)).concat(told.numbers);
        position = told.position;
        expect(copy).toEqual((await read()).numbers);
        expect(await read(position)).toMatchObject({ numbers: [], gone: undefined });
      }
    }),
  );
});

it('a reader is told when more was deleted than the head remembers', async () => {
  const { change, read } = await streamWith(20);
  const { position } = await read();
  for (let number = 1; number <= 16; number++) await change({ action: 'erase', number });
  expect((await read(position)).gone?.deleted).toHaveLength(16);
  await change({ action: 'erase', number: 17 });
  expect(await read(position)).toMatchObject({ numbers: [], gone: { deleted: [], areMoreDeleted: true } });
});

it('a reader of lost messages is rewound to the end of the backup, before and after the next append', async () => {
  const { position } = await (await streamWith(5)).read();
  const { shards, append, change, read } = await streamWith(3);
  shards.clusterId = 'new';
  expect((await read(position)).gone?.rewoundTo).toBe(4);
  await append(1);
  const told = await read(position);
  expect(told).toMatchObject({ numbers: [], gone: { rewoundTo: 4 } });
  expect(await read(position.number)).toEqual(told);
  expect(await read(told.position)).toMatchObject({ numbers: [4 + 2 ** 40], gone: undefined });
  await change({ action: 'trim', number: 4 + 2 ** 40 });
  expect((await read(told.position)).gone?.areSomeMissed).toBe(false);
});

it('a reader of a stream that was lost and made anew is rewound to its beginning', async () => {
  const { position } = await (await streamWith(2)).read();
  const { read } = await streamWith(3, 'new');
  const told = await read(position);
  expect(told.gone?.rewoundTo).toBe(1);
  expect(await read(told.position)).toMatchObject({ numbers: [1, 2, 3], gone: undefined });
});

it('a deletion that was lost is not taken for one that was made since', async () => {
  const [lost, rebuilt] = [await streamWith(3), await streamWith(3)];
  await lost.change({ action: 'erase', number: 1 });
  await rebuilt.change({ action: 'erase', number: 2 });
  expect((await rebuilt.read((await lost.read()).position)).gone?.areMoreDeleted).toBe(true);
});

it('a follower passes over a shared page that is older than what it knows', async () => {
  const { append, change, read } = await streamWith(2);
  const older = await read(3);
  await change({ action: 'erase', number: 1 });
  const first = await read();
  await append(1, true);
  const reads = [first, older, await read(3)];
  const followed = { read: async () => reads.shift()?.page, changed: async () => {}, close: () => {} };
  const told: unknown[] = [];
  for await (const { gone } of followNews(followed, 0, () => false)) told.push(gone);
  expect(told).toEqual([undefined, undefined]);
});

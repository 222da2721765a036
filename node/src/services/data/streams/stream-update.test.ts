// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { formatPosition, positionOf } from './stream-position.ts';
import { followUpdates, readUpdate } from './stream-update.ts';
import type { ReadStart } from './stream-update.ts';
import { newStreamService } from './streams.ts';
import type { StreamChange } from './streams.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

const range = (from: number, length: number): number[] => Array.from({ length }, (_, i) => from + i);

/**
 * Creates a cluster whose stream has `count` messages. To model a restore, a test calls this twice: once for the
 * original cluster and once for the restored one.
 */
async function streamWith(count: number, clusterId = 'old') {
  const shards = new FakeShards();
  shards.clusterId = clusterId;
  const streams = newStreamService(fakeDependencies(shards));
  const append = async (length: number, closes = false) => {
    const messages = Array.from({ length }, () => ({ headers: [], value: utf8('x') }));
    return streams.append('a', { messages, create, closes }, options);
  };
  const change = async (request: StreamChange) => streams.change('a', request, options);
  const read = async (start: ReadStart = 0, maxBytes?: number) => {
    const { page, gone, position } = await readUpdate(streams, 'a', start, { ...options, maxBytes });
    return {
      page,
      gone,
      numbers: page.messages.map(({ number }) => number),
      position: positionOf(formatPosition(position)),
    };
  };
  await append(count);
  const erase = async (from: number, length: number) => {
    for (const number of range(from, length)) await change({ action: 'erase', number });
  };
  return { shards, append, change, erase, read };
}

it('a reader that applies every update has the same messages as the stream', async () => {
  const anyAction = fc.record({
    action: fc.constantFrom('append', 'erase', 'erase', 'trim'),
    number: fc.integer({ min: 1, max: 15 }),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(fc.array(anyAction, { maxLength: 6 })), async (rounds) => {
      const { append, change, read } = await streamWith(8);
      let { numbers: copy, position } = await read();
      for (const actions of rounds) {
        for (const { action, number } of actions) await (action === 'append' ? append(2) : change({ action, number }));
        const received = await read(position);
        const { deletedBefore = 0, deleted = [] } = received.gone ?? {};
        copy = copy.filter((number) => number >= deletedBefore && !deleted.includes(number)).concat(received.numbers);
        position = received.position;
        expect(copy).toEqual((await read()).numbers);
        expect(await read(position)).toMatchObject({ numbers: [], gone: undefined });
      }
    }),
  );
});

it(
  'a reader is notified of every deletion, however many deletions occur before or between page reads',
  { tags: ['slow'] },
  async () => {
    const anyAction = fc.record({
      action: fc.constantFrom('append', 'erase', 'erase', 'erase', 'trim', 'rebuild', 'read', 'read', 'read'),
      number: fc.nat(150),
      length: fc.constantFrom(1, 16, 17, 20),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(anyAction, { minLength: 6, maxLength: 20 }), async (actions) => {
        const { shards, append, change, read } = await streamWith(30);
        for (let i = 0; i < 4; i++) await append(30);
        let { numbers: copy, position } = await read();
        const readsMore = async (): Promise<boolean> => {
          const received = await read(position, 1);
          const { deletedBefore = 0, deleted = [] } = received.gone ?? {};
          copy = copy.filter((number) => number >= deletedBefore && !deleted.includes(number)).concat(received.numbers);
          position = received.position;
          return !received.page.isAtEnd;
        };
        for (const [i, { action, number, length }] of actions.entries()) {
          if (action === 'read') await readsMore();
          else if (action === 'append') await append(length);
          else if (action === 'rebuild') shards.clusterId = `cluster ${i}`;
          else if (action === 'trim') await change({ action, number: number >> 2 });
          else
            for (const one of (await read()).numbers.slice(-number).slice(0, length))
              await change({ action, number: one });
        }
        for (let pages = 0; await readsMore(); pages++) expect(pages).toBeLessThan(60);
        expect(copy).toEqual((await read()).numbers);
        expect(await read(position)).toMatchObject({ numbers: [], gone: undefined });
      }),
    );
  },
);

it('during continuous deletions, a scan for missed deletions completes and does not block new messages', async () => {
  const { append, erase, read } = await streamWith(100);
  for (let i = 0; i < 2; i++) await append(1);
  let received = await read();
  await erase(102, 1);
  for (let i = 0; i < 3; i++) {
    await erase(1 + 17 * i, 17);
    await append(1);
    received = await read(received.position, 1);
    expect(received.numbers).toEqual([103 + i]);
  }
  expect(received.gone?.deleted).toEqual([102]);
  expect((await read(received.position, 1)).gone?.deleted).toEqual(range(1, 51));
});

it('a consumer of a closed stream completes its scan for missed deletions before it stops', async () => {
  const { append, erase, read } = await streamWith(10);
  await append(10, true);
  const older = await read();
  await erase(2, 17);
  const followed = {
    read: async (from: number) => (await read(from)).page,
    readEarlier: async (from: number, isFresh: boolean) => (isFresh ? await read(from, 1) : older).page,
    changed: async () => {},
    close: () => {},
  };
  const received: unknown[] = [];
  for await (const { gone } of followUpdates(followed, older.position, () => false)) received.push(gone?.deleted);
  expect(received).toEqual([range(2, 9), range(11, 8)]);
});

it('if a restore loses messages that a reader has seen, the reader is rewound to the end of the backup', async () => {
  const { position } = await (await streamWith(5)).read();
  const { shards, append, change, read } = await streamWith(3);
  shards.clusterId = 'new';
  expect((await read(position)).gone?.rewoundTo).toBe(4);
  await append(1);
  const received = await read(position);
  expect(received).toMatchObject({ numbers: [], gone: { rewoundTo: 4 } });
  expect(await read(position.number)).toMatchObject({
    page: received.page,
    gone: received.gone,
    position: { number: 4 },
  });
  expect(await read(received.position)).toMatchObject({ numbers: [4 + 2 ** 40], gone: undefined });
  await change({ action: 'trim', number: 4 + 2 ** 40 });
  expect((await read(received.position)).gone?.areSomeMissed).toBe(false);
});

it('if a stream is lost in a restore and then recreated, its reader is rewound to the first message', async () => {
  const { position } = await (await streamWith(2)).read();
  const { read } = await streamWith(3, 'new');
  const received = await read(position);
  expect(received.gone?.rewoundTo).toBe(1);
  expect(await read(received.position)).toMatchObject({ numbers: [1, 2, 3], gone: undefined });
});

it('if a restore undoes a deletion and a different message is then deleted, the reader sees the new deletion', async () => {
  const [lost, rebuilt] = [await streamWith(3), await streamWith(3)];
  await lost.change({ action: 'erase', number: 1 });
  await rebuilt.change({ action: 'erase', number: 2 });
  expect((await rebuilt.read((await lost.read()).position)).gone?.deleted).toEqual([2]);
});

it("a consumer ignores a shared page if the page is older than the consumer's last update", async () => {
  const { append, change, read } = await streamWith(2);
  const older = await read(3);
  await change({ action: 'erase', number: 1 });
  const first = await read();
  await append(1, true);
  const reads = [first, older, await read(3)];
  const next = async () => reads.shift()?.page;
  const followed = { read: next, readEarlier: next, changed: async () => {}, close: () => {} };
  const received: unknown[] = [];
  for await (const { gone } of followUpdates(followed, 0, () => false)) received.push(gone);
  expect(received).toEqual([undefined, undefined]);
});

it('finds a burst of deletions near the end of a stream without scanning the earlier messages', async () => {
  const { append, erase, read } = await streamWith(40);
  for (let i = 0; i < 20; i++) await append(40);
  await erase(1, 600);
  await erase(721, 80);
  const { position } = await read();
  await erase(801, 20);
  const received = await read(position);
  expect(received.gone?.deleted.slice(-20)).toEqual(range(801, 20));
  expect(received.gone?.deleted[0]).toBeGreaterThan(720);
});

it("after a restore, deletions are reported even if the reader's deletion count is from the original cluster", async () => {
  const [lost, rebuilt] = [await streamWith(200), await streamWith(200)];
  await lost.erase(1, 64);
  await lost.append(1);
  rebuilt.shards.clusterId = 'new';
  await rebuilt.erase(101, 100);
  const rewound = await rebuilt.read((await lost.read()).position);
  expect((await rebuilt.read(rewound.position)).gone?.deleted).toEqual(range(101, 100));
});

it('a forged position causes neither an endless read nor a false report of a deletion', async () => {
  const { append, change, erase, read } = await streamWith(10);
  for (let i = 0; i < 4; i++) await append(10);
  await erase(15, 20);
  await change({ action: 'trim', number: 5 });
  const real = await read();
  const number = fc.oneof(fc.nat(60), fc.constantFrom(2 ** 40 + 51, Number.MAX_SAFE_INTEGER - 1));
  const lineage = fc.constantFrom(0, real.position.lineage);
  const madeUp = fc.record({
    number,
    lineage,
    incarnation: fc.constantFrom(1, 1, 2),
    first: number,
    deletions: fc.record({ count: number, digest: number }),
    countedBy: lineage,
    search: fc.array(fc.record({ from: number, end: number }), { maxLength: 2 }),
  });
  await fc.assert(
    fc.asyncProperty(madeUp, async (position) => {
      let received = await read(position, 1);
      for (let pages = 0; !received.page.isAtEnd || received.gone !== undefined; pages++) {
        const { deletedBefore = 0, deleted = [] } = received.gone ?? {};
        expect(real.numbers.filter((one) => one < deletedBefore || deleted.includes(one))).toEqual([]);
        expect(pages).toBeLessThan(15);
        received = await read(received.position, 1);
      }
    }),
    { numRuns: 500 },
  );
});

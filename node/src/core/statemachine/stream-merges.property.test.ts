// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { streamLevel } from '../stored-levels.ts';
import type { AppendStream } from './commands/streams/append-command.ts';
import type { ChangeStream } from './commands/streams/change-stream.ts';
import { latin1 } from './rows/point-id.ts';
import { decodeMessages, encodeMessages, messagesOf } from './rows/stream-batch.ts';
import { mergeChoice } from './testing/histories.ts';
import { retireOldest } from './testing/lifecycle.ts';
import { mergeChunks } from './testing/merges.ts';
import { OverlappingMerges } from './testing/overlapping-merges.ts';
import { TestShard } from './testing/test-shard.ts';

const names = ['a', 'b', 'a{x}'] as const;
const keep = (bounds: readonly (number | undefined)[]) => fc.constantFrom(...bounds);
const limits = fc.record({
  messages: keep([undefined, 0, 1, 3]),
  seconds: keep([undefined, 0, 1, 5]),
  bytes: keep([undefined, 0, 20, 60]),
});
const action = fc.oneof(
  { weight: 8, arbitrary: fc.record({ count: fc.integer({ min: 1, max: 4 }), ttlSeconds: keep([undefined, 2]) }) },
  { weight: 3, arbitrary: fc.record({ trimTo: fc.integer({ min: 1, max: 20 }) }) },
  { weight: 2, arbitrary: fc.record({ erases: fc.integer({ min: 1, max: 20 }) }) },
  { weight: 1, arbitrary: fc.record({ plain: fc.constantFrom('delete' as const, 'use' as const) }) },
  { weight: 2, arbitrary: fc.record({ limits }) },
);
const rarely = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined, freq: 1 });
const step = fc.record({
  elapsedMs: fc.constantFrom(0, 10, 400, 1500),
  seals: fc.boolean(),
  retires: fc.boolean(),
  merge: rarely(mergeChoice),
  name: fc.constantFrom(...names),
  action,
});
type Action = typeof action extends fc.Arbitrary<infer T> ? T : never;

let requests = 0;
function nextDedup() {
  const key = new Uint8Array(16);
  new DataView(key.buffer).setUint32(0, ++requests);
  return { key, fingerprint: new Uint8Array(8) };
}

/** Returns the messages that readers see, each formatted as `number text`. */
function seen(shard: TestShard, name: string): readonly string[] {
  const result = shard.read({ type: 'stream', name, from: 0, maxBytes: 1_000_000 });
  if (result.kind !== 'streamRead') return [];
  return result.batches.flatMap(({ number, batch }) =>
    decodeMessages(messagesOf(batch)).flatMap((message, i) =>
      message === undefined || number + i < result.head.first ? [] : [`${number + i} ${fromUtf8(message.value)}`],
    ),
  );
}

/** Returns the number of the batch that contains a message. */
function batchOf(shard: TestShard, name: string, number: number): number {
  const result = shard.read({ type: 'stream', name, from: number, maxBytes: 1 });
  return result.kind === 'streamRead' ? (result.batches[0]?.number ?? number) : number;
}

function commandOf(shard: TestShard, name: string, wanted: Action): AppendStream | ChangeStream {
  const dedup = nextDedup();
  if ('count' in wanted) {
    const texts = Array.from({ length: wanted.count }, (_, i) => `<${requests}-${i}>`);
    const settings = { contentType: 'text/plain', expiresAtMs: undefined, startsClosed: false };
    const conditions = { contentType: undefined, expected: undefined, order: undefined, fence: undefined };
    return {
      ...conditions,
      type: 'appendStream',
      dedup,
      name,
      lineage: 1,
      create: { ...settings, ttlSeconds: wanted.ttlSeconds },
      onlyCreates: false,
      messages: encodeMessages(texts.map((text) => ({ headers: [], value: utf8(text) }))),
      closes: false,
      producer: { id: 'p', epoch: requests, sequence: 0 },
    };
  }
  const none = { messages: undefined, seconds: undefined, bytes: undefined };
  const change = { type: 'changeStream', dedup, name, number: 0, batch: 0, text: undefined, retention: none } as const;
  if ('trimTo' in wanted) return { ...change, action: 'trim', number: wanted.trimTo };
  if ('limits' in wanted) return { ...change, action: 'keep', retention: wanted.limits };
  if ('plain' in wanted) return { ...change, action: wanted.plain };
  const { erases: number } = wanted;
  return { ...change, action: 'erase', number, batch: batchOf(shard, name, number) };
}

function newShard(): TestShard {
  const shard = new TestShard();
  shard.windowMs = 1_000_000;
  Object.assign(shard.state, { level: streamLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
  return shard;
}

const chunksOf = (shard: TestShard) => shard.runs().flatMap(({ chunks }) => chunks);

/** Moves all rows to the cold tier and merges them into one run. */
async function mergeAll(shard: TestShard): Promise<void> {
  shard.seal();
  while (shard.state.generations.length > 1) retireOldest(shard);
  const chunks = chunksOf(shard);
  if (chunks.length > 0) await mergeChunks(shard, chunks);
}

it('merges keep every visible stream message, and eventually drop all other messages', { tags: ['slow'] }, async () => {
  let deleted = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 5, maxLength: 40 }), async (steps) => {
      const [shard, plain] = [newShard(), newShard()];
      const merges = new OverlappingMerges(shard);
      const texts: string[] = [];
      for (const { elapsedMs, seals, retires, merge, name, action: wanted } of steps) {
        shard.timeMs += elapsedMs;
        plain.timeMs = shard.timeMs;
        if (seals) shard.seal();
        if (retires) retireOldest(shard);
        if (merge !== undefined) await merges.begin(merge);
        merges.endDue();
        const command = commandOf(plain, name, wanted);
        if (command.type === 'appendStream')
          texts.push(...decodeMessages(command.messages).map((message) => fromUtf8(message?.value ?? utf8(''))));
        expect(shard.apply(shard.coldChecked(command))).toEqual(plain.apply(command));
        for (const one of names) expect(seen(shard, one)).toEqual(seen(plain, one));
      }
      for (let left = 5; left > 0; left--) merges.endDue();
      await mergeAll(shard);
      plain.timeMs = shard.timeMs;
      const visible = names.flatMap((one) => seen(plain, one));
      expect(names.flatMap((one) => seen(shard, one))).toEqual(visible);
      const kept = visible.map((text) => text.slice(text.indexOf(' ') + 1));
      const rows = chunksOf(shard).flatMap(({ object }) => shard.cold.rowsOf(object.name));
      const bytes = rows.map(({ value }) => latin1(value)).join('\n');
      expect(texts.filter((text) => bytes.includes(text))).toEqual(texts.filter((text) => kept.includes(text)));
      deleted += texts.length - kept.length;
    }),
    { numRuns: 120 },
  );
  expect(deleted).toBeGreaterThan(500);
});

it('a merge does not drop messages based on an outdated TTL or retention limit that is stored in a chunk', async () => {
  for (const [limit, renewal] of [
    [{ count: 1, ttlSeconds: 2 }, { plain: 'use' }],
    [
      { limits: { messages: undefined, seconds: 2, bytes: undefined } },
      { limits: { messages: undefined, seconds: 100, bytes: undefined } },
    ],
  ] as const) {
    const shard = newShard();
    const act = (wanted: Action) => shard.apply(shard.coldChecked(commandOf(shard, 'a', wanted)));
    act({ count: 2, ttlSeconds: 'count' in limit ? limit.ttlSeconds : undefined });
    act(limit);
    shard.seal();
    retireOldest(shard);
    shard.timeMs += 1500;
    act(renewal);
    const before = seen(shard, 'a');
    expect(before.length).toBeGreaterThan(1);
    shard.timeMs += 1500;
    expect(await mergeChunks(shard, chunksOf(shard))).toMatchObject({ verdict: 'done' });
    expect(seen(shard, 'a')).toEqual(before);
    shard.timeMs += 200_000;
    await mergeAll(shard);
    const rows = chunksOf(shard).flatMap(({ object }) => shard.cold.rowsOf(object.name));
    expect(rows.filter(({ value }) => latin1(value).includes('<'))).toEqual([]);
  }
});

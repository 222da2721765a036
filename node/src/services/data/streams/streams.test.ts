// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { beforeEach, expect, it } from 'vitest';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newStreamService } from './streams.ts';
import type { StreamService } from './streams.ts';

const options = { deadlineMs: Infinity };
const typed = (contentType: string) => ({
  contentType,
  ttlSeconds: undefined,
  expiresAtMs: undefined,
  startsClosed: false,
});
const messages = (...texts: string[]) => texts.map((text) => ({ headers: [], value: utf8(text) }));
let streams: StreamService;

beforeEach(() => {
  streams = newStreamService({ ...fakeDependencies(new FakeShards()), streamMaxBytes: 1000 });
});

it('a JSON stream rejects invalid JSON, whether or not the append specifies a content type', async () => {
  const create = typed('application/json');
  const append = async (...texts: string[]) =>
    (await streams.append('news', { messages: messages(...texts), create }, options)).verdict;
  expect(await append('no JSON')).toBe('notJson');
  expect(await append('{"a": 1}', '2', 'null')).toBe('done');
  expect(await append('3', '{"a": 1')).toBe('notJson');
  expect(await append('')).toBe('notJson');
  const named = { messages: messages('no JSON'), contentType: 'application/json' };
  expect((await streams.append('news', named, options)).verdict).toBe('notJson');
  expect(await streams.head('news', { ...options, consistency: 'linearizable' })).toMatchObject({ next: 4 });
  expect(
    (await streams.append('text', { messages: messages('no JSON'), create: typed('text/plain') }, options)).verdict,
  ).toBe('done');
});

it('a full stream rejects appends until it is trimmed', async () => {
  const append = async (bytes: number) => {
    const request = { messages: messages('x'.repeat(bytes)), create: typed('text/plain') };
    return (await streams.append('log', request, options)).verdict;
  };
  expect(await append(2000)).toBe('full');
  expect(await streams.head('log', { ...options, consistency: 'linearizable' })).toBeUndefined();
  expect([await append(450), await append(450), await append(450)]).toEqual(['done', 'done', 'full']);
  expect(await append(10)).toBe('done');
  await streams.change('log', { action: 'trim', number: 2 }, options);
  expect([await append(450), await append(450)]).toEqual(['done', 'full']);
  await streams.change('log', { action: 'delete' }, options);
  expect([await append(450), await append(450), await append(450)]).toEqual(['done', 'done', 'full']);
});

it('erasing individual messages frees space', async () => {
  const append = async (...bytes: number[]) => {
    const request = { messages: messages(...bytes.map((count) => 'x'.repeat(count))), create: typed('text/plain') };
    return (await streams.append('log', request, options)).verdict;
  };
  expect([await append(300, 300), await append(300), await append(300)]).toEqual(['done', 'done', 'full']);
  await streams.change('log', { action: 'erase', number: 2 }, options);
  expect([await append(300), await append(300)]).toEqual(['done', 'full']);
  for (const number of [1, 3, 4]) await streams.change('log', { action: 'erase', number }, options);
  expect([await append(900), await append(300)]).toEqual(['done', 'full']);
});

it('trimming a full stream frees the trimmed bytes, to within 1/16 of the limit', async () => {
  const append = async (bytes: number) => {
    const request = { messages: messages('x'.repeat(bytes)), create: typed('text/plain') };
    return (await streams.append('log', request, options)).verdict;
  };
  for (let i = 0; i < 20; i++) expect(await append(44)).toBe('done');
  expect(await append(44)).toBe('full');
  await streams.change('log', { action: 'trim', number: 11 }, options);
  expect(await append(500 - 1000 / 16 - 50)).toBe('done');
});

it('if its byte retention limit does not exceed streams.maxBytes, a stream never becomes full', async () => {
  const append = async (bytes: number) => {
    const request = { messages: messages('x'.repeat(bytes)), create: typed('text/plain') };
    return (await streams.append('log', request, options)).verdict;
  };
  const keep = async (bytes: number) =>
    streams.change('log', { action: 'keep', retention: { messages: undefined, seconds: undefined, bytes } }, options);
  await append(1);
  await expect(keep(1001)).rejects.toThrow(/^retention must be at most 1000 bytes \(streams\.maxBytes\)/);
  await keep(1000);
  for (let i = 0; i < 50; i++) expect(await append(90)).toBe('done');
  expect(await append(2000)).toBe('full');
  expect((await streams.head('log', { ...options, consistency: 'linearizable' }))?.first).toBeGreaterThan(30);
});

it('with count-based retention, an append can reuse the space of the messages that it evicts', async () => {
  const append = async (bytes: number) => {
    const request = { messages: messages('x'.repeat(bytes)), create: typed('text/plain') };
    return (await streams.append('log', request, options)).verdict;
  };
  const keep = async (count: number) => {
    const retention = { messages: count, seconds: undefined, bytes: undefined };
    return streams.change('log', { action: 'keep', retention }, options);
  };
  await append(600);
  await keep(1);
  expect([await append(600), await append(600), await append(1100)]).toEqual(['done', 'done', 'full']);
  await keep(2);
  expect([await append(600), await append(300), await append(600)]).toEqual(['full', 'done', 'done']);
  expect(await streams.head('log', { ...options, consistency: 'linearizable' })).toMatchObject({ first: 4, next: 6 });
});

it('a retried append returns the original response, even on a node that has a different stream size limit', async () => {
  const shards = new FakeShards();
  const through = async (streamMaxBytes: number, text: string) =>
    newStreamService({ ...fakeDependencies(shards), streamMaxBytes }).append(
      'log',
      { messages: messages(text), create: typed('text/plain') },
      { ...options, idempotencyKey: 'once' },
    );
  const done = await through(1000, 'first');
  expect(await through(2000, 'first')).toEqual(done);
  await expect(through(1000, 'other')).rejects.toMatchObject({ kind: 'idempotencyMismatch' });
});

it('a retried producer batch is recognized as a duplicate even if the stream is full', async () => {
  const batch = (sequence: number) => ({
    messages: messages('x'.repeat(600)),
    create: typed('text/plain'),
    producer: { id: 'p', epoch: 0, sequence },
  });
  const verdict = async (sequence: number) => (await streams.append('log', batch(sequence), options)).verdict;
  expect([await verdict(0), await verdict(1), await verdict(0)]).toEqual(['done', 'full', 'repeated']);
});

it('checks the conditions of an append that creates the stream', async () => {
  const append = async (more: object) =>
    streams.append('log', { messages: messages('x'), create: typed('text/plain'), ...more }, options);
  expect(await append({ expected: 42 })).toMatchObject({ verdict: 'expected', next: 1 });
  expect(await append({ fence: 'old' })).toMatchObject({ verdict: 'fence' });
  expect(await append({ expected: 1 })).toMatchObject({ verdict: 'done', first: 1 });
  await streams.change('log', { action: 'delete' }, options);
  expect(await append({ expected: 1 })).toMatchObject({ verdict: 'expected', next: 2 });
});

it('after a restore, a conditional append must expect the new message number, which has jumped by 2^40', async () => {
  const shards = new FakeShards();
  streams = newStreamService(fakeDependencies(shards));
  const append = async (expected: number) =>
    streams.append('log', { messages: messages('x'), create: typed('text/plain'), expected }, options);
  await append(1);
  shards.clusterId = 'rebuilt';
  expect(await append(2)).toMatchObject({ verdict: 'expected', next: 2 + 2 ** 40 });
  expect(await append(2 + 2 ** 40)).toMatchObject({ verdict: 'done', first: 2 + 2 ** 40 });
});

it('a retried message deletion returns the original response, even after a trim', async () => {
  for (const text of ['a', 'b'])
    await streams.append('log', { messages: messages(text), create: typed('text/plain') }, options);
  const erase = async () =>
    streams.change('log', { action: 'erase', number: 1 }, { ...options, idempotencyKey: 'once' });
  const done = await erase();
  await streams.change('log', { action: 'trim', number: 2 }, options);
  expect(await erase()).toEqual(done);
});

it('a retried producer batch returns its original message numbers only if the batch is recent', async () => {
  const send = async (sequence: number) => {
    const producer = { id: 'p', epoch: 0, sequence };
    return streams.append('log', { messages: messages('x'), create: typed('text/plain'), producer }, options);
  };
  for (let i = 0; i < 20; i++) await send(i);
  for (let i = 0; i < 20; i++) {
    const numbers = i < 12 ? { first: 0, next: 21 } : { first: i + 1, next: i + 2 };
    expect(await send(i)).toMatchObject({ verdict: 'repeated', ...numbers });
  }
});

const long = 'x'.repeat(9000);

it.each([
  ['producer', { producer: { id: long, epoch: 0, sequence: 0 } }],
  ['contentType', { contentType: long }],
  ['contentType', { contentType: 'a/b', create: typed(long) }],
  ['order', { order: long }],
  ['fence', { fence: long }],
])('rejects an append whose %s is too long to fit in a chunk row', async (field, more) => {
  const request = { messages: messages('m'), create: typed('a/b'), ...more };
  await expect(streams.append('a', request, options)).rejects.toMatchObject({ kind: 'invalid', field });
});

// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { beforeEach, expect, it, vi } from 'vitest';
import { fakeDependencies, FakeShards } from '../testing/fake-shards.ts';
import { changeRecords } from './record-batches.ts';
import { newRecordStore } from './records.ts';
import type { RecordStore } from './records.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
let shards: FakeShards;
let keys: RecordStore<string>;
let sessions: RecordStore<string>;

beforeEach(() => {
  shards = new FakeShards(['h', 'q']);
  const dependencies = fakeDependencies(shards);
  keys = newRecordStore(dependencies, { kind: 'apiKey', encode: utf8, decode: fromUtf8 });
  sessions = newRecordStore(dependencies, { kind: 'session', encode: utf8, decode: fromUtf8 });
});

it('applies concurrent updates one after another, and writes nothing if the value is unchanged', async () => {
  const append = async (letter: string) => keys.update('a', (record) => (record?.value ?? '') + letter, options);
  const updates = await Promise.all(['x', 'y', 'z'].map(append));
  expect(updates.map(({ previous, value }) => [previous, value])).toEqual([
    [undefined, 'x'],
    ['x', 'xy'],
    ['xy', 'xyz'],
  ]);
  const { revision } = await keys.update('a', (record) => record?.value, options);
  expect([revision, (await keys.get('a', options))?.revision]).toEqual([updates[2]?.revision, updates[2]?.revision]);
});

it('gives up an update that always conflicts', async () => {
  const interfere = async (): Promise<string> => keys.put('a', 'other', options).then(() => 'own');
  await expect(keys.update('a', interfere, options)).rejects.toMatchObject({ kind: 'overloaded' });
});

it('lets exactly one of two concurrent compare-and-set writes succeed', async () => {
  const ifRevision = await keys.put('a', 'first', { ...options, ifRevision: 0 });
  const results = await Promise.allSettled(
    ['x', 'y'].map(async (value) => keys.put('a', value, { ...options, ifRevision })),
  );
  expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { kind: 'preconditionFailed' } }]);
  expect(await keys.get('a', options)).toMatchObject({ id: 'a', value: 'x' });
  expect([await keys.delete('a', options), await keys.delete('a', options)]).toEqual([true, false]);
});

it('treats an expired record as absent', async () => {
  await keys.put('a', 'old', { ...options, expiresAtMs: shards.nowMs + 1 });
  expect(await keys.get('a', options)).toMatchObject({ value: 'old' });
  shards.nowMs++;
  expect(await keys.get('a', options)).toBeUndefined();
  await keys.put('a', 'new', { ...options, ifRevision: 0 });
});

it('lists the records of one kind across shards, and skips whole pages of expired records', async () => {
  for (let i = 0; i < 300; i++) await keys.put(`b${i}`, '', { ...options, expiresAtMs: 1 });
  for (const id of ['z', 'a', 'h', 'c', 'h\0part']) await keys.put(id, '', options);
  await sessions.put('d', '', options);
  const first = await keys.list({ limit: 3 }, options);
  const second = await keys.list({ limit: 3, after: first.next }, options);
  expect([...first.records, ...second.records].map(({ id }) => id)).toEqual(['a', 'c', 'h', 'h\0part', 'z']);
  expect(second.next).toBeUndefined();
});

it('lists a range of IDs without reading the shards beyond the range', async () => {
  for (const id of ['a', 'c', 'h', 'i', 'z']) await keys.put(id, '', options);
  const read = vi.spyOn(shards, 'read');
  const { records } = await keys.list({ after: 'a', before: 'i', limit: 9 }, options);
  expect(records.map(({ id }) => id)).toEqual(['c', 'h']);
  expect(read).toHaveBeenCalledTimes(2);
});

it('rejects an oversized ID or value', async () => {
  await expect(keys.put('a'.repeat(513), '', options)).rejects.toMatchObject({ kind: 'invalid' });
  await expect(keys.put('a', 'v'.repeat(65_537), options)).rejects.toMatchObject({ kind: 'invalid' });
});

it('does not copy a cursor that is longer than any ID to every shard', async () => {
  for (const id of ['a'.repeat(limits.recordIdMaxBytes), 'b', 'z']) await keys.put(id, 'value', options);
  const read = vi.spyOn(shards, 'read');
  const { records } = await keys.list({ after: 'a'.repeat(100_000), limit: 10 }, options);
  expect(records.map(({ id }) => id)).toEqual(['b', 'z']);
  const sizes = read.mock.calls.map(([, [operation]]) => (operation?.type === 'records' ? operation.gte.length : NaN));
  expect(Math.max(...sizes)).toBeLessThan(2 * limits.recordIdMaxBytes);
});

it('lists 64 shards in three round trips, and stops early if the page is full', async () => {
  const ids = Array.from({ length: 63 }, (_, i) => `b${10 + i}`);
  shards = new FakeShards(ids);
  keys = newRecordStore(fakeDependencies(shards), { kind: 'apiKey', encode: utf8, decode: fromUtf8 });
  for (const id of ids) await keys.put(id, '', options);
  const read = shards.read.bind(shards);
  const waiting: (() => void)[] = [];
  const delayed = vi.spyOn(shards, 'read').mockImplementation(async (...args) => {
    await new Promise<void>((resolve) => void waiting.push(resolve));
    return read(...args);
  });
  const page = keys.list({ limit: 100 }, options);
  for (const reads of [1, 8, 55]) {
    await new Promise((resolve) => setImmediate(resolve));
    expect(waiting).toHaveLength(reads);
    for (const respond of waiting.splice(0).reverse()) respond();
  }
  expect((await page).records.map(({ id }) => id)).toEqual(ids);
  delayed.mockRestore();
  shards.calls.length = 0;
  await keys.list({ limit: 4 }, options);
  expect(shards.calls).toHaveLength(9);
});

it('a list fails only if it needs the shard that is unavailable', async () => {
  await keys.put('i', '', options);
  shards.failures.set(3, new ServiceError('unavailable', 'no quorum'));
  expect((await keys.list({ limit: 1 }, options)).records).toMatchObject([{ id: 'i' }]);
  await expect(keys.list({ limit: 2 }, options)).rejects.toThrow('no quorum');
});

it('fails a batch of changes if the shard rejects one', async () => {
  vi.spyOn(shards, 'write').mockResolvedValue([{ kind: 'notFound' }]);
  const changes = changeRecords(fakeDependencies(shards), 'linkFlag', [{ id: 'a', value: undefined }], options);
  await expect(changes).rejects.toMatchObject({ kind: 'notFound' });
});

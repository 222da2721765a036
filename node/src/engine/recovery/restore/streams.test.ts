// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { remindersPrefix } from '../../../core/statemachine/rows/stream-index.ts';
import { appendStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { TestStream } from '../../cold/testing/test-stream.ts';
import { create, engineAt, readOne, write } from '../../testing/engine-client.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

const isQuiet = (chunks: ChunkCluster): boolean =>
  chunks.nodes.every(({ driver }) => driver.watch.latest[0]?.view.generations.length === 1);

it('a restored stream has all messages from chunks and checkpoints, and does not reuse message numbers', async () => {
  const old = await ChunkCluster.start({ nodes: 3 });
  const stream = new TestStream(old, 1);
  const deleted = new TestStream(old, 1, 'deleted');
  await deleted.append('x');
  const texts: string[] = [];
  const add = async (...some: string[]): Promise<void> => {
    texts.push(...some.map((text, i) => `${texts.length + 1 + i} ${text}`));
    await stream.append(...some);
  };
  for (let i = 0; i < 20; i++) await add(`m${i}`, `n${i}`);
  for (let i = 0; i < 30; i++) await write(old.cluster, engineAt(old.cluster, 0), create(`fill${i}`, `https://x/${i}`));
  await old.until('a chunk', () => old.objects('/chunks/').length > 0 && isQuiet(old));
  const inChunks = old.objects('/checkpoints/').length;
  // Deletes one message of an old batch. All messages of the stream are in chunks at this point.
  await stream.change({ action: 'erase', number: 2, batch: 1 });
  texts.splice(1, 1);
  expect(await stream.textsFrom(0)).toEqual(texts);
  expect(await stream.textsFrom(3)).toEqual(texts.slice(1));
  texts.splice(1, 0, '2 n0');
  // The name of the `deleted` stream is stored in a chunk, but the deletion is recorded only in a checkpoint.
  await deleted.change({ action: 'delete', number: 0, batch: 0 });
  const ended = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: 1, startsClosed: false };
  await write(old.cluster, engineAt(old.cluster, 0), appendStream('ended', [], { create: ended }));
  await add('late1');
  await add('late2', 'late3');
  // Message 41 is appended and deleted between two checkpoints.
  await stream.change({ action: 'erase', number: 41, batch: 41 });
  const removed = new Set(['2', '41']);
  const kept = (from: number): string[] => texts.slice(from).filter((text) => !removed.has(text.split(' ')[0] ?? ''));
  expect(await stream.textsFrom(0)).toEqual(kept(0));
  expect(await stream.textsFrom(38)).toEqual(kept(37));
  await stream.change({ action: 'erase', number: 4, batch: 3 });
  await stream.change({ action: 'trim', number: 3, batch: 0 });
  removed.add('4');
  const left = kept(2);
  expect(await stream.textsFrom(0)).toEqual(left);
  await old.until('a checkpoint', () => old.objects('/checkpoints/').length > inChunks);
  await add('lost with the old cluster');

  const { platters } = await restoreInMemory(restoreContext(old.bucket, old.cluster.nowMs, 1), 1, {});
  const fresh = await ChunkCluster.start({ nodes: 1, bucket: old.bucket, platters });
  const list = { type: 'streams', prefix: '', after: '', limit: 10 } as const;
  expect(await readOne(fresh.cluster, engineAt(fresh.cluster, 0), list)).toMatchObject({ names: ['orders'] });
  const reminders = async () =>
    readOne(fresh.cluster, engineAt(fresh.cluster, 0), { ...list, prefix: remindersPrefix });
  expect(await reminders()).toMatchObject({ names: ['$ends.000000000000001ended'] });
  await write(fresh.cluster, engineAt(fresh.cluster, 0), { type: 'collectStream', name: 'ended', dueMs: 1 });
  expect(await reminders()).toMatchObject({ names: [] });
  const rebuilt = new TestStream(fresh, 2);
  expect(await rebuilt.textsFrom(0)).toEqual(left);
  expect((await rebuilt.pageFrom(0)).head.next).toBe(44);
  expect(await rebuilt.append('new')).toBe(44 + 2 ** 40);
  expect(await rebuilt.textsFrom(44)).toEqual([`${44 + 2 ** 40} new`]);
  // The restore skipped some message numbers. A read continues past that gap, even with the smallest page size.
  expect((await rebuilt.pageFrom(44, 1)).next).toBe(45 + 2 ** 40);
  expect((await rebuilt.pageFrom(44)).head.rewinds).toEqual([{ lineage: 1, next: 44 }]);
});

// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { encodeFormerDestinations, formerDestinationsKey } from '../../../core/links/rows/former-destinations.ts';
import type { AtomicChange, ChangePart } from '../../../core/statemachine/commands/atomic-change.ts';
import { dedup, kvPut, updateLink } from '../../../core/statemachine/testing/commands.ts';
import { appendStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, readOne, write } from '../../testing/engine-client.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

const stream = '{hello}.log';

async function change(chunks: ChunkCluster, ...parts: readonly ChangePart[]) {
  const command: AtomicChange = { type: 'atomicChange', dedup: dedup(), parts };
  return write(chunks.cluster, engineAt(chunks.cluster, 0), command);
}

async function stateOf(chunks: ChunkCluster) {
  const engine = engineAt(chunks.cluster, 0);
  return [
    await readOne(chunks.cluster, engine, { type: 'link', code: 'hello' }),
    await readOne(chunks.cluster, engine, { type: 'kvGet', key: utf8('hello') }),
    await readOne(chunks.cluster, engine, { type: 'stream', name: stream, from: 1, maxBytes: 1_000_000 }),
    await readOne(chunks.cluster, engine, { type: 'record', key: formerDestinationsKey('hello') }),
  ];
}

it('a transaction can update rows that are stored in chunks, and all of its changes survive a restore', async () => {
  const old = await ChunkCluster.start({ nodes: 3 });
  const isQuiet = (): boolean => old.nodes.every(({ driver }) => driver.watch.latest[0]?.view.generations.length === 1);
  await write(old.cluster, engineAt(old.cluster, 0), create('hello', 'https://old/'));
  await change(old, kvPut('hello', 'old'), appendStream(stream, ['old']));
  for (let i = 0; i < 80; i++) await write(old.cluster, engineAt(old.cluster, 0), create(`fill${i}`, `https://x/${i}`));
  await old.until('a chunk', () => old.objects('/chunks/').length > 0 && isQuiet());
  const before = old.objects('/checkpoints/').length;

  const url = updateLink('hello', { url: 'https://new/', ifRevision: 1 });
  const rejected = await change(old, url, kvPut('hello', 'half', { ifRevision: 0 }));
  expect(rejected).toMatchObject({ kind: 'atomicChangeRefused', part: 1, reason: { actual: 2 } });
  const done = await change(
    old,
    url,
    kvPut('hello', 'new', { ifRevision: 2 }),
    appendStream(stream, ['new'], { expected: 2 }),
  );
  expect(done).toMatchObject({ kind: 'atomicChange' });
  const state = await stateOf(old);
  expect(state).toMatchObject([
    { link: { url: 'https://new/' } },
    { row: { value: utf8('new') } },
    { head: { next: 3 } },
    { records: [{ value: encodeFormerDestinations(1, ['https://old/']) }] },
  ]);
  await old.until('a checkpoint', () => old.objects('/checkpoints/').length > before);

  const { platters } = await restoreInMemory(restoreContext(old.bucket, old.cluster.nowMs, 7), 1, {});
  const fresh = await ChunkCluster.start({ nodes: 1, bucket: old.bucket, platters });
  const [link, pair, log, former] = await stateOf(fresh);
  expect([link, log, former]).toEqual([state[0], state[2], state[3]]);
  expect(pair).toMatchObject({ row: { value: utf8('new') } });
});

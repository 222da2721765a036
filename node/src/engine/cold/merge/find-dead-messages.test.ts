// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { changedFiles } from '../../../../sim/mutants/changed-store.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { chunkWithDeadMessage, shardWith } from '../testing/dead-messages.ts';
import { findDeadMessages } from './find-dead-messages.ts';

/** Creates a node that holds the given chunk copies. `onRead` is called before each read of a copy. */
async function nodeWith(copies: ReadonlyMap<string, Uint8Array>, onRead: (name: string) => void = () => {}) {
  const { bucket, nodes } = await ChunkCluster.start({ nodes: 1 });
  const { context } = defined(nodes[0], 'node');
  const read = async (name: string, offset: number, length: number): Promise<Uint8Array | undefined> => {
    onRead(name);
    return copies.get(name)?.slice(offset, offset + length);
  };
  return { bucket, context: { ...context, files: changedFiles(context.files, { read }) } };
}

it('a search resumes at its current key if a merge replaces the chunk that is being read', async () => {
  // The rows of streams with the prefix `{a}` sort before those with the prefix `{b}`.
  const early = chunkWithDeadMessage('early', '{a}events');
  const last = chunkWithDeadMessage('last', '{b}events');
  const replaced = chunkWithDeadMessage('replaced', '{c}events');
  const merged = chunkWithDeadMessage('merged', '{c}events');
  const copies = new Map([early, last, merged].map(({ record, bytes }) => [record.object.name, bytes]));
  let latest = shardWith(1, early, last, replaced);
  const { context } = await nodeWith(copies, (name) => {
    if (name !== 'replaced') return;
    latest = shardWith(2, early, last, merged);
    // Deletes the first copy, so that the search would fail if it restarted from the beginning.
    copies.delete('early');
  });
  expect([...(await findDeadMessages(context, () => latest)).chunks]).toEqual(['early', 'last', 'merged']);
});

it('a search fails if a chunk in the set is missing', async () => {
  const { context } = await nodeWith(new Map());
  const shard = shardWith(1, chunkWithDeadMessage('lost', 'events'));
  await expect(findDeadMessages(context, () => shard)).rejects.toThrow(/lost/);
});

it('a search reads from the object store if a copy is corrupt', async () => {
  const made = chunkWithDeadMessage('damaged', 'events');
  const { bucket, context } = await nodeWith(new Map([['damaged', made.bytes.map((byte) => byte ^ 0x40)]]));
  const shard = shardWith(1, made);
  await expect(findDeadMessages(context, () => shard)).rejects.toThrow(/damaged/);
  bucket.put('damaged', made.bytes, 0);
  expect([...(await findDeadMessages(context, () => shard)).chunks]).toEqual(['damaged']);
});

it('a search estimates how many bytes of a chunk would be freed by erasing its deleted messages', async () => {
  const made = chunkWithDeadMessage('one', 'events', 'x'.repeat(100_000));
  const { context } = await nodeWith(new Map([['one', made.bytes]]));
  const { bytes } = await findDeadMessages(context, () => shardWith(1, made));
  const { sizeBytes } = made.record.object;
  expect(sizeBytes, 'the chunk is compressed').toBeLessThan(50_000);
  expect(bytes).toBeGreaterThan(0.9 * sizeBytes);
  expect(bytes).toBeLessThan(sizeBytes);
});

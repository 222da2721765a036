// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { changedFiles } from '../../../../sim/mutants/changed-store.ts';
import { exampleChunk } from '../../../core/chunk/testing/example.ts';
import { objectOf } from '../object-store/chunk-object.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { fetchChunk } from './fetch-copy.ts';

it('starts copying a chunk only if the disk has space for the whole chunk', async () => {
  const { bucket, nodes } = await ChunkCluster.start({ nodes: 1 });
  const { context, events, files } = defined(nodes[0], 'node');
  const { bytes, summary } = exampleChunk();
  bucket.put('one', bytes, 0);
  const held = { object: objectOf('one', summary), holders: [] };
  const fetchWith = async (availableBytes: number, fields = {}): Promise<unknown> =>
    fetchChunk(
      { ...context, files: changedFiles(files, { availableBytes: () => availableBytes }) },
      { ...held, ...fields },
    );

  await fetchWith(bytes.length - 1);
  expect([events.includes('diskFull'), files.files.has('one')]).toEqual([true, false]);
  await fetchWith(bytes.length);
  expect(files.files.has('one')).toBe(true);
  await files.remove('one');
  // The space check is skipped if a generation cannot retire without this copy. Otherwise a full disk could never
  // recover, because hot rows are deleted only after all copies of their chunk exist.
  await fetchWith(0, { freesRows: true });
  expect(files.files.has('one')).toBe(true);
});

it('rejects a copy in which any byte is wrong, and accepts an intact one without decoding its rows', async () => {
  const { bucket, nodes } = await ChunkCluster.start({ nodes: 1 });
  const { context, files } = defined(nodes[0], 'node');
  const { bytes, summary } = exampleChunk();
  const sha256 = vi.fn<typeof context.codec.sha256>(() => context.codec.sha256());
  const fetch = async (name: string, stored: Uint8Array): Promise<boolean> => {
    bucket.put(name, stored, 0);
    const codec = { ...context.codec, sha256 };
    await fetchChunk({ ...context, codec, pace: async () => {} }, { object: objectOf(name, summary), holders: [] });
    return files.files.has(name);
  };

  for (const [at, byte] of bytes.entries()) expect(await fetch(`wrong-${at}`, bytes.with(at, byte ^ 1))).toBe(false);
  expect(await fetch('intact', bytes)).toBe(true);
  expect(sha256).not.toHaveBeenCalled();
});

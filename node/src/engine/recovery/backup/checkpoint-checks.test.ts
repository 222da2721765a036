// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import type { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { noFaults } from '../../../../sim/object-store/object-faults.ts';
import type { ObjectFaults } from '../../../../sim/object-store/object-faults.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { engineAt, write } from '../../testing/engine-client.ts';
import { checkpointWith, checkpointed, idleFor, newestCheckpoint, rebuiltRows } from './testing/checkpoints.ts';

const dayMinutes = 24 * 60;

const damages = {
  changed: (bucket: MemoryBucket, name: string): void => bucket.corrupt(name, 20),
  missing: (bucket: MemoryBucket, name: string): void => bucket.delete(name),
  truncated: (bucket: MemoryBucket, name: string): void => {
    const bytes = defined(bucket.get(name), name);
    bucket.delete(name);
    bucket.put(name, bytes.subarray(0, -1), 0);
  },
};
const kinds = ['changed', 'missing', 'truncated'] as const;

/**
 * Starts a cluster whose first checkpoint has a part with all rows of a sealed generation that has not been uploaded.
 */
async function withSealedPart(faults?: ObjectFaults): Promise<{ chunks: ChunkCluster; part: string }> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, faults });
  chunks.isHeld = ({ type }) => type === 'digest';
  await checkpointWith(chunks, 'sealed');
  await write(chunks.cluster, engineAt(chunks.cluster, 0), { type: 'seal', generation: 1, format: chunkFormat });
  for (const name of chunks.objects('/checkpoint')) chunks.bucket.delete(name);
  chunks.restarted(0);
  const part = (await checkpointed(chunks)).parts.at(-1);
  expect(part).toMatchObject({ kind: 'all', generation: 1 });
  return { chunks, part: defined(part, 'part').object.name };
}

it.each(kinds)(
  'if a checkpoint part is %s, a new leader reports and replaces the part, even in an idle shard',
  async (kind) => {
    const { chunks, part } = await withSealedPart();
    await checkpointWith(chunks, 'later');
    damages[kind](chunks.bucket, part);
    const node = chunks.restarted(0);
    await idleFor(chunks, 50);
    expect(await rebuiltRows(chunks)).toEqual({ rows: 2, problems: [] });
    expect(node.failures).toEqual([expect.stringContaining(part)]);
    expect(node.events).toContain('corrupt');
  },
);

it('if a checkpoint part is damaged after its first check, it is replaced a day later', async () => {
  const { chunks, part } = await withSealedPart();
  await idleFor(chunks, 50);
  damages.changed(chunks.bucket, part);
  await idleFor(chunks, dayMinutes, dayMinutes);
  await idleFor(chunks, 40);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
});

it.each(kinds)(
  "if the newest checkpoint's document is %s, a new checkpoint is written, even in an idle shard",
  async (kind) => {
    const { chunks } = await withSealedPart();
    damages[kind](chunks.bucket, defined(chunks.objects('/checkpoints/').at(-1), 'checkpoint'));
    await idleFor(chunks, 50);
    expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
  },
);

it('an intact checkpoint is read once a day and left unchanged', async () => {
  const read: string[] = [];
  const { chunks, part } = await withSealedPart({
    next: (operation, name) => {
      if (operation === 'getRange') read.push(name);
      return noFaults.next(operation, name);
    },
  });
  const reads = (): number => read.filter((name) => name === part).length;
  await idleFor(chunks, 50);
  // The part with idempotency records has expired meanwhile.
  const before = await newestCheckpoint(chunks);
  expect(before.parts.map(({ object }) => object.name)).toEqual([part]);
  const once = reads();
  expect(once).toBeGreaterThan(0);
  await idleFor(chunks, 22 * 60, 120);
  expect(reads()).toBe(once);
  await idleFor(chunks, 3 * 60, 30);
  expect(reads()).toBe(2 * once);
  expect(await newestCheckpoint(chunks)).toEqual(before);
});

it('a restore uses an older checkpoint if a part of the newest checkpoint is truncated', async () => {
  const { chunks } = await withSealedPart();
  const { parts } = await checkpointWith(chunks, 'later');
  const { name } = defined(parts.at(-1), 'part').object;
  damages.truncated(chunks.bucket, name);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [expect.stringContaining(name)] });
});

it('a checkpoint part that repeatedly fails to be read is replaced, but not reported as corrupt', async () => {
  const { chunks, part } = await withSealedPart();
  const node = defined(chunks.nodes[0], 'node');
  const { objects } = node.context;
  const getRange = objects.getRange.bind(objects);
  vi.spyOn(objects, 'getRange').mockImplementation(async (name, ...rest) => {
    if (name === part) throw new ObjectStoreError('unavailable', 'injected failure');
    return getRange(name, ...rest);
  });
  await idleFor(chunks, 90);
  const { parts } = await newestCheckpoint(chunks);
  expect(parts.map(({ object }) => object.name)).not.toContain(part);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
  expect(node.events).not.toContain('corrupt');
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it, vi } from 'vitest';
import type { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { splitAt, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { namesIn } from '../backup/testing/keys.ts';
import { missingIdEntries } from './missing-ids.ts';
import { openSource } from './open-source.ts';
import { contextOf, copyOf, restore, start, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

const hourMs = 3_600_000;

/** Creates links in the upper shard, or returns those that have the IDs. Their records are in both shards. */
async function createAll({ run, links }: Started, prefix: string, hasCodes = false): Promise<readonly string[]> {
  const ids = Array.from({ length: 12 }, (_, i) => `z-${prefix}-${i}`);
  const rows = ids.map((externalId) => ({ url, externalId, ...(hasCodes && { code: externalId }) }));
  const outcomes = await run(links.createBatch(rows, timeout));
  return outcomes.map((outcome) => (outcome.ok ? outcome.link.code : outcome.error.message));
}

async function startSplit(): Promise<Started> {
  const cluster = await start();
  await cluster.cluster.complete(splitAt(1, 'i'));
  return cluster;
}

/** Returns a store in which the lower shard is as old as in `earlier`. */
function withOlderShard(bucket: MemoryBucket, earlier: MemoryBucket): MemoryBucket {
  const mixed = copyOf(bucket);
  for (const name of namesIn(mixed, '/00000002/')) if (earlier.get(name) === undefined) mixed.delete(name);
  return mixed;
}

it.for([{ isUploaded: false }, { isUploaded: true }])(
  'new IDs need no scan, and a link that is newer than its record keeps its ID (uploaded: $isUploaded)',
  async ({ isUploaded }) => {
    const old = await startSplit();
    const { bucket } = old.cluster.chunks;
    const early = await createAll(old, 'early', true);
    await old.cluster.upload();
    await old.settle(hourMs);
    const earlier = copyOf(bucket);
    const late = await createAll(old, 'late', true);
    for (let i = 0; isUploaded && i < 2; i++) {
      await old.cluster.upload();
      await createAll(old, `later${i}`, true);
    }
    await old.settle();
    const mixed = withOlderShard(bucket, earlier);

    const restored = await restore(old, mixed, mixed, { exact: true });
    expect(await createAll(restored, 'early')).toEqual(early);
    expect(await createAll(restored, 'late')).toEqual(late);
    expect(await createAll(restored, 'new')).toEqual(late.map(() => expect.stringMatching(/^\w+$/)));
  },
);

it('the number of old chunks does not affect how many objects are read', async () => {
  const objectsRead = async (oldChunks: number): Promise<number> => {
    const old = await startSplit();
    for (let i = 0; i < oldChunks; i++) {
      await createAll(old, `old${i}`, true);
      await old.cluster.upload();
    }
    await old.settle(hourMs);
    await createAll(old, 'late', true);
    await old.settle();
    const { bucket } = old.cluster.chunks;
    const source = await openSource(contextOf(old, bucket, bucket), {
      cluster: undefined,
      nodes: [],
      again: false,
      resumes: false,
      skipDamaged: false,
    });
    const scans = vi.spyOn(ChunkReader.prototype, 'rows');
    expect(await missingIdEntries(source, undefined)).toEqual(new Map());
    const count = scans.mock.calls.length;
    scans.mockRestore();
    return count;
  };
  expect(await objectsRead(5)).toBe(await objectsRead(2));
});

it('if a chunk is lost, new IDs wait for the scan, also after a further restore', async () => {
  let cluster: Started = await start();
  const { bucket } = cluster.cluster.chunks;
  await createAll(cluster, 'lost');
  await cluster.cluster.upload();
  await cluster.settle();
  for (const name of namesIn(bucket, '/chunks/')) bucket.delete(name);
  for (const skipDamaged of [true, false]) {
    cluster = await restore(cluster, bucket, bucket, { exact: true, skipDamaged });
    expect(await createAll(cluster, 'new')).toContainEqual(expect.stringContaining('still indexing'));
    await cluster.settle();
  }
});

// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { checkpointWith } from '../backup/testing/checkpoints.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { readBackup } from './read-backup.ts';
import type { RebuildOptions } from './rebuild-cluster.ts';
import { rebuildContext, rebuildInMemory } from './testing/rebuild-in-memory.ts';

async function lostCluster() {
  const old = await ChunkCluster.start({ nodes: 1 });
  await checkpointWith(old, 'hot');
  let seed = 0;
  /** `count` is what the object store has before a node of the new cluster starts. */
  const rebuild = async (options: Partial<RebuildOptions> = {}, target = old.bucket) => {
    const context = rebuildContext(old.bucket, old.cluster.nowMs, ++seed);
    const { to } = rebuildContext(target, old.cluster.nowMs);
    const toUrl = target === old.bucket ? '' : 'file:///elsewhere';
    const { report, platters } = await rebuildInMemory({ ...context, to, toUrl }, 1, options);
    const { map } = await readBackup({ ...context, from: to }, report.clusterId);
    return { ...report, platters, count: map.policy.rebuilt?.count };
  };
  return { bucket: old.bucket, rebuild };
}

it('each rebuild has a higher count than all before, whichever backup it takes', async () => {
  const { bucket, rebuild } = await lostCluster();
  const second = await rebuild();
  const fresh = await ChunkCluster.start({ nodes: 1, bucket, platters: second.platters });
  await fresh.until('its checkpoint', () => fresh.objects(`${second.clusterId}/checkpoints/`).length > 0);
  const third = await rebuild();
  const fourth = await rebuild({ cluster: second.from, again: true });
  const fifth = await rebuild({ cluster: second.clusterId, again: true });
  expect([second, third, fourth, fifth].map(({ count }) => count)).toEqual([1, 2, 3, 4]);
});

it('a rebuild into another object store counts by the mark that it has left', async () => {
  const { rebuild } = await lostCluster();
  const elsewhere = await rebuild({}, new MemoryBucket());
  expect([elsewhere.count, (await rebuild({ again: true })).count]).toEqual([1, 2]);
});

it('a rebuild that was interrupted counts once', async () => {
  const { rebuild } = await lostCluster();
  await expect(rebuild({ openVolumes: async () => Promise.reject(new Error('no disk')) })).rejects.toThrow('no disk');
  expect((await rebuild()).count).toBe(1);
});

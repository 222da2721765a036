// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import type { ObjectFaults } from '../../../../sim/object-store/object-faults.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { putKey } from '../backup/testing/keys.ts';
import { keep, pausesOf, restoredValues, runFor } from '../history/testing/two-histories.ts';
import { announceLiveness } from './liveness.ts';
import type { RestoreContext } from './restore-context.ts';
import { backedUpCluster } from './testing/backed-up-cluster.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

/** Returns the context of a restore during whose waits the cluster runs. */
function beside(chunks: ChunkCluster): RestoreContext {
  return { ...restoreContext(chunks.bucket, chunks.cluster.nowMs), sleep: async (ms) => runFor(chunks, ms) };
}

async function idleCluster(): Promise<ChunkCluster> {
  const chunks = await ChunkCluster.start({ nodes: 3 });
  await putKey(chunks, 0, 'first');
  await runFor(chunks);
  return chunks;
}

it('a restore does not supersede an idle cluster, but ignores a survivor without a quorum (M-I14)', async () => {
  const chunks = await idleCluster();
  const before = chunks.objects('');
  await expect(restoreInMemory(beside(chunks), 1)).rejects.toThrow('is still running');
  await expect(restoreInMemory(beside(chunks), 1, { again: true, adopt: true })).rejects.toThrow('is still running');
  expect(chunks.objects('')).toEqual(before);
  for (const i of [1, 2]) {
    defined(chunks.nodes[i], 'node').isUnavailable = true;
    await chunks.cluster.stop(i);
  }
  await runFor(chunks);
  await restoreInMemory(beside(chunks), 1);
  expect(chunks.objects('superseded-by')).toHaveLength(1);
});

it('a cluster that ignores the probe is detected by its checkpoints', async () => {
  const faults: ObjectFaults = {
    next: (_, name) => ({ delayMs: 0, fault: name.endsWith('liveness/probe') ? 'torn' : undefined }),
  };
  const chunks = await ChunkCluster.start({ nodes: 1, faults });
  const context = beside(chunks);
  await runFor(chunks);
  await announceLiveness(context.from, defined(chunks.nodes[0]?.engine.volume.clusterId, 'cluster ID'), 1000);
  await putKey(chunks, 0, 'first');
  await expect(restoreInMemory(context, 1)).rejects.toThrow('is still running');
});

it('a backup is not restored into the object store of its running cluster', async () => {
  const { chunks, backups } = await backedUpCluster();
  const context = { ...beside(chunks), from: restoreContext(backups, chunks.cluster.nowMs).from };
  await expect(restoreInMemory(context, 1, { backup: 'first' })).rejects.toThrow('is still running');
});

it('a cluster that was taken over can be kept, which supersedes the restored one', async () => {
  const chunks = await idleCluster();
  const { platters, report } = await restoreInMemory(beside(chunks), 1, { takeOver: true });
  const restored = await ChunkCluster.start({ nodes: 1, bucket: chunks.bucket, platters });
  await putKey(chunks, 1, 'later');
  for (const one of [chunks, restored]) await runFor(one);
  expect(pausesOf(chunks)).toHaveLength(3);
  expect(await keep(chunks)).toMatchObject({ state: 'kept', successor: report.clusterId, deletedObjects: 0 });
  await runFor(restored);
  expect([pausesOf(chunks), pausesOf(restored)]).toEqual([[], [expect.stringContaining('superseded')]]);
  expect(await restoredValues(chunks.bucket)).toEqual(['first', 'later']);
});

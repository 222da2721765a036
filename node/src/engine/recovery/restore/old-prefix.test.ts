// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, read, write } from '../../testing/engine-client.ts';
import { checkpointWith } from '../backup/testing/checkpoints.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

/**
 * Starts a cluster in which a chunk holds the links `cold0`, `cold1` and so on, and a checkpoint holds the link `hot`.
 */
async function oldCluster(): Promise<ChunkCluster> {
  const old = await ChunkCluster.start({ nodes: 1 });
  for (let i = 0; i < 30; i++) await write(old.cluster, engineAt(old.cluster, 0), create(`cold${i}`, `https://x/${i}`));
  await old.until('a chunk in a manifest', () => old.objects('/manifests/00000001/').length > 1);
  await checkpointWith(old, 'hot');
  return old;
}

// docs/reference/restore-rules.md tells operators to delete the old cluster's checkpoints.
it('after a restore with `adopt`, the old checkpoints can be deleted once the new cluster has a checkpoint', async () => {
  const { bucket, cluster } = await oldCluster();
  const { platters, report } = await restoreInMemory(restoreContext(bucket, cluster.nowMs, 1), 1, { adopt: true });
  const fresh = await ChunkCluster.start({ nodes: 1, bucket, platters, sealAfterBytes: 1e9 });
  await fresh.until(
    'a checkpoint of the new cluster',
    () => fresh.objects(`${report.clusterId}/checkpoints/`).length > 0,
  );
  for (const name of fresh.objects(`${report.from}/checkpoint`)) bucket.delete(name);
  const again = await restoreInMemory(restoreContext(bucket, fresh.cluster.nowMs, 2), 1);
  expect(again.report).toMatchObject({ from: report.clusterId, problems: [], damaged: [] });
  const third = await ChunkCluster.start({ nodes: 1, bucket, platters: again.platters });
  for (const code of ['cold0', 'hot'])
    expect(await read(third.cluster, engineAt(third.cluster, 0), code)).toMatchObject({ kind: 'link' });
});

it.each([{ adopt: false }, { adopt: true }])(
  'a restore reports a truncated chunk as damaged (%o)',
  async ({ adopt }) => {
    const old = await oldCluster();
    const name = defined(old.objects('/chunks/')[0], 'chunk');
    const bytes = defined(old.bucket.get(name), name);
    old.bucket.delete(name);
    old.bucket.put(name, bytes.subarray(0, -1), 0);
    const context = restoreContext(old.bucket, old.cluster.nowMs);
    const { report } = await restoreInMemory(context, 1, { adopt, skipDamaged: true });
    expect(report.damaged).toMatchObject([{ name }]);
  },
);

it('a restored cluster reports the loss of an adopted chunk within an hour', async () => {
  const { bucket, cluster } = await oldCluster();
  const { platters, report } = await restoreInMemory(restoreContext(bucket, cluster.nowMs, 1), 1, { adopt: true });
  const fresh = await ChunkCluster.start({ nodes: 1, bucket, platters, sealAfterBytes: 1e9 });
  const { driver } = defined(fresh.nodes[0], 'node');
  const chunks = () => driver.watch.latest.flatMap(({ records }) => records.chunks);
  await fresh.until('the node has a copy', () => chunks()[0]?.holders.length === 1);
  expect(await fresh.atRest(driver.collector.findOrphans(report.clusterId, 1))).toMatchObject({ unlisted: [] });
  bucket.delete(defined(chunks()[0], 'chunk').object.name);
  fresh.cluster.nowMs += 3_600_000;
  await fresh.until('the problem is reported', () => driver.unreadable.problems.length > 0);
  expect(driver.unreadable.problems).toMatchObject([
    { reason: 'ChunkObjectDamaged', message: expect.stringContaining(report.from) },
  ]);
});

// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it, vi } from 'vitest';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { checkpointWith, idleFor, rebuiltRows, retire } from './testing/checkpoints.ts';

/** Starts a cluster with one link in a chunk and one in a checkpoint, and damages its newest manifest. */
async function withManifest(kind: 'changed' | 'missing'): Promise<{ chunks: ChunkCluster; name: string }> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  await checkpointWith(chunks, 'a');
  await retire(chunks);
  await checkpointWith(chunks, 'b');
  const name = defined(chunks.objects('/manifests/00000001/').at(-1), 'manifest');
  if (kind === 'missing') chunks.bucket.delete(name);
  else chunks.bucket.corrupt(name, 200);
  return { chunks, name };
}

describe.each(['changed', 'missing'] as const)('a manifest that is %s', (kind) => {
  it('is reported and written again', async () => {
    const { chunks, name } = await withManifest(kind);
    await idleFor(chunks, 50);
    expect(chunks.nodes[0]?.failures).toEqual([expect.stringContaining(name)]);
    expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
  });

  it('does not keep a new leader from taking checkpoints', async () => {
    const { chunks } = await withManifest(kind);
    chunks.restarted(0);
    await checkpointWith(chunks, 'c');
    expect(await rebuiltRows(chunks)).toEqual({ rows: 2, problems: [] });
  });
});

it('a damaged manifest does not count as published while it cannot be replaced', async () => {
  const { chunks, name } = await withManifest('changed');
  const { context, driver } = defined(chunks.nodes[0], 'node');
  vi.spyOn(context.objects, 'delete').mockRejectedValue(new ObjectStoreError('unavailable', 'refused by the test'));
  await idleFor(chunks, 50);
  expect(driver.backups.publishedVersion(1)).toBe(-1);
  // A node that does not lead asks the object store.
  const { collector } = chunks.restarted(0).driver;
  const garbage = [{ name: 'unlinked', sizeBytes: 1, unlinkedVersion: 1, unlinkedAtMs: 0 }];
  await chunks.atRest(collector.learnPublished(defined(name.split('/')[0], 'cluster'), 1, 1));
  expect(collector.findings(1, { timeMs: Infinity }, { generations: [], chunks: [], garbage })).toMatchObject([
    { wait: 'manifest' },
  ]);
});

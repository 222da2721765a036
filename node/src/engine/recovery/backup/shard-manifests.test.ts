// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it, vi } from 'vitest';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { restoreContext, restoreInMemory } from '../restore/testing/restore-in-memory.ts';
import { checkpointWith, idleFor, rebuiltRows, retire } from './testing/checkpoints.ts';

/**
 * Starts a cluster with one link in a chunk and another link in a checkpoint. Then damages the newest shard manifest
 * according to `kind`.
 */
async function withManifest(
  kind: 'changed' | 'missing' | 'undamaged',
): Promise<{ chunks: ChunkCluster; name: string }> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  await checkpointWith(chunks, 'a');
  await retire(chunks);
  await checkpointWith(chunks, 'b');
  const name = defined(chunks.objects('/manifests/00000001/').at(-1), 'manifest');
  if (kind === 'missing') chunks.bucket.delete(name);
  if (kind === 'changed') chunks.bucket.corrupt(name, 200);
  return { chunks, name };
}

describe.each(['changed', 'missing'] as const)('a shard manifest that is %s', (kind) => {
  it('is reported and written again', async () => {
    const { chunks, name } = await withManifest(kind);
    await idleFor(chunks, 50);
    expect(chunks.nodes[0]?.failures).toEqual([expect.stringContaining(name)]);
    expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
  });

  it('makes a restore fail without marking the old cluster as superseded, unless skipDamaged is set', async () => {
    const { chunks, name } = await withManifest(kind);
    const context = restoreContext(chunks.bucket, chunks.cluster.nowMs);
    await expect(restoreInMemory(context, 1)).rejects.toThrow(name);
    expect(chunks.objects('superseded-by')).toEqual([]);
    const { report } = await restoreInMemory(context, 1, { skipDamaged: true });
    expect(report).toMatchObject({ problems: [expect.stringContaining(name)], shards: [{ chunkSetVersion: 0 }] });
  });

  it('does not prevent a new leader from taking checkpoints', async () => {
    const { chunks } = await withManifest(kind);
    chunks.restarted(0);
    await checkpointWith(chunks, 'c');
    expect(await rebuiltRows(chunks)).toEqual({ rows: 2, problems: [] });
  });
});

it('if a damaged manifest cannot be replaced, it does not count as published', async () => {
  const { chunks, name } = await withManifest('changed');
  const { context, driver } = defined(chunks.nodes[0], 'node');
  vi.spyOn(context.objects, 'delete').mockRejectedValue(new ObjectStoreError('unavailable', 'injected failure'));
  await idleFor(chunks, 50);
  expect(driver.backups.publishedVersion(1)).toBe(-1);
  // After the restart, the node is not the leader, so it asks the object store which manifest is published.
  const { collector } = chunks.restarted(0).driver;
  const garbage = [{ name: 'unlinked', sizeBytes: 1, unlinkedVersion: 1, unlinkedAtMs: -Infinity }];
  await chunks.atRest(collector.learnPublished(defined(name.split('/')[0], 'cluster'), 1, 1));
  const findings = () =>
    collector.findings(1, { timeMs: chunks.cluster.nowMs }, { generations: [], chunks: [], garbage });
  expect(findings()).toMatchObject([{ wait: 'age' }]);
  chunks.cluster.nowMs += 3_600_000;
  expect(findings()).toMatchObject([{ wait: 'manifest' }]);
});

it.each([
  { what: 'one read returns corrupt data', reads: [200] },
  { what: 'two reads return data that is corrupt in different ways', reads: [200, 201] },
  { what: 'one read reports it as missing', reads: [undefined] },
])('an undamaged manifest is not deleted when $what', async ({ reads }) => {
  const { chunks, name } = await withManifest('undamaged');
  const { context, driver } = chunks.restarted(0);
  const get = context.objects.get.bind(context.objects);
  const flips: (number | undefined)[] = [...reads];
  vi.spyOn(context.objects, 'get').mockImplementation(async (objectName, options) => {
    const bytes = await get(objectName, options);
    if (objectName !== name || flips.length === 0) return bytes;
    const flip = flips.shift();
    return flip === undefined ? undefined : bytes?.map((byte, i) => (i === flip ? byte ^ 1 : byte));
  });
  const deletes = vi.spyOn(context.objects, 'delete');
  await idleFor(chunks, 20);
  expect(flips).toEqual([]);
  expect(deletes.mock.calls.map(([deleted]) => deleted)).not.toContain(name);
  expect(driver.backups.publishedVersion(1)).toBe(1);
});

it("a restore finds a checkpoint's shard manifest even if the object listing omits the manifest", async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  await checkpointWith(chunks, 'a');
  await retire(chunks);
  await checkpointWith(chunks, 'b');
  const newest = chunks.objects('/manifests/00000001/').at(-1);
  const context = restoreContext(chunks.bucket, chunks.cluster.nowMs);
  const { objects } = context.from;
  const list = objects.list.bind(objects);
  vi.spyOn(objects, 'list').mockImplementation(async (...query) => {
    const page = await list(...query);
    return { ...page, objects: page.objects.filter(({ name }) => name !== newest) };
  });
  const { report } = await restoreInMemory(context, 1);
  expect(report).toMatchObject({ problems: [], shards: [{ chunkSetVersion: 1, checkpointRows: 1 }] });
});

it('a repaired manifest is written again if a delayed delete removes it', async () => {
  const { chunks, name } = await withManifest('changed');
  const damaged = chunks.bucket.get(name)?.join();
  chunks.cluster.nowMs += 10 * 60_000;
  await chunks.until('a new manifest', () => ![undefined, damaged].includes(chunks.bucket.get(name)?.join()));
  chunks.bucket.delete(name);
  await idleFor(chunks, 50);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
});

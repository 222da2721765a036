// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { checkpointGarbageMinAgeMs } from '../../../core/backup/checkpoint-plan.ts';
import type { CheckpointManifest, ClusterManifest, ShardManifest } from '../../../core/backup/manifests.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { getDocument } from '../../cold/object-store/documents.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import { hotRows } from '../restore/hot-rows.ts';
import { restoreContext } from '../restore/testing/restore-in-memory.ts';

async function load(chunks: ChunkCluster, prefix: string, count: number): Promise<void> {
  for (let i = 0; i < count; i++)
    await write(chunks.cluster, engineAt(chunks.cluster, 0), create(`${prefix}${i}`, `https://x/${prefix}${i}`));
}

async function checkpointed(chunks: ChunkCluster): Promise<void> {
  const newest = chunks.objects('/checkpoints/').at(-1);
  await chunks.until('a checkpoint', () => chunks.objects('/checkpoints/').at(-1) !== newest);
}

async function document<K extends 'shard' | 'cluster' | 'checkpoint'>(chunks: ChunkCluster, kind: K, name: string) {
  const { from } = restoreContext(chunks.bucket, 0);
  const clusterId = defined(name.split('/')[0], 'cluster');
  return defined(await getDocument(from, { kind, clusterId, name }), name);
}

async function checkpoint(chunks: ChunkCluster): Promise<CheckpointManifest> {
  return document(chunks, 'checkpoint', defined(chunks.objects('/checkpoints/').at(-1), 'checkpoint'));
}

it('names the cluster manifest after the map epoch, and the shard manifest after the chunk set version', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3 });
  await load(chunks, 'a', 30);
  await chunks.until(
    'a manifest of the first chunk',
    () => chunks.objects('/00000001/0000000000000001.json').length > 0,
  );
  const shard: ShardManifest = await document(
    chunks,
    'shard',
    chunks.objects('/00000001/0000000000000001.json')[0] ?? '',
  );
  expect(shard.chunks.map(({ object }) => object.name)).toEqual(chunks.objects('/chunks/'));
  expect(shard).toMatchObject({ shard: 1, chunkSetVersion: 1, policy: { reuseDeadCodes: false } });
  expect(shard.index).toBeGreaterThan(30);
  const [first = ''] = chunks.objects('/manifests/cluster/');
  const cluster: ClusterManifest = await document(chunks, 'cluster', first);
  expect(cluster.map.nodes).toHaveLength(3);
  expect(first).toMatch(new RegExp(`/${String(cluster.map.epoch).padStart(16, '0')}\\.json$`));
});

it('a checkpoint writes only the changed rows, or all rows if the log has been compacted', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, sealAfterBytes: 1_000_000 });
  await load(chunks, 'a', 10);
  await checkpointed(chunks);
  const first = await checkpoint(chunks);
  await load(chunks, 'b', 2);
  await checkpointed(chunks);
  const second = await checkpoint(chunks);
  expect(second.parts).toEqual(expect.arrayContaining([...first.parts]));
  expect(second.parts.at(-1)).toMatchObject({ kind: 'changes', after: first.index, object: { rows: 2 } });
  // Writes more entries than the Raft log retains.
  await load(chunks, 'c', 260);
  await checkpointed(chunks);
  const third = await checkpoint(chunks);
  expect(third.parts).toMatchObject([
    { kind: 'idempotency', object: { rows: 272 } },
    { kind: 'all', object: { rows: 272 } },
  ]);
  expect(third.garbage.map(({ name }) => name)).toEqual(
    expect.arrayContaining(second.parts.map(({ object }) => object.name)),
  );
});

it('full checkpoints do not rewrite a sealed generation that is waiting for upload', { tags: ['slow'] }, async () => {
  // Each load writes more entries than the Raft log retains. Two loads fill a generation.
  const links = 260;
  const chunks = await ChunkCluster.start({ nodes: 3, sealAfterBytes: 30_000 });
  const written = new Map<string, number>();
  for (const [i, prefix] of [...'abcdef'].entries()) {
    chunks.isHeld = ({ type }) => type === 'digest' || type === 'seal';
    await load(chunks, prefix, links);
    await checkpointed(chunks);
    const taken = await checkpoint(chunks);
    for (const { kind, object, generation } of taken.parts)
      if (kind !== 'idempotency') written.set(object.name, generation);
    let found = 0;
    for await (const rows of hotRows(restoreContext(chunks.bucket, 0).from, { generations: [] }, taken))
      found += rows.filter(({ key }) => key[0] === namespaces.link).length;
    expect(found).toBe((i + 1) * links + i);
    expect(taken.garbage.filter(({ name }) => taken.parts.some(({ object }) => object.name === name))).toEqual([]);
    // A checkpoint part was just written. This link belongs to the same generation, but is not in that part.
    await load(chunks, `late-${prefix}`, 1);
    chunks.isHeld = ({ type }) => type === 'digest';
    await checkpointed(chunks);
  }
  // Generation 1 is written once after each of its two loads, and once more after it is sealed.
  expect([...written.values()].filter((generation) => generation === 1).length).toBeLessThanOrEqual(3);
  expect(Math.max(...written.values())).toBe(3);
});

it('writes nothing while nothing changes', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3 });
  await load(chunks, 'a', 3);
  await checkpointed(chunks);
  for (let round = 0; round < 40; round++) await chunks.round();
  const names = chunks.objects('');
  for (let round = 0; round < 40; round++) await chunks.round();
  expect(chunks.objects('')).toEqual(names);
});

it('deletes a checkpoint object one hour after it was last part of the newest checkpoint', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, sealAfterBytes: 1_000_000 });
  for (const prefix of ['a', 'b', 'c']) {
    await load(chunks, prefix, 3);
    await checkpointed(chunks);
  }
  const before = chunks.objects('/checkpoints/');
  expect(before.length).toBeGreaterThanOrEqual(3);
  chunks.cluster.nowMs += checkpointGarbageMinAgeMs;
  await load(chunks, 'd', 1);
  await chunks.until('old checkpoints are deleted', () => !chunks.objects('/checkpoints/').includes(before[0] ?? ''));
  await load(chunks, 'e', 1);
  await checkpointed(chunks);
  const { parts, garbage } = await checkpoint(chunks);
  const names = chunks.objects('');
  expect(parts.filter(({ object }) => !names.includes(object.name))).toEqual([]);
  expect(garbage.map(({ name }) => name)).not.toContain(before[0]);
});

it('if a copy of the cluster has published newer checkpoints, reports an error and writes no checkpoints', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3 });
  await load(chunks, 'a', 60);
  await chunks.until('a chunk', () => chunks.objects('/manifests/00000001/').length > 1);
  const names = chunks.objects('/checkpoints/');
  // Starts a second cluster with the same identity and an empty history, as if all volumes had been restored from a
  // backup.
  const copy = await ChunkCluster.start({ nodes: 3, bucket: chunks.bucket });
  await load(copy, 'b', 30);
  await copy.until('the error report', () =>
    copy.nodes.some(({ failures }) => failures.some((text) => text.includes('another history'))),
  );
  expect(copy.objects('/checkpoints/')).toEqual(names);
});

it('handles shards concurrently, so that one stuck shard does not block the others', async () => {
  const isStuck = (name: string): boolean => name.includes('/00000001/');
  const faults = {
    next: (operation: string, name: string) => ({
      delayMs: operation === 'put' && isStuck(name) ? Number.MAX_SAFE_INTEGER : 0,
      fault: undefined,
    }),
  };
  const chunks = await ChunkCluster.start({ nodes: 1, config: { initialShards: 2 }, faults });
  await chunks.until('a checkpoint of shard 2', () => chunks.objects('/checkpoints/00000002/').length > 0);
  expect(chunks.objects('/00000001/')).toEqual([]);
});

it('keeps the newest cluster manifests and the last manifest of the previous day', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3 });
  const engine = engineAt(chunks.cluster, 0);
  const epochs = (): number[] =>
    chunks.objects('/manifests/cluster/').map((name) => Number(/(\d+)\.json$/.exec(name)?.[1]));
  const published: number[] = [];
  const nextDayIndex = 24;
  for (let i = 0; i < 48; i++) {
    const before = epochs().at(-1) ?? 0;
    const node = { ...engine.self.current, weight: 101 + i };
    // Advances the clock from 22:15 to after midnight.
    if (i === nextDayIndex) chunks.cluster.nowMs += 2 * 60 * 60_000;
    const proposed = engine.member.driver.propose({ type: 'putNode', node });
    await chunks.until('the new cluster map reaches the object store', () => (epochs().at(-1) ?? 0) > before);
    await proposed;
    published.push(epochs().at(-1) ?? 0);
  }
  expect(epochs()).toEqual(published.slice(nextDayIndex - 1));
});

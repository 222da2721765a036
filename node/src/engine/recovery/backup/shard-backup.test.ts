// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it, vi } from 'vitest';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkNode } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import {
  checkpointWith,
  checkpointed,
  idleFor,
  newestCheckpoint,
  rebuiltRows,
  retire,
  watched,
} from './testing/checkpoints.ts';

async function addLink({ cluster }: ChunkCluster, code: string): Promise<void> {
  await write(cluster, engineAt(cluster, 0), create(code, `https://example.com/${code}`));
}

async function rounds(chunks: ChunkCluster, count: number): Promise<void> {
  for (let round = 0; round < count; round++) await chunks.round();
}

it('if a checkpoint is stored hours after the last write, its garbage still gets the full grace period', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  await checkpointWith(chunks, 'a');
  const first = chunks.objects('/checkpoints/').at(-1);
  await addLink(chunks, 'b');
  chunks.cluster.nowMs += 2 * 3_600_000;
  await checkpointed(chunks);
  await checkpointWith(chunks, 'c');
  await rounds(chunks, 5);
  expect(chunks.objects('/checkpoints/')).toContain(first);
  await idleFor(chunks, 80);
  expect(chunks.objects('/checkpoints/')).not.toContain(first);
});

it('a queued checkpoint is skipped once another node has become leader', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, sealAfterBytes: 1e9 });
  const { cluster } = chunks;
  await checkpointWith(chunks, 'a');
  const leader = (): number => cluster.engines.findIndex(({ host }) => host.replicasByShard.get(1)?.isLeader);
  const first = leader();
  const deposed = defined(chunks.nodes[first], 'leader');
  const { objects } = deposed.context;
  const list = objects.list.bind(objects);
  const response = Promise.withResolvers<void>();
  // Holds back listings, so that the search for orphans blocks the queue.
  const listed = vi.spyOn(objects, 'list').mockImplementation(async (...query) => {
    await response.promise;
    return list(...query);
  });
  cluster.nowMs += 6 * 60_000;
  await chunks.until('a listing', () => listed.mock.calls.some(([{ prefix }]) => prefix.includes('/checkpoints/')));
  await rounds(chunks, 20);
  const { raw, machine, key } = defined(engineAt(cluster, first).host.replicasByShard.get(1), 'replica');
  raw.transferLeader(
    defined(
      machine.confState.voters.find((id) => id !== key.replicaId),
      'voter',
    ),
  );
  await chunks.until('another leader', () => ![first, -1].includes(leader()));
  for (const node of chunks.nodes) node.isUnavailable = node !== deposed;
  await addLink(chunks, 'b');
  await rounds(chunks, 3);
  const before = chunks.objects('/checkpoint');
  response.resolve();
  await rounds(chunks, 10);
  expect(chunks.objects('/checkpoint')).toEqual(before);
});

it('if a put reports that the checkpoint already exists, the leader verifies the stored checkpoint', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  await checkpointWith(chunks, 'a');
  await idleFor(chunks, 50);
  const { objects } = defined(chunks.nodes[0], 'node').context;
  const put = objects.put.bind(objects);
  const spy = vi.spyOn(objects, 'put').mockImplementation(async (name, ...rest) => {
    const outcome = await put(name, ...rest);
    if (!name.includes('/checkpoints/')) return outcome;
    spy.mockRestore();
    return 'exists';
  });
  const { parts } = await checkpointWith(chunks, 'b');
  chunks.bucket.delete(defined(parts[0], 'part').object.name);
  await idleFor(chunks, 60);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 2, problems: [] });
});

describe('a cluster with a full object store', () => {
  function rejectPuts({ context }: ChunkNode) {
    return vi.spyOn(context.objects, 'put').mockRejectedValue(new ObjectStoreError('unavailable', 'quota exceeded'));
  }

  it.each(['the same', 'a new'])('deletes chunk and checkpoint garbage under %s leader', async (leader) => {
    const [merges, collector] = [{ maxCandidates: 2, targetBytes: 1e6 }, { minAgeMs: 60 * 60_000 }];
    const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, merges, collector });
    for (const code of ['a', 'b']) {
      await checkpointWith(chunks, code);
      await retire(chunks);
    }
    await chunks.until('a merge', () => watched(chunks).records.garbage.length > 0);
    const { garbage } = await checkpointWith(chunks, 'c');
    const names = [...garbage, ...watched(chunks).records.garbage].map(({ name }) => name);
    rejectPuts(leader === 'a new' ? chunks.restarted(0) : defined(chunks.nodes[0], 'node'));
    await addLink(chunks, 'd');
    await idleFor(chunks, 90);
    expect(names.filter((name) => chunks.bucket.get(name) !== undefined)).toEqual([]);
    expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
  });

  it.each([
    { leader: 'the same', isIdle: true },
    { leader: 'a new', isIdle: true },
    { leader: 'a new', isIdle: false },
  ])(
    'under $leader leader, keeps older checkpoints if the newest one is damaged (idle shard: $isIdle)',
    async (test) => {
      const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
      for (const code of ['a', 'b']) await checkpointWith(chunks, code);
      const { parts } = await checkpointWith(chunks, 'c');
      chunks.bucket.delete(defined(parts.at(-1), 'part').object.name);
      rejectPuts(defined(chunks.nodes[0], 'node'));
      await idleFor(chunks, 90);
      if (test.leader === 'a new') {
        // This write advances shard time. As a result, the garbage is due for deletion before the new leader has
        // verified the checkpoint.
        await write(chunks.cluster, engineAt(chunks.cluster, 0), { type: 'forget', objects: [] });
        if (!test.isIdle) await addLink(chunks, 'd');
        rejectPuts(chunks.restarted(0));
        await idleFor(chunks, 1, 0.25);
        await idleFor(chunks, 90);
      }
      expect((await rebuiltRows(chunks)).rows).toBe(2);
    },
  );

  it('keeps older checkpoints while the shard manifest of the newest checkpoint is missing', async () => {
    const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
    await checkpointWith(chunks, 'a');
    await retire(chunks);
    await checkpointWith(chunks, 'b');
    chunks.bucket.delete(defined(chunks.objects('/manifests/00000001/').at(-1), 'manifest'));
    const before = chunks.objects('/checkpoint');
    rejectPuts(defined(chunks.nodes[0], 'node'));
    await idleFor(chunks, 90);
    expect(chunks.objects('/checkpoint')).toEqual(before);
  });

  it('limits the number of garbage entries that result from failed checkpoint attempts', async () => {
    const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
    await checkpointWith(chunks, 'a');
    const before = (await newestCheckpoint(chunks)).garbage.length;
    const puts = rejectPuts(defined(chunks.nodes[0], 'node'));
    await addLink(chunks, 'b');
    while (puts.mock.calls.filter(([name]) => name.includes('/checkpoint-rows/')).length < 150) {
      chunks.cluster.nowMs += 1000;
      await chunks.round();
    }
    puts.mockRestore();
    expect((await checkpointed(chunks)).garbage.length - before).toBeLessThan(110);
  });
});

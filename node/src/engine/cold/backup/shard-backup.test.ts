// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { checkpointWith, idleFor, rebuiltRows } from './testing/checkpoints.ts';

async function addLink({ cluster }: ChunkCluster, code: string): Promise<void> {
  await write(cluster, engineAt(cluster, 0), create(code, `https://example.com/${code}`));
}

async function rounds(chunks: ChunkCluster, count: number): Promise<void> {
  for (let round = 0; round < count; round++) await chunks.round();
}

it('a checkpoint that waits in its queue is not taken once another node leads', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, sealAfterBytes: 1e9 });
  const { cluster } = chunks;
  await checkpointWith(chunks, 'a');
  const leader = (): number => cluster.engines.findIndex(({ host }) => host.replicasByShard.get(1)?.isLeader);
  const first = leader();
  const deposed = defined(chunks.nodes[first], 'leader');
  const { objects } = deposed.context;
  const list = objects.list.bind(objects);
  const answer = Promise.withResolvers<void>();
  // The search for orphans holds up the queue.
  const listed = vi.spyOn(objects, 'list').mockImplementation(async (...query) => {
    await answer.promise;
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
  for (const node of chunks.nodes) node.isAway = node !== deposed;
  await addLink(chunks, 'b');
  await rounds(chunks, 3);
  const before = chunks.objects('/checkpoint');
  answer.resolve();
  await rounds(chunks, 10);
  expect(chunks.objects('/checkpoint')).toEqual(before);
});

it('a leader checks a checkpoint that it finds under the name of its own', async () => {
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

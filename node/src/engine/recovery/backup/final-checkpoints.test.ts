// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { stopMarkerName } from '../../../core/backup/backup-names.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkNode } from '../../cold/testing/chunk-cluster.ts';
import { noDeadline, restoredValues, runFor } from '../history/testing/two-histories.ts';
import { awaitFinalCheckpoints } from './final-checkpoints.ts';
import { namesIn, putKey } from './testing/keys.ts';

/** Starts a cluster whose next checkpoint is an hour away, and returns a follower of its shard, if there is one. */
async function start(nodes: number) {
  const chunks = await ChunkCluster.start({ nodes, sealAfterBytes: 1e9, checkpointEveryMs: 3_600_000 });
  await putKey(chunks, 0, 'first');
  await runFor(chunks);
  const node = chunks.nodes.find(({ engine }) => !engine.replicas.leads(1)) ?? defined(chunks.nodes[0], 'node');
  return { chunks, node };
}

async function stop(chunks: ChunkCluster, { context }: ChunkNode): Promise<string | undefined> {
  let isOver = false;
  const failure = awaitFinalCheckpoints(context, 5000).finally(() => (isOver = true));
  await chunks.until('the final checkpoints', () => isOver, 1000);
  return failure;
}

it.each([1, 3])('a stopping node of %i waits until the object store has its writes (M-I21)', async (nodes) => {
  const { chunks, node } = await start(nodes);
  await putKey(chunks, 1, 'last');
  const command = { type: 'putDomain', domain: { name: 'a.example', aliases: [] } } as const;
  await chunks.atRest(node.context.shards.admin({ type: 'changeDomains', command }, noDeadline));
  await chunks.untilAtRest('the domain', () => node.context.shards.map()?.domains !== undefined);
  const maps = chunks.objects('/manifests/cluster').length;
  expect(await restoredValues(chunks.bucket)).toEqual(['first']);
  expect(await stop(chunks, node)).toBeUndefined();
  expect(await restoredValues(chunks.bucket)).toEqual(['first', 'last']);
  expect(chunks.objects('/manifests/cluster').length).toBeGreaterThan(maps);
});

it('an idle node stores only the marker of its stop, and needs no quorum', async () => {
  const { chunks, node } = await start(3);
  const before = namesIn(chunks.bucket);
  const { clusterId } = defined(node.context.shards.map(), 'map');
  expect(await stop(chunks, node)).toBeUndefined();
  chunks.cluster.network.cut(node.engine.nodeId);
  expect(await stop(chunks, node)).toBeUndefined();
  expect(namesIn(chunks.bucket)).toEqual([...before, stopMarkerName(clusterId, node.context.self)].toSorted());
});

it('names the reason why the last writes are not stored', async () => {
  const { chunks, node } = await start(3);
  await putKey(chunks, 1, 'last');
  for (const one of chunks.nodes) one.mayWrite = false;
  expect(await stop(chunks, node)).toBe('no checkpoint was stored within 5000 ms');
  const list = vi.spyOn(node.context.objects, 'list').mockRejectedValue(new ObjectStoreError('denied', 'no access'));
  expect(await stop(chunks, node)).toContain('no access');
  list.mockRestore();
  for (const [i, other] of chunks.nodes.entries()) {
    other.isUnavailable = other !== node;
    if (other !== node) await chunks.cluster.stop(i);
  }
  expect(await stop(chunks, node)).toContain('no quorum');
  expect(namesIn(chunks.bucket, '/stopped/')).toEqual([]);
});

// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { checkpointName, checkpointRowsName } from '../../../core/backup/backup-names.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import { checkpointWith, checkpointed, idleFor, newestCheckpoint, rebuiltRows } from './testing/checkpoints.ts';

const hourMs = 60 * 60_000;
const dayMinutes = 24 * 60;

async function start(orphanMinAgeMs: number): Promise<ChunkCluster> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, collector: { orphanMinAgeMs } });
  await checkpointed(chunks);
  return chunks;
}

/** Returns the names of the checkpoint objects that the newest checkpoint does not need. */
async function unneeded(chunks: ChunkCluster): Promise<string[]> {
  const { clusterId, shard, index, parts } = await newestCheckpoint(chunks);
  const needed = new Set([checkpointName(clusterId, shard, index), ...parts.map(({ object }) => object.name)]);
  return chunks.objects('/checkpoint').filter((name) => !needed.has(name));
}

/** Makes the next put of a checkpoint document fail without storing it. */
function rejectNextDocument({ nodes }: ChunkCluster): void {
  const { objects } = defined(nodes[0], 'node').context;
  const put = objects.put.bind(objects);
  const spy = vi.spyOn(objects, 'put').mockImplementation(async (name, ...rest) => {
    if (!name.includes('/checkpoints/')) return put(name, ...rest);
    spy.mockRestore();
    throw new ObjectStoreError('unavailable', 'injected failure');
  });
}

it("deletes a previous leader's checkpoint parts only if they are orphaned and old enough", async () => {
  const chunks = await start(5 * hourMs);
  const { clusterId, index } = await checkpointWith(chunks, 'a');
  const { bucket, cluster } = chunks;
  const part = (at: number, digit: string): string =>
    checkpointRowsName(clusterId, 1, { generation: 1, index: at, random: digit.repeat(16) });
  const [orphan, young, ahead] = [part(index - 1, 'a'), part(index - 1, 'b'), part(index + 100, 'c')];
  const foreign = [`${orphan}.copy`, `${clusterId}/checkpoints/00000001/0/0000000000000001.json`];
  for (const name of [orphan, ahead, ...foreign]) bucket.put(name, utf8('rows'), cluster.nowMs - 6 * hourMs);
  bucket.put(young, utf8('rows'), cluster.nowMs);
  const upload = { partBytes: 8 << 20, timeoutMs: 1 };
  bucket.startUpload(part(index - 1, 'd'), upload, 1, cluster.nowMs - 6 * hourMs);
  await idleFor(chunks, 120);
  expect(await unneeded(chunks)).toEqual([young, ahead, ...foreign].toSorted());
  expect(bucket.uploadCount).toBe(0);
  await idleFor(chunks, dayMinutes, dayMinutes);
  await idleFor(chunks, 120);
  expect(await unneeded(chunks)).toEqual([ahead, ...foreign].toSorted());
  expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
});

it("deletes a corrupt checkpoint's parts once no recent checkpoint references those parts", async () => {
  const chunks = await start(5 * hourMs);
  const [old] = (await checkpointWith(chunks, 'a')).parts;
  await idleFor(chunks, 6 * 60, 60);
  await checkpointWith(chunks, 'b');
  await checkpointWith(chunks, 'c');
  chunks.bucket.corrupt(defined(chunks.objects('/checkpoints/').at(-1), 'checkpoint'), 100);
  chunks.restarted(0);
  await checkpointWith(chunks, 'd');
  await idleFor(chunks, 120);
  expect(await unneeded(chunks)).toContain(old?.object.name);
  await idleFor(chunks, dayMinutes, dayMinutes);
  await idleFor(chunks, 120);
  expect(await unneeded(chunks)).toEqual([]);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 4, problems: [] });
});

it('if a checkpoint is stored on the second attempt, it does not list itself as garbage', async () => {
  const chunks = await start(Number.MAX_SAFE_INTEGER);
  await write(chunks.cluster, engineAt(chunks.cluster, 0), create('a', 'https://example.com/'));
  // Waits until the shard is idle, so that both attempts have the same index.
  await chunks.cluster.run(100);
  rejectNextDocument(chunks);
  await checkpointed(chunks);
  await idleFor(chunks, 120);
  expect(await rebuiltRows(chunks)).toEqual({ rows: 1, problems: [] });
  expect(await unneeded(chunks)).toEqual([]);
});

it('an object is deleted an hour after it is first listed as garbage, even if it is listed again', async () => {
  const chunks = await start(Number.MAX_SAFE_INTEGER);
  const [first] = chunks.objects('/checkpoints/');
  await checkpointWith(chunks, 'a');
  await idleFor(chunks, 50);
  await checkpointWith(chunks, 'b');
  expect(await unneeded(chunks)).toContain(first);
  await idleFor(chunks, 20);
  expect(await unneeded(chunks)).not.toContain(first);
});

it('searches for orphans only once a day, even if the object store fails to abort uploads', async () => {
  const chunks = await start(5 * hourMs);
  const { objects } = defined(chunks.nodes[0], 'node').context;
  const abort = vi.spyOn(objects, 'abortUploads').mockRejectedValue(new ObjectStoreError('unavailable', 'refused'));
  await idleFor(chunks, 120);
  expect(abort.mock.calls.filter(([{ prefix }]) => prefix.includes('/checkpoint-rows/'))).toHaveLength(1);
});

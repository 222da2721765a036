// SPDX-License-Identifier: Apache-2.0
// Test helpers that wait for and read the checkpoints of an in-memory cluster.
import { defined } from '@shortlink/common/assert.ts';
import type { CheckpointManifest } from '../../../../core/backup/manifests.ts';
import { clusterOfName } from '../../../../core/lifecycle/chunk-names.ts';
import { chunkFormat } from '../../../../core/lifecycle/testing/chunk-format.ts';
import type { WatchedShard } from '../../../cold/base/shard-watch.ts';
import { getDocument } from '../../../cold/object-store/documents.ts';
import type { ChunkCluster } from '../../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../../testing/engine-client.ts';
import { restoreContext, restoreInMemory } from '../../restore/testing/restore-in-memory.ts';

export async function newestCheckpoint(chunks: ChunkCluster): Promise<CheckpointManifest> {
  const name = defined(chunks.objects('/checkpoints/').at(-1), 'checkpoint');
  const clusterId = defined(clusterOfName(name), 'cluster');
  const { from } = restoreContext(chunks.bucket, 0);
  return defined(await getDocument(from, { kind: 'checkpoint', clusterId, name }), name);
}

/** Runs driver rounds until a new checkpoint is stored, and returns that checkpoint. */
export async function checkpointed(chunks: ChunkCluster): Promise<CheckpointManifest> {
  const newest = chunks.objects('/checkpoints/').at(-1);
  await chunks.until('a checkpoint', () => chunks.objects('/checkpoints/').at(-1) !== newest);
  return newestCheckpoint(chunks);
}

/** Advances time without any writes, in steps of `stepMinutes`. */
export async function idleFor(chunks: ChunkCluster, minutes: number, stepMinutes = 10): Promise<void> {
  for (let passed = 0; passed < minutes; passed += stepMinutes) {
    chunks.cluster.nowMs += stepMinutes * 60_000;
    for (let round = 0; round < 3; round++) await chunks.round();
  }
}

/** Creates a link and returns the checkpoint that contains it. */
export async function checkpointWith(chunks: ChunkCluster, code: string): Promise<CheckpointManifest> {
  await write(chunks.cluster, engineAt(chunks.cluster, 0), create(code, `https://example.com/${code}`));
  return checkpointed(chunks);
}

/** Restores the cluster from its bucket. Returns the number of rows read from checkpoints, and any problems. */
export async function rebuiltRows(chunks: ChunkCluster): Promise<{ rows: number; problems: readonly string[] }> {
  const { report } = await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs), 1);
  return { rows: report.shards.reduce((sum, shard) => sum + shard.checkpointRows, 0), problems: report.problems };
}

/** Returns the state of the first shard, as observed in the first node's last round. */
export function watched({ nodes }: ChunkCluster): WatchedShard {
  return defined(nodes[0]?.driver.watch.latest[0], 'shard');
}

/** Seals the active generation, and runs rounds until it has been retired into a chunk. */
export async function retire(chunks: ChunkCluster): Promise<void> {
  await chunks.round();
  const { id: generation } = defined(watched(chunks).view.generations[0], 'generation');
  await write(chunks.cluster, engineAt(chunks.cluster, 0), { type: 'seal', generation, format: chunkFormat });
  await chunks.until('a chunk', () => watched(chunks).view.generations.every(({ id }) => id > generation));
}

export async function listOf<Item>(items: AsyncIterable<Item>): Promise<readonly Item[]> {
  const list: Item[] = [];
  for await (const item of items) list.push(item);
  return list;
}

// SPDX-License-Identifier: Apache-2.0
// Waits for the checkpoints of a cluster in memory, and reads them.
import { defined } from '@shortlink/common/assert.ts';
import type { CheckpointManifest } from '../../../../core/backup/manifests.ts';
import { clusterOfName } from '../../../../core/lifecycle/chunk-names.ts';
import { rebuildContext } from '../../rebuild/testing/rebuild-in-memory.ts';
import type { ChunkCluster } from '../../testing/chunk-cluster.ts';
import { getDocument } from '../documents.ts';

export async function newestCheckpoint(chunks: ChunkCluster): Promise<CheckpointManifest> {
  const name = defined(chunks.objects('/checkpoints/').at(-1), 'checkpoint');
  const clusterId = defined(clusterOfName(name), 'cluster');
  const { from } = rebuildContext(chunks.bucket, 0);
  return defined(await getDocument(from, { kind: 'checkpoint', clusterId, name }), name);
}

/** Runs rounds until there is another checkpoint, and returns it. */
export async function checkpointed(chunks: ChunkCluster): Promise<CheckpointManifest> {
  const newest = chunks.objects('/checkpoints/').at(-1);
  await chunks.until('a checkpoint', () => chunks.objects('/checkpoints/').at(-1) !== newest);
  return newestCheckpoint(chunks);
}

// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import type { Command } from '../../../../core/statemachine/commands/table.ts';
import { ChunkCluster } from '../../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../../testing/engine-client.ts';
import { during } from '../../../testing/large-messages.ts';
import type { TestVolumes } from '../../../testing/test-cluster.ts';
import { namesIn } from '../../backup/testing/keys.ts';

export interface BackedUpCluster {
  readonly chunks: ChunkCluster;
  readonly clusterId: string;
  /** The backup store, with the backup `first`. */
  readonly backups: MemoryBucket;
}

/** Starts a cluster with 12 links. It had 13, but the first was deleted after it had moved to a chunk. */
export async function backedUpCluster(volumes: TestVolumes = {}): Promise<BackedUpCluster> {
  const backups = new MemoryBucket();
  const policy = { intervalMs: 0, verifyIntervalMs: 0, keepMs: 86_400_000 };
  const chunks = await ChunkCluster.start({
    ...volumes,
    nodes: 1,
    sealAfterBytes: 4096,
    backups: { bucket: backups, policy },
  });
  const engine = engineAt(chunks.cluster, 0);
  const { driver, backups: requests } = defined(chunks.nodes[0], 'node');
  for (let i = 0; i < 10; i++) await write(chunks.cluster, engine, create(`cold${i}`, `https://x/${'a'.repeat(500)}`));
  await chunks.until('a chunk', () => (driver.watch.latest[0]?.view.chunkSetVersion ?? 0) > 0);
  for (let i = 0; i < 3; i++) await write(chunks.cluster, engine, create(`hot${i}`, 'https://x/'));
  const { dedup } = create('unused', 'https://x/') as Extract<Command, { readonly type: 'createLink' }>;
  await write(chunks, engine, { type: 'deleteLink', dedup, code: 'cold0', ifRevision: undefined });
  await during(chunks, requests.submit({ kind: 'create', backup: 'first' }, { deadlineMs: Infinity }));
  await chunks.until('the backup', () => namesIn(backups, 'backups/').length > 0);
  return { chunks, backups, clusterId: defined(engine.volume.clusterId, 'cluster ID') };
}

// SPDX-License-Identifier: Apache-2.0
// Test helpers that give one cluster two histories.
import { defined } from '@shortlink/common/assert.ts';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import type { KeepRequest, KeptHistory } from '../../../../ports/backups.ts';
import { ChunkCluster } from '../../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../../../cold/testing/chunk-cluster.ts';
import { keysOf, restoreInto } from '../../backup/testing/keys.ts';
import type { RestoreOptions } from '../../restore/restore-cluster.ts';

export const noDeadline = { deadlineMs: Infinity };

export function withBackupStore(
  options: ChunkClusterOptions,
): ChunkClusterOptions & { backups: { bucket: MemoryBucket } } {
  const policy = { intervalMs: 0, verifyIntervalMs: 0, keepMs: 86_400_000 };
  return { sealAfterBytes: 1e9, ...options, backups: { bucket: new MemoryBucket(), policy } };
}

/**
 * Takes a snapshot of every volume, and returns a function that starts a cluster from them. The original does nothing
 * between its rounds, so it can also stand for a snapshot of running machines.
 */
export function snapshotOf(chunks: ChunkCluster, options: ChunkClusterOptions): () => Promise<ChunkCluster> {
  const platters = chunks.cluster.platters.map((platter) => platter.fork());
  const copies = chunks.nodes.map(({ files }) => [...files.files]);
  let seed = 1000;
  return async () => {
    const volumes = { platters: platters.map((platter) => platter.fork()), seed: seed++ };
    const copy = await ChunkCluster.start({ ...options, ...volumes, bucket: chunks.bucket });
    copy.cluster.nowMs = Math.max(copy.cluster.nowMs, chunks.cluster.nowMs);
    for (const [i, { files }] of copy.nodes.entries())
      for (const [name, bytes] of copies[i] ?? []) files.files.set(name, bytes);
    return copy;
  };
}

/** Runs rounds for `durationMs`, by default long enough for every node to poll and take a checkpoint. */
export async function runFor(chunks: ChunkCluster, durationMs = 4000): Promise<void> {
  for (const endMs = chunks.cluster.nowMs + durationMs; chunks.cluster.nowMs < endMs;) await chunks.round();
}

export function pausesOf({ nodes }: ChunkCluster): readonly string[] {
  return nodes.flatMap(({ context }) => context.history.pause ?? []);
}

export async function keep(chunks: ChunkCluster, request: Partial<KeepRequest> = {}): Promise<KeptHistory> {
  const kept = await chunks.atRest(
    defined(chunks.nodes.at(-1), 'node').backups.keepHistory(
      { skipDamaged: false, discardChanges: false, ...request },
      noDeadline,
    ),
  );
  await runFor(chunks);
  return kept;
}

/** Restores a copy, and returns the values of its keys. */
export async function restoredValues(
  bucket: MemoryBucket,
  options: Partial<RestoreOptions> = {},
): Promise<readonly string[]> {
  const { restored } = await restoreInto(bucket, 1_700_001_000_000, { copy: true, ...options });
  return (await keysOf(restored)).flatMap((value) => value?.trim() ?? []);
}

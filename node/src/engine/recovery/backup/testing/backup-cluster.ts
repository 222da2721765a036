// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { expect } from 'vitest';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import type { BackupJob } from '../../../../core/backup/backup-state.ts';
import type { BackupRequest, Backups } from '../../../../ports/backups.ts';
import type { TestBackups } from '../../../cold/testing/backup-ports.ts';
import { ChunkCluster } from '../../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../../../cold/testing/chunk-cluster.ts';
import { during } from '../../../testing/large-messages.ts';
import { putKey } from './keys.ts';

const call = { deadlineMs: Infinity, timeoutMs: 20_000 };

/** Starts a cluster with a very long checkpoint interval, so that each backup must request its own checkpoint. */
export async function startBackupCluster(
  policy: Partial<BackupPolicy> = {},
  more: Partial<ChunkClusterOptions> & Pick<TestBackups, 'faults' | 'onStore'> = {},
) {
  const { faults, onStore, ...options } = more;
  const bucket = new MemoryBucket();
  const backups = {
    bucket,
    faults,
    onStore,
    policy: { intervalMs: 0, verifyIntervalMs: 0, keepMs: 30 * dayMs, ...policy },
  };
  const chunks = await ChunkCluster.start({ nodes: 1, checkpointEveryMs: 100 * dayMs, backups, ...options });
  const request = async <T>(use: (api: Backups) => Promise<T>): Promise<T> =>
    during(
      chunks,
      use(
        defined(
          chunks.nodes.find(({ isUnavailable }) => !isUnavailable),
          'a node',
        ).backups,
      ),
    );
  const status = async () => request(async (api) => api.status(call));
  const ended = async (id: number): Promise<BackupJob> => {
    for (let round = 0; round < 500; round++) {
      const job = (await status()).jobs.find((one) => one.id === id);
      if (job?.endedAtMs !== undefined) return job;
    }
    return expect.fail(`job ${id} did not end`);
  };
  const submit = async (kind: BackupRequest['kind'], backup?: string, checksums = false) =>
    request(async (api) => api.submit({ kind, backup, checksums }, call));
  const run = async (kind: BackupRequest['kind'], backup?: string) => ended((await submit(kind, backup)).id);
  const names = async () => (await request(async (api) => api.list(call))).backups.map(({ name }) => name);
  return { chunks, bucket, status, ended, submit, run, names };
}

export async function addChunk(chunks: ChunkCluster, place: number): Promise<void> {
  const version = (): number => chunks.nodes[0]?.driver.watch.latest[0]?.view.chunkSetVersion ?? 0;
  const before = version();
  await putKey(chunks, place, 'x'.repeat(5000));
  await chunks.until('a chunk', () => version() > before);
}

// SPDX-License-Identifier: Apache-2.0
// Connects backups with the stores, metrics and log of the chunk thread.
import type { MessagePort } from 'node:worker_threads';
import type { Logger } from 'pino';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { sha256 } from '../../adapters/system/sha256.ts';
import { backupStoreSettings } from '../../config/backup-options.ts';
import type { Config } from '../../config/options.ts';
import { RemoteColdTier } from '../../engine/client/remote-cold-tier.ts';
import { ShardsClient } from '../../engine/client/shards-client.ts';
import type { ChunkWorkPorts } from '../../engine/cold/open-chunk-work.ts';
import type { BackupObserver, BackupPorts } from '../../engine/recovery/backup/jobs/backup-ports.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import { newBackupRecord } from '../../services/admin/cluster/backup-record.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { BackupStoreCheck } from '../health/backup-store-check.ts';
import { callTime, portChannel, soon } from '../shared/port-channel.ts';
import { openOwnStore } from './open-own-store.ts';

interface BackupDependencies extends Pick<ChunkWorkPorts, 'engine' | 'reader' | 'clock' | 'timers' | 'random'> {
  /** Used to read the backup state record, which may have moved to a chunk. */
  readonly coldTier: MessagePort;
  readonly metrics: MetricsSink;
  readonly logger: Logger;
}

/**
 * Returns undefined if `backup.url` is not set. A failure to open the backup store does not stop the node, and each use
 * tries again.
 */
export function openBackups(config: Config, deps: BackupDependencies): (BackupPorts & AsyncDisposable) | undefined {
  const { url, intervalMs, verifyIntervalMs, verifyRows, keepMs, allowOtherClusters } = config.backup;
  if (url === '') return undefined;
  const { engine, reader, clock, timers, random } = deps;
  const coldTier = new RemoteColdTier(portChannel(deps.coldTier), soon, callTime);
  const shards = new ShardsClient({ engine, clock, timers, random, reader, coldTier });
  let opened: Promise<ObjectStore> | undefined;
  const { backupStoreFile } = dataDirPaths(config.data.dir);
  const openStore = async (): Promise<ObjectStore> =>
    (opened ??= openOwnStore(backupStoreSettings(config), backupStoreFile).catch((error: unknown) => {
      opened = undefined;
      throw error;
    }));
  // Open a directory now. Otherwise a node that first needs it while it is unmounted would recreate it.
  if (url.startsWith('file:')) void openStore().catch(() => undefined);
  return {
    url,
    objectStoreUrl: config.objectStore.url,
    policy: { intervalMs, verifyIntervalMs, verifyRows, keepMs, allowOtherClusters },
    record: newBackupRecord({ shards, clock, random, sha256 }),
    observer: meteredBackups(deps),
    openStore,
    storeCheck: new BackupStoreCheck({ openStore, clock, random }),
    [Symbol.asyncDispose]: async () => (await opened?.catch(() => undefined))?.close(),
  };
}

function meteredBackups({ metrics, logger }: BackupDependencies): BackupObserver {
  return {
    seen: ({ last, verification }, problem) => {
      metrics.set('shortlink_node_backup_last_seconds', (last?.startedAtMs ?? 0) / 1000);
      metrics.set('shortlink_node_backup_bytes', last?.bytes ?? 0);
      metrics.set('shortlink_node_backup_verified_seconds', (verification?.atMs ?? 0) / 1000);
      metrics.set('shortlink_node_backup_damaged_objects', verification?.damagedCount ?? 0);
      for (const reason of ['BackupDamaged', 'BackupOverdue', 'BackupUnlocked', 'VerificationOverdue'] as const)
        metrics.set('shortlink_node_backup_problem', problem?.reason === reason ? 1 : 0, { reason });
    },
    damaged: (backup, { name, problem }) => logger.error({ backup, object: name, problem }, 'a backup is damaged'),
    ended: ({ kind, backup, state, message }) => {
      metrics.add('shortlink_node_backup_jobs_total', 1, {
        operation: kind,
        result: state === 'done' ? 'done' : 'failed',
      });
      if (state === 'done') logger.info({ kind, backup }, 'backup job finished');
      else logger.warn({ kind, backup, reason: message }, 'backup job failed');
    },
  };
}

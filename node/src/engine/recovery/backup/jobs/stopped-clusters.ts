// SPDX-License-Identifier: Apache-2.0
// Tells the clusters that a restore has stopped from those that may still be running elsewhere.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { headsOf } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { checkpointPrefix } from '../../../../core/backup/backup-names.ts';
import { listSequence } from '../../../cold/object-store/documents.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import { lastSuccessor } from '../../../cold/object-store/supersession.ts';
import { readBackupManifest } from '../catalog.ts';

interface RunningCluster {
  readonly clusterId: ClusterId;
  /** The object store. */
  readonly context: BackupStore;
  /** The backup store. */
  readonly target: BackupStore;
}

/**
 * Returns the backups of the clusters that this one has superseded in its object store, and has thereby stopped.
 * @throws ObjectStoreError
 */
export async function stoppedAmong(
  own: RunningCluster,
  backups: readonly BackupEntry[],
): Promise<readonly BackupEntry[]> {
  const stopped: BackupEntry[] = [];
  for (const [clusterId, ofCluster] of Map.groupBy(backups, (one) => one.clusterId)) {
    const isSuperseded = (await lastSuccessor(own.context, clusterId)) === own.clusterId;
    if (isSuperseded && (await wereMadeHere(own, ofCluster))) stopped.push(...ofCluster);
  }
  return stopped;
}

/**
 * Returns whether the object store has the checkpoints of a cluster's newest backups, or later ones. Otherwise, that
 * cluster uses another object store, where it sees no marker and may still be running.
 */
async function wereMadeHere({ context, target }: RunningCluster, backups: readonly BackupEntry[]): Promise<boolean> {
  for (const { name, clusterId } of headsOf(backups)) {
    const manifest = await readBackupManifest(target, name);
    if (manifest instanceof Error) return false;
    for (const { checkpoint } of manifest.shards) {
      const [newest] = await listSequence(context, checkpointPrefix(clusterId, checkpoint.shard));
      if (newest === undefined || newest.sequence < checkpoint.index) return false;
    }
  }
  return true;
}

// SPDX-License-Identifier: Apache-2.0
// Tells the clusters that a restore has stopped from those that may still be running elsewhere.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { headsOf } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { checkpointPrefix } from '../../../../core/backup/backup-names.ts';
import type { BackupManifest } from '../../../../core/backup/manifests.ts';
import { listSequence } from '../../../cold/object-store/documents.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import { lastSuccessor } from '../../../cold/object-store/supersession.ts';
import { readBackupManifest } from '../catalog.ts';

/** The backups of another cluster. */
export interface OtherCluster {
  readonly clusterId: ClusterId;
  readonly backups: readonly BackupEntry[];
  /** The manifests of its newest backups. */
  readonly heads: readonly (BackupManifest | Error)[];
}

/** Groups backups by cluster, and reads the newest ones from the backup store. @throws ObjectStoreError */
export async function readClusters(
  target: BackupStore,
  entries: readonly BackupEntry[],
): Promise<readonly OtherCluster[]> {
  const clusters: OtherCluster[] = [];
  for (const [clusterId, backups] of Map.groupBy(entries, (one) => one.clusterId)) {
    const heads = await Promise.all(headsOf(backups).map(async ({ name }) => readBackupManifest(target, name)));
    clusters.push({ clusterId, backups, heads });
  }
  return clusters;
}

/**
 * Returns the backups of the clusters that `own` has superseded in its object store, and has thereby stopped.
 * @throws ObjectStoreError
 */
export async function stoppedAmong(
  objectStore: BackupStore,
  own: ClusterId,
  clusters: readonly OtherCluster[],
): Promise<readonly BackupEntry[]> {
  const stopped: BackupEntry[] = [];
  for (const cluster of clusters) {
    const isSuperseded = (await lastSuccessor(objectStore, cluster.clusterId)) === own;
    if (isSuperseded && (await wereMadeHere(objectStore, cluster))) stopped.push(...cluster.backups);
  }
  return stopped;
}

/**
 * Returns whether the object store has the checkpoints of a cluster's newest backups, or later ones. Otherwise, that
 * cluster uses another object store, where it sees no marker and may still be running.
 */
async function wereMadeHere(objectStore: BackupStore, { clusterId, heads }: OtherCluster): Promise<boolean> {
  for (const manifest of heads) {
    if (manifest instanceof Error) return false;
    for (const { checkpoint } of manifest.shards) {
      const [newest] = await listSequence(objectStore, checkpointPrefix(clusterId, checkpoint.shard));
      if (newest === undefined || newest.sequence < checkpoint.index) return false;
    }
  }
  return true;
}

// SPDX-License-Identifier: Apache-2.0
// Tells from the order and the lineage of backups how another cluster relates to the restored one. Dates play no part,
// because a wrong clock may have written them.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { entryOf, isInHistory } from '../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../core/backup/backup-heads.ts';
import { comparePositions } from '../../../core/backup/backup-order.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { backupsIn } from '../backup/catalog.ts';
import { rejectionOrThrow } from '../backup/damage.ts';
import { isOfSameData } from './other-backups.ts';
import type { StoredCluster } from './read-backup.ts';

export interface RelatedBackups {
  /** A map of each cluster that has backups of the restored data. */
  readonly maps: readonly ClusterMap[];
  /** Returns whether another cluster's backup belongs to a history that keep-history has discarded. */
  isDiscarded(backup: BackupManifest): boolean;
  /** Returns whether another cluster was already making backups before the restored one made its last. */
  ranBeside(clusterId: ClusterId): boolean;
}

/** @throws ObjectStoreError */
export async function readRelatedBackups(
  store: BackupStore | undefined,
  restored: StoredCluster,
): Promise<RelatedBackups> {
  const own = restored.map.clusterId;
  const maps = new Map<ClusterId, ClusterMap>();
  const entries: BackupEntry[] = [];
  for await (const { manifest } of store === undefined ? [] : backupsIn(store, rejectionOrThrow)) {
    if (manifest instanceof Error || !isOfSameData(manifest, restored)) continue;
    maps.set(manifest.clusterId, manifest.map);
    entries.push(entryOf(manifest));
  }
  const sorted = entries.toSorted(comparePositions);
  const lastOwn = sorted.findLastIndex(({ clusterId }) => clusterId === own);
  return {
    maps: [...maps.values()],
    isDiscarded: (backup) => {
      const entry = entryOf(backup);
      const others = entries.filter(({ clusterId }) => clusterId !== entry.clusterId);
      return entry.clusterId !== own && others.some((other) => isInHistory(other, entry));
    },
    ranBeside: (clusterId) => clusterId !== own && sorted.some((one, i) => one.clusterId === clusterId && i < lastOwn),
  };
}

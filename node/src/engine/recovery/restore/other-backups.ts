// SPDX-License-Identifier: Apache-2.0
// Compares the state in an object store with the backups of the same data. States are compared by their revisions,
// because a wrong clock may have written their dates.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { headsOf, rebuiltOf } from '../../../core/backup/backup-heads.ts';
import { backupsPrefix, checkpointName, shardManifestName } from '../../../core/backup/backup-names.ts';
import type { BackupManifest, ShardManifest } from '../../../core/backup/manifests.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readBackupManifest, readCatalog } from '../backup/catalog.ts';
import { readDocumentOrError, rejectionOrThrow } from '../backup/damage.ts';
import type { StoredCluster, StoredShard } from './read-backup.ts';

/** A store that hangs must not delay a restore that may not need it. */
const probeTimeoutMs = 5000;

/** Returns the candidates for `latest`, or the store's failure. */
export async function readHeads(
  store: BackupStore,
  cluster: ClusterId | undefined,
): Promise<readonly BackupManifest[] | ObjectStoreError> {
  try {
    await store.objects.list({ prefix: backupsPrefix, limit: 1 }, { timeoutMs: probeTimeoutMs });
    const { backups } = await readCatalog(store);
    const manifests: BackupManifest[] = [];
    for (const { name } of headsOf(backups.filter(({ clusterId }) => (cluster ?? clusterId) === clusterId))) {
      const manifest = await readBackupManifest(store, name);
      if (!(manifest instanceof Error)) manifests.push(manifest);
    }
    return manifests;
  } catch (error) {
    if (error instanceof ObjectStoreError) return error;
    throw error;
  }
}

/** Returns the shard manifests in backups, by their names in the object store. @throws ObjectStoreError */
export async function backedUpManifests(
  objectStore: BackupStore,
  backups: readonly BackupManifest[],
): Promise<ReadonlyMap<string, ShardManifest>> {
  const manifests = new Map<string, ShardManifest>();
  for (const { manifest, checkpoint } of backups.flatMap(({ shards }) => shards)) {
    const { clusterId, shard, index } = checkpoint;
    const name = checkpointName(clusterId, shard, index);
    const stored = await readDocumentOrError(objectStore, { kind: 'checkpoint', clusterId, name }).catch(
      rejectionOrThrow,
    );
    // A clone has other manifests under the same names, so the backup must have been copied from this store.
    if (stored instanceof Error || stored.takenAtMs !== checkpoint.takenAtMs) continue;
    manifests.set(shardManifestName(clusterId, shard, manifest.chunkSetVersion), manifest);
  }
  return manifests;
}

/** A cluster that was restored with `--copy` does not continue its source. */
export function isOfSameData({ map }: BackupManifest, stored: StoredCluster): boolean {
  const { origin, isCopy = false } = rebuiltOf(map);
  return map.clusterId === stored.map.clusterId || (!isCopy && origin === rebuiltOf(stored.map).origin);
}

/** Returns whether a backup or another state has writes that the stored state lacks. */
export function hasLaterWrites(
  other: { readonly shards: readonly Pick<StoredShard, 'checkpoint'>[] },
  { shards }: Pick<StoredCluster, 'shards'>,
): boolean {
  return other.shards.some(({ checkpoint }) => {
    if (checkpoint === undefined) return false;
    const stored = shards.find(({ info }) => info.id === checkpoint.shard);
    // Splits and merges give their shards higher IDs.
    if (stored === undefined) return shards.every(({ info }) => info.id < checkpoint.shard);
    return checkpoint.revision > (stored.checkpoint?.revision ?? -1);
  });
}

/** Returns whether the backup has every write that can still be read from the stored state. */
export function hasAllWrites(backup: BackupManifest, { map, shards }: StoredCluster): boolean {
  return shards.every(({ info, manifest, checkpoint }) => {
    if (manifest === undefined) return true;
    const backedUp = backup.shards.find((shard) => shard.checkpoint.shard === info.id);
    if (backedUp === undefined || backup.clusterId !== map.clusterId) return false;
    const revisions = [checkpoint?.revision ?? 0, ...manifest.chunks.map(({ object }) => object.maxRevision)];
    return revisions.every((revision) => revision <= backedUp.checkpoint.revision);
  });
}

export function stateText({ clusterId, startedAtMs }: BackupManifest): string {
  return `cluster ${clusterId} as of ${new Date(startedAtMs).toISOString()}`;
}

// SPDX-License-Identifier: Apache-2.0
// Reads the manifests of the backups in a backup store.
import { summaryOf } from '../../../core/backup/backup-contents.ts';
import { backupManifestName, backupOfName, backupsPrefix } from '../../../core/backup/backup-names.ts';
import type { BackupSummary, DamagedObject } from '../../../core/backup/backup-state.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { BackupList } from '../../../ports/backups.ts';
import { listObjects } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../cold/object-store/object-source.ts';
import { readDocumentOrError } from './damage.ts';

interface ListedBackup {
  readonly name: string;
  /** The time at which the backup was completed, according to the store's clock. */
  readonly modifiedMs: number;
  readonly manifest: BackupManifest | Error;
}

/** Returns the manifest, or an error if it is damaged or missing. @throws ObjectStoreError */
export async function readBackupManifest(store: BackupStore, backup: string): Promise<BackupManifest | Error> {
  const name = backupManifestName(backup);
  const manifest = await readDocumentOrError(store, { kind: 'backup', clusterId: undefined, name });
  // The name of the manifest object overrides the name stored inside the manifest, in case the object was copied or
  // renamed.
  return manifest instanceof Error ? manifest : { ...manifest, name: backup };
}

/** Yields the manifests one at a time, to bound memory. @throws ObjectStoreError */
export async function* backupsIn(store: BackupStore): AsyncGenerator<ListedBackup> {
  for await (const { name: objectName, modifiedMs } of listObjects(store, backupsPrefix)) {
    const name = backupOfName(objectName);
    if (name === undefined) continue;
    const manifest = await readBackupManifest(store, name);
    if (!(manifest instanceof ObjectMissingError)) yield { name, modifiedMs, manifest };
  }
}

/** @throws ObjectStoreError */
export async function listBackups(store: BackupStore): Promise<BackupList> {
  const backups: BackupSummary[] = [];
  const unreadable: DamagedObject[] = [];
  for await (const { name, manifest } of backupsIn(store)) {
    if (manifest instanceof Error) unreadable.push({ name, problem: manifest.message });
    else backups.push(summaryOf(manifest));
  }
  return { backups: backups.toSorted((a, b) => b.startedAtMs - a.startedAtMs), unreadable };
}

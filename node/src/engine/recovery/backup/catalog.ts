// SPDX-License-Identifier: Apache-2.0
// Reads the manifests of the backups in a backup store.
import { summaryOf } from '../../../core/backup/backup-contents.ts';
import { entryOf } from '../../../core/backup/backup-heads.ts';
import { backupManifestName, backupOfName, backupsPrefix } from '../../../core/backup/backup-names.ts';
import { comparePositions, positionOf } from '../../../core/backup/backup-order.ts';
import type { BackupPosition } from '../../../core/backup/backup-order.ts';
import type { BackupSummary, DamagedObject } from '../../../core/backup/backup-state.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { Catalog } from '../../../core/backup/restore/inventory.ts';
import type { BackupList } from '../../../ports/backups.ts';
import { listObjects } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../cold/object-store/object-source.ts';
import { readDocumentOrError, rejectionOrThrow } from './damage.ts';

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

/**
 * Yields the manifests one at a time, to bound memory. `onError` can convert the store's failure to read a manifest.
 * @throws ObjectStoreError
 */
export async function* backupsIn(
  store: BackupStore,
  onError?: (error: unknown) => Error,
): AsyncGenerator<ListedBackup> {
  for await (const { name: objectName, modifiedMs } of listObjects(store, backupsPrefix)) {
    const name = backupOfName(objectName);
    if (name === undefined) continue;
    const manifest = await readBackupManifest(store, name).catch(onError);
    if (!(manifest instanceof ObjectMissingError)) yield { name, modifiedMs, manifest };
  }
}

/** @throws ObjectStoreError */
export async function listBackups(store: BackupStore): Promise<BackupList> {
  const backups: { readonly summary: BackupSummary; readonly position: BackupPosition }[] = [];
  const unreadable: DamagedObject[] = [];
  for await (const { name, manifest } of backupsIn(store)) {
    if (manifest instanceof Error) unreadable.push({ name, problem: manifest.message });
    else backups.push({ summary: summaryOf(manifest), position: positionOf(manifest) });
  }
  backups.sort((a, b) => comparePositions(b.position, a.position));
  return { backups: backups.map(({ summary }) => summary), unreadable };
}

/** Reads what relates the backups to each other. Manifests are immutable, so those in `known` are not read again. */
export async function readCatalog(store: BackupStore, known?: Catalog): Promise<Catalog> {
  const cached = new Map(known?.backups.map((entry) => [entry.name, entry]));
  const backups = [];
  const damaged = [];
  for await (const { name: objectName, modifiedMs } of listObjects(store, backupsPrefix)) {
    const name = backupOfName(objectName);
    if (name === undefined) continue;
    const entry = cached.get(name);
    if (entry?.modifiedMs === modifiedMs) {
      backups.push(entry);
      continue;
    }
    const manifest = await readBackupManifest(store, name).catch(rejectionOrThrow);
    if (!(manifest instanceof Error)) backups.push({ ...entryOf(manifest), keepMs: manifest.keepMs, modifiedMs });
    else if (!(manifest instanceof ObjectMissingError)) damaged.push({ name, modifiedMs, problem: manifest.message });
  }
  return { backups, damaged };
}

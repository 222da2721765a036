// SPDX-License-Identifier: Apache-2.0
// Inspects a backup with a few requests: it reads the manifest, finds every object in a listing, and reads one byte of
// the oldest object, which a lifecycle rule would archive first. Only a verification finds corrupt bytes.
import { objectsOf } from '../../../../core/backup/backup-contents.ts';
import type { Inspection } from '../../../../core/backup/backup-evidence.ts';
import type { BackupSummary } from '../../../../core/backup/backup-state.ts';
import { clusterPrefix } from '../../../../core/lifecycle/chunk-names.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { ObjectInfo } from '../../../../ports/object-store.ts';
import { listObjects } from '../../../cold/object-store/documents.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../../cold/object-store/object-source.ts';
import { readBackupManifest } from '../catalog.ts';

const timeoutMs = 20_000;

/** `onListed` receives the number of the cluster's objects in the store. */
export async function inspectBackup(
  store: BackupStore,
  backup: BackupSummary,
  onListed?: (count: number) => void,
): Promise<Inspection> {
  const { name, clusterId, startedAtMs } = backup;
  const missing = { result: 'missing', message: `the newest backup, ${name}, is not in the backup store` } as const;
  const damaged = (cause: string): Inspection => ({
    result: 'damaged',
    message: `backup ${name} is damaged: ${cause}`,
  });
  try {
    const manifest = await readBackupManifest(store, name);
    if (manifest instanceof Error) return manifest instanceof ObjectMissingError ? missing : damaged(manifest.message);
    if (manifest.clusterId !== clusterId || manifest.startedAtMs !== startedAtMs) return missing;
    const stored = new Map<string, ObjectInfo>();
    for await (const info of listObjects(store, clusterPrefix(clusterId))) stored.set(info.name, info);
    onListed?.(stored.size);
    let oldest: ObjectInfo | undefined;
    for (const { object } of objectsOf(manifest.shards)) {
      const info = stored.get(object.name);
      if (info === undefined) return damaged(`${object.name} is missing`);
      if (info.size !== object.sizeBytes)
        return damaged(`${object.name} has ${info.size} bytes instead of ${object.sizeBytes}`);
      if (oldest === undefined || info.modifiedMs < oldest.modifiedMs) oldest = info;
    }
    if (oldest === undefined) return { result: 'present' };
    const byte = await store.objects.getRange(oldest.name, { offset: 0, length: 1 }, { timeoutMs });
    return byte === undefined ? damaged(`${oldest.name} is missing`) : { result: 'present' };
  } catch (error) {
    return failedInspection(backup, error);
  }
}

/** Converts an ObjectStoreError, and rethrows any other error. */
export function failedInspection({ name }: BackupSummary, error: unknown): Inspection {
  if (!(error instanceof ObjectStoreError)) throw error;
  return {
    result: error.retryable ? 'unavailable' : 'unreadable',
    message: `cannot read backup ${name}: ${error.message}`,
  };
}

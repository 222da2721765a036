// SPDX-License-Identifier: Apache-2.0
import type { ClusterId } from '@shortlink/common/ids.ts';
import { latestName } from '../../../../core/backup/restore/choose-backup.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import { readBackups } from '../read-inventory.ts';
/** Returns the backup that `latest` stands for, if any. @throws RestoreError */
export async function latestBackupName(
  store: BackupStore,
  cluster: ClusterId | undefined,
): Promise<string | undefined> {
  const name = latestName(await readBackups(store, undefined), cluster);
  if (name instanceof Error) throw name;
  return name;
}

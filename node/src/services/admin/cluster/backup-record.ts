// SPDX-License-Identifier: Apache-2.0
// Stores the state of backups as a record.
import type { BackupState } from '../../../core/backup/backup-state.ts';
import { decodeJson, encodeJson } from '../../../core/cluster/map-codec.ts';
import type { BackupRecord } from '../../../ports/backups.ts';
import { newRecordStore } from '../../records/records.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';

const id = 'backups';

export function newBackupRecord(dependencies: ServiceDependencies): BackupRecord {
  const records = newRecordStore<BackupState>(dependencies, {
    kind: 'backupState',
    encode: encodeJson,
    decode: (bytes) => decodeJson(bytes) as BackupState,
  });
  return {
    read: async (options) => (await records.get(id, options))?.value,
    update: async (change, options) => (await records.update(id, (record) => change(record?.value), options)).value,
  };
}

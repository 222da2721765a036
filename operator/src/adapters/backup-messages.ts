// SPDX-License-Identifier: Apache-2.0
// Converts the nodes' gRPC backup responses into the operator's types.
import { timestampMs } from '@bufbuild/protobuf/wkt';
import type {
  Backup as BackupMessage,
  BackupJob as BackupJobMessage,
  GetBackupStatusResponse,
  ListBackupsResponse,
} from '@shortlink/proto/admin.ts';
import type { Backup, BackupJob, BackupList, BackupReport } from '../ports/recovery-api.ts';

export function backupReport({
  url,
  earliestTime,
  last,
  verification,
  problem,
  jobs,
}: GetBackupStatusResponse): BackupReport {
  return {
    url: url === '' ? undefined : url,
    earliestMs: earliestTime && timestampMs(earliestTime),
    last: last && backupOf(last),
    verifiedAtMs: verification?.time && timestampMs(verification.time),
    problem: problem && { reason: problem.reason, message: problem.message },
    jobs: jobs.map(backupJob),
  };
}

export function backupList({ backups, unreadable }: ListBackupsResponse): BackupList {
  return { backups: backups.map(backupOf), unreadable: unreadable.map(({ name, problem }) => ({ name, problem })) };
}

export function backupJob({ id, kind, backupName, state, bytes, bytesDone, message }: BackupJobMessage): BackupJob {
  return { id: Number(id), kind, backupName, state, bytes: Number(bytes), bytesDone: Number(bytesDone), message };
}

function backupOf({ name, clusterId, startTime, bytes }: BackupMessage): Backup {
  return { name, clusterId, startedAtMs: startTime === undefined ? 0 : timestampMs(startTime), bytes: Number(bytes) };
}

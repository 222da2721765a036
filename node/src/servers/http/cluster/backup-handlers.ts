// SPDX-License-Identifier: Apache-2.0
// Implements the operations on backups.
import type { backupOperations } from '@shortlink/api/resources/backups.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { BackupJob, BackupSummary, Verification } from '../../../core/backup/backup-state.ts';
import type { BackupRequest, Backups } from '../../../ports/backups.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { Handlers } from '../request/handler.ts';

export function backupHandlers(backups: Backups): Handlers<typeof backupOperations> {
  const submit = async (kind: BackupRequest['kind'], backup: string | undefined, { deadlineMs }: CallOptions) =>
    jobJson(await backups.submit({ kind, backup }, { deadlineMs }));
  return {
    getBackupStatus: async (_input, { options: { deadlineMs } }) => {
      const status = await backups.status({ deadlineMs });
      const { windowMs, earliestMs, url, intervalMs, keepMs, last, lockedUntilMs, verification, problem } = status;
      return {
        windowMs,
        earliest: earliestMs === undefined ? undefined : formatTimestamp(earliestMs),
        url,
        intervalMs,
        keepMs,
        last: last && backupJson(last),
        lockedUntil: lockedUntilMs === undefined ? undefined : formatTimestamp(lockedUntilMs),
        verification: verification && verificationJson(verification),
        problem,
        warning: status.warning,
        jobs: status.jobs.map(jobJson),
      };
    },
    listBackups: async (_input, { options: { deadlineMs } }) => {
      const list = await backups.list({ deadlineMs });
      return { backups: list.backups.map(backupJson), unreadable: list.unreadable };
    },
    listAbandonedBackups: async ({ cluster }, { options: { deadlineMs } }) => ({
      backups: (await backups.listAbandoned(cluster, { deadlineMs })).map(backupJson),
    }),
    createBackup: async ({ body }, { options }) => submit('create', body.name, options),
    verifyBackup: async ({ name, checksums }, { options: { deadlineMs } }) =>
      jobJson(await backups.submit({ kind: 'verify', backup: name, checksums }, { deadlineMs })),
    deleteBackup: async ({ name, cluster }, { options: { deadlineMs } }) =>
      jobJson(await backups.submit({ kind: 'delete', backup: name, cluster }, { deadlineMs })),
    keepHistory: async ({ body }, { options: { deadlineMs } }) =>
      backups.keepHistory(
        { skipDamaged: body.skipDamaged ?? false, discardChanges: body.discardChanges ?? false },
        { deadlineMs },
      ),
  };
}

function backupJson({ startedAtMs, ...summary }: BackupSummary) {
  return { ...summary, startedAt: formatTimestamp(startedAtMs) };
}

function verificationJson({ atMs, ...verification }: Verification) {
  return { ...verification, at: formatTimestamp(atMs) };
}

function jobJson({ id, kind, backup, state, requestedAtMs, endedAtMs, bytes, bytesDone, message }: BackupJob) {
  const endedAt = endedAtMs === undefined ? undefined : formatTimestamp(endedAtMs);
  return { id, kind, backup, state, requestedAt: formatTimestamp(requestedAtMs), endedAt, bytes, bytesDone, message };
}

// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls for backups.
import { create } from '@bufbuild/protobuf';
import {
  AdminService as AdminContract,
  CreateBackupResponseSchema,
  DeleteBackupResponseSchema,
  GetBackupStatusResponseSchema,
  KeepHistoryResponseSchema,
  ListBackupsResponseSchema,
  VerifyBackupResponseSchema,
} from '@shortlink/proto/admin.ts';
import type { BackupJob, BackupSummary, Verification } from '../../core/backup/backup-state.ts';
import type { BackupRequest, Backups } from '../../ports/backups.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';
import { textOf, timestampOf } from './values.ts';

export type BackupCalls =
  | 'getBackupStatus'
  | 'listBackups'
  | 'createBackup'
  | 'verifyBackup'
  | 'deleteBackup'
  | 'keepHistory';

export function backupHandlers(
  context: GrpcContext,
  backups: Backups,
): Pick<RawHandlers<typeof AdminContract>, BackupCalls> {
  const { method } = AdminContract;
  const submit = async (kind: BackupRequest['kind'], name: string, deadlineMs: number, checksums = false) => ({
    job: jobMessage(await backups.submit({ kind, backup: textOf(name), checksums }, { deadlineMs })),
  });
  return {
    getBackupStatus: unary(context, method.getBackupStatus, async (_request, deadlineMs) => {
      const status = await backups.status({ deadlineMs });
      const { windowMs, earliestMs, url, last, verification, problem, warning = '', jobs } = status;
      return create(GetBackupStatusResponseSchema, {
        windowMs: BigInt(windowMs),
        ...(earliestMs === undefined ? {} : { earliestTime: timestampOf(earliestMs) }),
        url: url ?? '',
        ...(last === undefined ? {} : { last: backupMessage(last) }),
        ...(verification === undefined ? {} : { verification: verificationMessage(verification) }),
        ...(problem === undefined ? {} : { problem }),
        warning,
        jobs: jobs.map(jobMessage),
      });
    }),
    listBackups: unary(context, method.listBackups, async (_request, deadlineMs) => {
      const list = await backups.list({ deadlineMs });
      return create(ListBackupsResponseSchema, {
        backups: list.backups.map(backupMessage),
        unreadable: [...list.unreadable],
      });
    }),
    createBackup: unary(context, method.createBackup, async ({ name }, deadlineMs) =>
      create(CreateBackupResponseSchema, await submit('create', name, deadlineMs)),
    ),
    verifyBackup: unary(context, method.verifyBackup, async ({ name, checksums }, deadlineMs) =>
      create(VerifyBackupResponseSchema, await submit('verify', name, deadlineMs, checksums)),
    ),
    deleteBackup: unary(context, method.deleteBackup, async ({ name }, deadlineMs) =>
      create(DeleteBackupResponseSchema, await submit('delete', name, deadlineMs)),
    ),
    keepHistory: unary(context, method.keepHistory, async ({ skipDamaged, discardChanges }, deadlineMs) => {
      const kept = await backups.keepHistory({ skipDamaged, discardChanges }, { deadlineMs });
      if (kept.state !== 'kept') return create(KeepHistoryResponseSchema, kept);
      const { successor = '', savedCluster = '', backup = '' } = kept;
      return create(KeepHistoryResponseSchema, { ...kept, successor, savedCluster, backup });
    }),
  };
}

function backupMessage({ name, clusterId, startedAtMs, shards, objects, bytes, copiedBytes }: BackupSummary) {
  const sizes = { objects: BigInt(objects), bytes: BigInt(bytes), copiedBytes: BigInt(copiedBytes) };
  return { name, clusterId, startTime: timestampOf(startedAtMs), shards, ...sizes };
}

function verificationMessage({ backup, atMs, damagedCount, damaged }: Verification) {
  return { backupName: backup, time: timestampOf(atMs), damagedCount: BigInt(damagedCount), damaged: [...damaged] };
}

function jobMessage({ id, kind, backup, state, requestedAtMs, endedAtMs, bytes, bytesDone, message }: BackupJob) {
  return {
    id: BigInt(id),
    kind,
    backupName: backup,
    state,
    requestTime: timestampOf(requestedAtMs),
    ...(endedAtMs === undefined ? {} : { endTime: timestampOf(endedAtMs) }),
    bytes: BigInt(bytes),
    bytesDone: BigInt(bytesDone),
    message: message ?? '',
  };
}

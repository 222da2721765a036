// SPDX-License-Identifier: Apache-2.0
// Operations that create, verify, list and delete backups.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { describedEnum, natural, timestamp } from '../schemas.ts';

const backup = z
  .object({
    name: z.string(),
    clusterId: z.string(),
    startedAt: timestamp.describe('The backup has every write that was acknowledged before this time.'),
    shards: natural,
    objects: natural,
    bytes: natural,
    copiedBytes: natural.describe('The part of bytes that no earlier backup had.'),
  })
  .meta({ id: 'Backup' });

const damagedObject = z.object({ name: z.string(), problem: z.string() }).meta({ id: 'DamagedObject' });

const job = z
  .object({
    id: natural,
    kind: z.enum(['create', 'verify', 'delete', 'prune']),
    backup: z.string().describe('The name of the backup; empty for prune.'),
    state: z.enum(['queued', 'running', 'done', 'failed']),
    requestedAt: timestamp,
    endedAt: timestamp.optional(),
    bytes: natural.describe('The bytes that the job has to read; 0 until that is known.'),
    bytesDone: natural,
    message: z.string().optional().describe('Why the job failed.'),
  })
  .meta({ id: 'BackupJob' });

const status = z
  .object({
    windowMs: natural.describe('Length of the retention window; 0 if it is disabled.'),
    earliest: timestamp.optional().describe('The earliest time that the cluster can be restored to.'),
    url: z.string().optional().describe('The backup store, if one is configured.'),
    intervalMs: natural.describe('Interval between scheduled backups; 0 without a schedule.'),
    keepMs: natural.describe('How long backups are kept.'),
    last: backup.optional().describe('The newest backup, unless it is missing from the backup store.'),
    lockedUntil: timestamp.optional().describe('Object Lock protects all objects of the last backup until this time.'),
    verification: z
      .object({
        backup: z.string(),
        at: timestamp,
        damagedCount: natural,
        damaged: z.array(damagedObject).describe('The first 20 damaged objects.'),
      })
      .optional(),
    problem: z
      .object({
        reason: describedEnum({
          BackupDamaged: 'an object of a backup is missing or corrupt',
          BackupOverdue:
            'a scheduled backup is late, none has ever succeeded, or the newest is not in the store, has a future date, or competes with the backups of another copy of the cluster',
          BackupUnlocked: 'the Object Lock of an object that the last backup shares could not be extended',
          VerificationOverdue:
            'the newest backup cannot be read or failed its verification, or a scheduled verification is late',
        }),
        message: z.string(),
      })
      .optional()
      .describe('Absent while backups are current.'),
    warning: z
      .string()
      .optional()
      .describe(
        'Present if a restore must name its cluster, because others share the backup store or the object store, or if the last job that creates or prunes backups failed.',
      ),
    jobs: z.array(job).describe('Pending and recent jobs, oldest first.'),
  })
  .meta({ id: 'BackupStatus' });

const list = z
  .object({
    backups: z.array(backup).describe('The backups of all clusters that use the backup store, newest first.'),
    unreadable: z.array(damagedObject).describe('Backups whose manifests cannot be read.'),
  })
  .meta({ id: 'BackupList' });

const abandoned = z
  .object({ backups: z.array(backup).describe('Oldest first, which is the order in which to delete them.') })
  .meta({ id: 'AbandonedBackups' });

const keptHistory = z
  .object({
    state: describedEnum({
      kept: 'uploads have resumed',
      unchanged: 'the object store already follows this cluster',
      running: 'the work continues on this node; repeat the request to wait for it',
    }),
    successor: z.string().optional().describe('The ID of the cluster that had superseded this one.'),
    savedCluster: z
      .string()
      .optional()
      .describe('The cluster ID under which the other history can be restored during the retention window.'),
    deletedObjects: natural.optional().describe('The objects of the other history that were deleted.'),
    uploadedChunks: natural.optional().describe('The missing chunks that were uploaded from the nodes’ copies.'),
    lostChunks: natural.optional().describe('The missing chunks of which no node has a copy.'),
    backup: z.string().optional().describe('The name of the backup that was queued.'),
  })
  .meta({ id: 'KeptHistory' });

const query = {
  method: 'GET',
  tag: 'admin',
  isEssential: true,
  errors: ['preconditionFailed'],
  access: 'admin',
} as const;
const queue = {
  method: 'POST',
  tag: 'admin',
  isEssential: true,
  response: { status: 202, description: 'The job is queued. Poll the backup status on any node.', schema: job },
  errors: ['notFound', 'preconditionFailed'],
  access: 'admin',
  isIdempotent: true,
} as const;
const parameters = { name: z.string().describe('The name of the backup, or `latest`.') };

export const backupOperations = {
  getBackupStatus: operation({
    ...query,
    path: '/api/v1/admin/backups:status',
    summary: 'Get the retention window and the state of backups',
    response: { status: 200, description: 'The status.', schema: status },
  }),
  listBackups: operation({
    ...query,
    path: '/api/v1/admin/backups',
    summary: 'List backups',
    response: { status: 200, description: 'The backups in the backup store.', schema: list },
  }),
  listAbandonedBackups: operation({
    ...query,
    path: '/api/v1/admin/backups:abandoned',
    summary: 'List the backups of another cluster, for their deletion',
    description:
      'Returns them oldest first, even if that cluster is in use. Fails unless this cluster’s newest backup is intact.',
    parameters: {
      cluster: z.string().describe('The ID of the other cluster.'),
    },
    response: { status: 200, description: 'The backups.', schema: abandoned },
    errors: ['notFound', 'preconditionFailed'],
  }),
  createBackup: operation({
    ...queue,
    path: '/api/v1/admin/backups',
    summary: 'Create a backup',
    description:
      'Copies the objects that the backup store lacks. The backup has every write acknowledged before this call.',
    body: z
      .strictObject({ name: z.string().optional().describe('By default, the backup is named after the time.') })
      .meta({ id: 'NewBackup' }),
    errors: ['conflict', 'preconditionFailed'],
  }),
  verifyBackup: operation({
    ...queue,
    path: '/api/v1/admin/backups/{name}:verify',
    summary: 'Verify a backup',
    description: 'Reads every row as a restore would.',
    parameters: {
      ...parameters,
      checksums: z
        .boolean()
        .optional()
        .describe('Compare the checksums of chunks instead of decoding their rows, as scheduled verifications do.'),
    },
  }),
  deleteBackup: operation({
    ...queue,
    method: 'DELETE',
    path: '/api/v1/admin/backups/{name}',
    summary: 'Delete a backup',
    description: 'Also deletes the objects that no other backup needs. The cluster’s newest backup cannot be deleted.',
    parameters: {
      ...parameters,
      cluster: z.string().optional().describe('To delete the newest backup of another cluster, name that cluster.'),
    },
  }),
  keepHistory: operation({
    ...queue,
    path: '/api/v1/admin/history:keep',
    summary: 'Keep the running history and resume uploads',
    description:
      'After volumes were rolled back, saves the other history’s last state as another cluster for the retention window. ' +
      'If a restore superseded this cluster, supersedes the restored cluster instead. ' +
      'Fails with a list if that would undo withdrawn access or free the codes of links.',
    body: z
      .strictObject({
        skipDamaged: z.boolean().optional().describe('Continue even if chunks of this cluster no longer exist.'),
        discardChanges: z
          .boolean()
          .optional()
          .describe('Continue even if only the other history has withdrawn some access or issued some codes.'),
      })
      .meta({ id: 'KeepHistoryRequest' }),
    response: { status: 200, description: 'The outcome.', schema: keptHistory },
    errors: ['conflict', 'preconditionFailed'],
  }),
};

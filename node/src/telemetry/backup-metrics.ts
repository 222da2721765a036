// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Backup metrics. Only nodes with `backup.url` report them. */
export const backupMetrics = {
  shortlink_node_backup_last_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Start time of the cluster’s newest backup, in Unix seconds; 0 if there is none.',
  },
  shortlink_node_backup_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of the cluster’s newest backup, including objects that it shares with earlier ones.',
  },
  shortlink_node_backup_verified_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Completion time of the last verification of a backup, in Unix seconds; 0 if there was none.',
  },
  shortlink_node_backup_damaged_objects: {
    type: 'gauge',
    merge: 'max',
    help: 'Missing or corrupt objects that the last verification of a backup found.',
  },
  shortlink_node_backup_problem: {
    type: 'gauge',
    merge: 'max',
    labels: { reason: ['BackupDamaged', 'BackupOverdue', 'BackupUnlocked', 'VerificationOverdue'] },
    help: '1 for the reason label that names the most serious current backup problem; 0 for all others.',
  },
  shortlink_node_backup_jobs_total: {
    type: 'counter',
    labels: { operation: ['create', 'verify', 'delete', 'prune'], result: ['done', 'failed'] },
    help: 'Backup jobs that have ended on this node.',
  },
} as const satisfies MetricTable;

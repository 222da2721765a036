// SPDX-License-Identifier: Apache-2.0
// Derives `status.backup` and the condition BackupsCurrent from what the nodes report.
import type { BackupStatus, ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { BackupReport } from '../../ports/recovery-api.ts';
import { timeText } from '../kube/time-text.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

const minuteMs = 60_000;

/** While no node reports, the last known values are kept: they are needed most when the cluster is down. */
export function backupStatus({ status }: ShortLinkCluster, report: BackupReport | undefined): BackupStatus | undefined {
  if (report === undefined) return status?.backup;
  const { earliestMs, last, verifiedAtMs } = report;
  const backup: BackupStatus = {
    // The start of the window moves continuously, and every change of the status causes another reconciliation.
    ...(earliestMs === undefined ? {} : { earliest: timeText(Math.ceil(earliestMs / minuteMs) * minuteMs) }),
    ...(last === undefined ? {} : { last: timeText(last.startedAtMs), lastName: last.name }),
    ...(verifiedAtMs === undefined ? {} : { verifiedAt: timeText(verifiedAtMs) }),
  };
  return Object.keys(backup).length === 0 ? undefined : backup;
}

/** Returns no verdict for a cluster without a backup bucket. */
export function backupVerdicts({ spec }: ShortLinkCluster, report: BackupReport | undefined): Verdict[] {
  if (spec.backup?.url === undefined) return [];
  if (report === undefined) return [verdict('BackupsCurrent', 'NoAnswer', 'No node reports the state of backups.')];
  const { problem, last } = report;
  if (problem !== undefined) {
    const { reason, message } = problem;
    const isKnown = reason === 'BackupDamaged' || reason === 'VerificationOverdue';
    return [verdict('BackupsCurrent', isKnown ? reason : 'BackupOverdue', message)];
  }
  if (last === undefined) return [verdict('BackupsCurrent', 'NoBackupYet', 'The first backup is not complete yet.')];
  return [
    verdict('BackupsCurrent', 'Current', `The last backup, ${last.name}, is from ${timeText(last.startedAtMs)}.`),
  ];
}

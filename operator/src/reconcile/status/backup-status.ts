// SPDX-License-Identifier: Apache-2.0
// Derives `status.backup`, the BackupsCurrent condition and Kubernetes events from the nodes' reports.
import { minuteMs } from '@shortlink/common/durations.ts';
import { durationMs } from '../../crd/duration.ts';
import { isDefault } from '../../crd/node-option-values.ts';
import type { BackupStatus, ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { Observed } from '../../plan/observed.ts';
import type { BackupJob, BackupReport } from '../../ports/recovery-api.ts';
import { timeText } from '../kube/time-text.ts';
import { backupSchedule } from '../schedules/backup-schedule.ts';
import type { ClusterEvent } from './event-table.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

const noUrlText = 'No backups are made, because spec.backup.url is not set. Set it, or set it to "" if you want none.';

/** The Kubernetes event for each result of a backup job, with its meaning for the reference page. */
export const backupEventTable = {
  create: { type: 'Normal', reason: 'BackupCompleted', meaning: 'A backup is complete.' },
  verify: { type: 'Normal', reason: 'BackupVerified', meaning: 'Every object of a backup was read, and is intact.' },
  delete: { type: 'Normal', reason: 'BackupDeleted', meaning: 'A backup was deleted on request.' },
  failed: {
    type: 'Warning',
    reason: 'BackupJobFailed',
    meaning: 'A backup could not be created, verified, deleted or expired. The note gives the cause.',
  },
} as const;

const outcomes = { create: 'is complete', verify: 'is intact', delete: 'was deleted' } as const;

/**
 * Builds `status.backup`. It keeps the last known values while no node responds, because users need them most when the
 * cluster is down.
 */
export function backupStatus(
  { spec, status }: ShortLinkCluster,
  report: BackupReport | undefined,
): BackupStatus | undefined {
  if (report === undefined) return status?.backup;
  const { earliestMs, last, verifiedAtMs } = report;
  const lastJobID = endedJobs(report).at(-1)?.id;
  const overtakenJobIDs = report.jobs.filter((job) => !hasEnded(job) && job.id < (lastJobID ?? 0)).map(({ id }) => id);
  const { last: lastBefore, lastName = '' } = status?.backup ?? {};
  const backup: BackupStatus = {
    // Nodes without a backup store report no backup, but the last one shows that backups have ended.
    ...(spec.backup?.url === undefined && lastBefore !== undefined && { last: lastBefore, lastName }),
    // Rounded up to a whole minute, because the start of the retention window moves continuously and every status
    // change triggers another reconciliation.
    ...(earliestMs === undefined ? {} : { earliest: timeText(Math.ceil(earliestMs / minuteMs) * minuteMs) }),
    ...(last === undefined ? {} : { last: timeText(last.startedAtMs), lastName: last.name }),
    ...(verifiedAtMs === undefined ? {} : { verifiedAt: timeText(verifiedAtMs) }),
    ...(lastJobID === undefined ? {} : { lastJobID }),
    ...(overtakenJobIDs.length === 0 ? {} : { overtakenJobIDs }),
  };
  return Object.keys(backup).length === 0 ? undefined : backup;
}

export function withSchedule(backup: BackupStatus | undefined, nextMs: number | undefined): BackupStatus | undefined {
  const { nextScheduleTime: _, ...rest } = backup ?? {};
  if (nextMs !== undefined) return { ...rest, nextScheduleTime: timeText(nextMs) };
  return Object.keys(rest).length === 0 ? undefined : rest;
}

/** Returns no verdict for a cluster that needs no backups. */
export function backupVerdicts(
  cluster: ShortLinkCluster,
  report: BackupReport | undefined,
  { clusterState }: Observed,
): Verdict[] {
  const { url, interval = '' } = cluster.spec.backup ?? {};
  if (url === '') return [];
  if (url === undefined) {
    const hasMadeBackups = clusterState?.problems?.some(({ reason }) => reason === 'BackupsStopped') === true;
    return hasMadeBackups || expectsBackups(cluster) ? [verdict('BackupsCurrent', 'NoBackupUrl', noUrlText)] : [];
  }
  const schedule = backupSchedule(cluster);
  if (schedule !== undefined && 'problem' in schedule)
    return [verdict('BackupsCurrent', 'WrongSchedule', schedule.problem)];
  if (report === undefined) return [verdict('BackupsCurrent', 'NoAnswer', 'No node reports the state of backups.')];
  // Until a changed URL has been rolled out, the report describes the former bucket.
  if (report.url !== undefined && report.url !== url)
    return [verdict('BackupsCurrent', 'NoBackupYet', `A node still uses ${report.url} instead of ${url}.`)];
  const { problem, last } = report;
  if (problem !== undefined) {
    const { reason, message } = problem;
    const isKnown = reason === 'BackupDamaged' || reason === 'BackupUnlocked' || reason === 'VerificationOverdue';
    if (isKnown) return [verdict('BackupsCurrent', reason, message)];
    return [verdict('BackupsCurrent', 'BackupOverdue', `Backups to ${url} are overdue: ${message}`)];
  }
  if (last === undefined)
    return [verdict('BackupsCurrent', 'NoBackupYet', firstBackupText(url, report, durationMs(interval) !== 0))];
  return [
    verdict('BackupsCurrent', 'Current', `The last backup, ${last.name}, is from ${timeText(last.startedAtMs)}.`),
  ];
}

/** Whether the spec configures backups, or the operator has seen one. */
function expectsBackups({ spec, status }: ShortLinkCluster): boolean {
  // The retention window applies to the object store, and the API server adds the defaults of the other fields.
  const isConfigured = Object.entries(spec.backup ?? {}).some(
    ([field, value]) => field !== 'window' && !isDefault(`spec.backup.${field}`, value),
  );
  return isConfigured || status?.backup?.last !== undefined;
}

function firstBackupText(url: string, { jobs }: BackupReport, isScheduled: boolean): string {
  const job = jobs.find((one) => one.kind === 'create' && !hasEnded(one));
  if (job !== undefined) return `The first backup to ${url}, ${job.backupName}, is ${job.state}.`;
  return isScheduled
    ? `No backup to ${url} has started yet.`
    : `No backup to ${url} has been queued, and spec.backup.interval schedules none.`;
}

/** Returns the events for the jobs that the status does not yet record as published. */
export function newBackupEvents(cluster: ShortLinkCluster, report: BackupReport | undefined): readonly ClusterEvent[] {
  const { lastJobID = 0, overtakenJobIDs = [] } = cluster.status?.backup ?? {};
  const url = cluster.spec.backup?.url ?? 'the backup bucket';
  return endedJobs(report)
    .filter(({ id }) => id > lastJobID || overtakenJobIDs.includes(id))
    .flatMap(({ kind, backupName, state, message }): ClusterEvent[] => {
      const about = { regarding: cluster, action: 'Backup' };
      if (state === 'failed') {
        const { type, reason } = backupEventTable.failed;
        const what = backupName === '' ? 'the backups' : `backup ${backupName}`;
        return [{ ...about, type, reason, note: `Could not ${kind} ${what} in ${url}: ${message}` }];
      }
      if (kind !== 'create' && kind !== 'verify' && kind !== 'delete') return [];
      const { type, reason } = backupEventTable[kind];
      return [{ ...about, type, reason, note: `Backup ${backupName} in ${url} ${outcomes[kind]}.` }];
    });
}

function endedJobs(report: BackupReport | undefined): readonly BackupJob[] {
  return report?.jobs.filter(hasEnded) ?? [];
}

function hasEnded({ state }: BackupJob): boolean {
  return state === 'done' || state === 'failed';
}

// SPDX-License-Identifier: Apache-2.0
// Starts backups at the times in `spec.backup.schedule`. The nodes' own interval counts from the last backup, so it adds
// one only if the schedule leaves a longer gap.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { Plan } from '../../plan/step.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { BackupReport } from '../../ports/recovery-api.ts';
import { nextDueMs, parseSchedule } from './schedule.ts';
import type { ParsedSchedule } from './schedule.ts';

interface Seen {
  readonly plan: Plan;
  /** Both are undefined while no node responds. */
  readonly address: string | undefined;
  readonly report: BackupReport | undefined;
}

/** Backups belong to the whole cluster, so only the first region has a schedule. */
export function backupSchedule({ spec: { backup, region } }: ShortLinkCluster): ParsedSchedule {
  if (backup?.url === undefined || backup.url === '' || region?.join !== undefined) return undefined;
  return parseSchedule('spec.backup.schedule', backup.schedule, backup.timeZone ?? 'Etc/UTC');
}

/** @param isStarted whether a backup has just started, which satisfies all past scheduled times */
export function nextBackupMs(cluster: ShortLinkCluster, nowMs: number, isStarted: boolean): number | undefined {
  return nextDueMs(backupSchedule(cluster), cluster.status?.backup?.nextScheduleTime, nowMs, isStarted);
}

/** Queues the backup that the plan has, if any. Returns whether it has started. */
export async function startBackup(
  clusterApi: ClusterApi,
  { plan, address, report }: Seen,
  signal: AbortSignal,
): Promise<boolean> {
  const routine = plan.routines.find((one) => one.kind === 'startBackup');
  if (routine === undefined || address === undefined || report === undefined) return false;
  try {
    // This check also covers an operator that exited before it could write the status.
    if (!hasStartedSince(report, routine.dueMs)) await clusterApi.queueBackupJob(address, 'create', '', signal);
    return true;
  } catch (error) {
    // A KubeError is also possible, because the admin token is read from its Secret.
    if (error instanceof ClusterError || error instanceof KubeError) return false;
    throw error;
  }
}

function hasStartedSince({ last, jobs }: BackupReport, sinceMs: number): boolean {
  const isPending = jobs.some(({ kind, state }) => kind === 'create' && (state === 'queued' || state === 'running'));
  return isPending || (last !== undefined && last.startedAtMs >= sinceMs);
}

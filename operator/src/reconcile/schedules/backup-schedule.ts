// SPDX-License-Identifier: Apache-2.0
// Starts backups at the times in `spec.backup.schedule`. The nodes' own interval counts from the last backup, so it adds
// one only if the schedule leaves a longer gap. This is not a step of the plan, because a backup that cannot be queued
// must not delay the repair of a cluster.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { BackupReport } from '../../ports/recovery-api.ts';
import { nextDueMs, parseSchedule } from './schedule.ts';
import type { ParsedSchedule } from './schedule.ts';

interface Seen {
  /** Both are undefined while no node responds. */
  readonly address: string | undefined;
  readonly report: BackupReport | undefined;
  readonly nowMs: number;
}

/** Backups belong to the whole cluster, so only the first region has a schedule. */
export function backupSchedule({ spec: { backup, region } }: ShortLinkCluster): ParsedSchedule {
  if (backup?.url === undefined || region?.join !== undefined) return undefined;
  return parseSchedule('spec.backup.schedule', backup.schedule, backup.timeZone ?? 'Etc/UTC');
}

/** Queues a backup if one is due. Returns when the next one is due, which is in the past if this one must be retried. */
export async function runBackupSchedule(
  cluster: ShortLinkCluster,
  clusterApi: ClusterApi,
  { address, report, nowMs }: Seen,
  signal: AbortSignal,
): Promise<number | undefined> {
  const schedule = backupSchedule(cluster);
  const stored = cluster.status?.backup?.nextScheduleTime;
  const dueMs = nextDueMs(schedule, stored, nowMs, false);
  if (dueMs === undefined || dueMs > nowMs || cluster.spec.paused) return dueMs;
  if (address === undefined || report === undefined) return dueMs;
  try {
    // This check also covers an operator that exited before it could write the status.
    if (!hasStartedSince(report, dueMs)) await clusterApi.queueBackupJob(address, 'create', '', signal);
    return nextDueMs(schedule, stored, nowMs, true);
  } catch (error) {
    // A KubeError is also possible, because the admin token is read from its Secret.
    if (error instanceof ClusterError || error instanceof KubeError) return dueMs;
    throw error;
  }
}

function hasStartedSince({ last, jobs }: BackupReport, sinceMs: number): boolean {
  const isPending = jobs.some(({ kind, state }) => kind === 'create' && (state === 'queued' || state === 'running'));
  return isPending || (last !== undefined && last.startedAtMs >= sinceMs);
}

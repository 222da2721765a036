// SPDX-License-Identifier: Apache-2.0
// Schedules the creation, verification and deletion of backups, and detects when they are overdue (`backup.*`).
import { problemIf } from '@shortlink/common/health-states.ts';
import type { HealthProblem } from '@shortlink/common/health-states.ts';
import { canOvertake, pendingJobs } from './backup-state.ts';
import type { BackupJob, BackupState, JobRequest } from './backup-state.ts';

export interface BackupPolicy {
  /** 0 disables scheduled backups. */
  readonly intervalMs: number;
  /** 0 disables scheduled verification. */
  readonly verifyIntervalMs: number;
  /** Whether scheduled verifications decode the rows of chunks instead of comparing their checksums. */
  readonly verifyRows?: boolean;
  readonly keepMs: number;
}

export interface BackupProblem {
  readonly reason: 'BackupDamaged' | 'BackupOverdue' | 'BackupUnlocked' | 'VerificationOverdue';
  readonly message: string;
}

/** The delay before the schedule retries a failed job. */
const retryMs = 5 * 60_000;
/**
 * A job is overdue once its interval and a grace period have passed. The grace period is half of the interval, but at
 * least this long.
 */
const graceMinMs = 15 * 60_000;

/** Returns the job that is due now, if any. While jobs are pending, that can only be a backup that overtakes them. */
export function dueJob(
  state: BackupState,
  { intervalMs, verifyIntervalMs, keepMs }: BackupPolicy,
  nowMs: number,
): JobRequest | undefined {
  const pending = pendingJobs(state);
  if (pending.length > 0 && (!canOvertake(state) || pending.some(({ kind }) => kind === 'create'))) return undefined;
  const { last, verification, oldestAtMs = Infinity } = state;
  const isDue = (kind: BackupJob['kind'], sinceMs: number, everyMs: number): boolean => {
    const tried = lastAttempt(state, kind);
    // Apply no retry delay after a verification job that ran to completion. If the next verification is already due,
    // the reason is that damage has been found in the meantime.
    const triedMs = (kind === 'verify' && tried?.state === 'done' ? undefined : tried?.endedAtMs) ?? -Infinity;
    return everyMs > 0 && nowMs - sinceMs >= everyMs && nowMs - triedMs >= Math.min(retryMs, everyMs / 2);
  };
  if (isDue('create', last?.startedAtMs ?? -Infinity, intervalMs)) return { kind: 'create', backup: undefined };
  if (last === undefined || pending.length > 0) return undefined;
  // If the last verification found damage, verify the next backup immediately, because that backup replaces the damaged
  // objects.
  const isOutdated = verification === undefined || repairingBackup(state) !== undefined;
  if (isDue('verify', isOutdated ? -Infinity : verification.atMs, verifyIntervalMs))
    return { kind: 'verify', backup: last.name };
  return isDue('prune', oldestAtMs, keepMs) ? { kind: 'prune', backup: '' } : undefined;
}

/** Returns the most serious reason why the backups are not current. */
export function backupProblem(state: BackupState, policy: BackupPolicy, nowMs: number): BackupProblem | undefined {
  const { last, verification, unreadable, sinceMs } = state;
  const [damaged] = verification?.damaged ?? [];
  if (verification !== undefined && damaged !== undefined) {
    const others = verification.damagedCount > 1 ? ` and ${verification.damagedCount - 1} more` : '';
    const newer = repairingBackup(state);
    const advice = newer === undefined ? 'create a new backup' : `verify the newer backup ${newer}`;
    const message = `backup ${verification.backup} is damaged: ${damaged.name}${others}; ${advice}`;
    return { reason: 'BackupDamaged', message };
  }
  const isOverdue = (doneMs: number, everyMs: number): boolean =>
    everyMs > 0 && nowMs - doneMs > everyMs + Math.max(graceMinMs, everyMs / 2);
  const failure = (kind: BackupJob['kind']): string => {
    const message = lastAttempt(state, kind)?.message;
    return message === undefined ? '' : `; the last attempt failed: ${message}`;
  };
  const hasNeverWorked = last === undefined && failure('create') !== '';
  if (hasNeverWorked || isOverdue(last?.startedAtMs ?? sinceMs, policy.intervalMs)) {
    const what = last === undefined ? 'no backup has been made' : `the newest backup, ${last.name}, is too old`;
    return { reason: 'BackupOverdue', message: `${what}${failure('create')}` };
  }
  if (unreadable !== undefined) {
    const message = `the manifest of backup ${unreadable} is damaged, which stops pruning; delete that backup`;
    return { reason: 'BackupDamaged', message };
  }
  if (state.lock?.problem !== undefined) {
    const { backup, problem } = state.lock;
    const message = `the objects of backup ${backup} could not be locked, which requires s3:PutObjectRetention: ${problem}`;
    return { reason: 'BackupUnlocked', message };
  }
  const hasNeverVerified = verification === undefined && failure('verify') !== '';
  if (!hasNeverVerified && !isOverdue(verification?.atMs ?? nowMs, policy.verifyIntervalMs)) return undefined;
  return { reason: 'VerificationOverdue', message: `no backup has been verified recently${failure('verify')}` };
}

/** Extends `backupProblem` with failures that have not made a backup overdue yet, and with what is unknown. */
export function backupHealth(
  state: BackupState | undefined,
  policy: BackupPolicy,
  nowMs: number,
): readonly HealthProblem[] {
  if (state === undefined) return problemIf('BackupsUnknown', 'the state of the backups has not been read');
  const problem = backupProblem(state, policy, nowMs);
  if (problem !== undefined) return [problem];
  if (state.last === undefined && policy.intervalMs > 0)
    return problemIf('BackupsUnknown', 'the first backup is not complete');
  // Every successful backup also prunes, which resolves an earlier failure to prune.
  const created = lastAttempt(state, 'create');
  const pruned = lastAttempt(state, 'prune');
  const pruneFailure = pruned !== undefined && pruned.id > (created?.id ?? 0) ? pruned.message : undefined;
  return problemIf('BackupFailed', created?.message ?? pruneFailure);
}

/**
 * Returns the most recently ended job of the given kind. For `verify`, only jobs that verified the newest backup are
 * considered.
 */
function lastAttempt({ jobs, last }: BackupState, kind: BackupJob['kind']): BackupJob | undefined {
  return jobs.findLast(
    (job) => job.kind === kind && job.endedAtMs !== undefined && (kind !== 'verify' || job.backup === last?.name),
  );
}

/**
 * Returns the name of the newest backup if the last verification found damage and the newest backup was started after
 * that verification.
 */
function repairingBackup({ last, verification }: BackupState): string | undefined {
  if (last === undefined || verification === undefined || verification.damagedCount === 0) return undefined;
  return last.startedAtMs > verification.atMs ? last.name : undefined;
}

// SPDX-License-Identifier: Apache-2.0
// Schedules the creation, verification and deletion of backups, and detects when they are overdue (`backup.*`).
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { isFuture } from '../cluster/retention-hold.ts';
import { divergenceOf, isDoubtful, repairingBackup } from './backup-evidence.ts';
import type { InspectedState } from './backup-evidence.ts';
import { canOvertake, lastAttempt, pendingJobs } from './backup-state.ts';
import type { BackupJob, BackupState, JobRequest } from './backup-state.ts';

export interface BackupPolicy {
  /** 0 disables scheduled backups. */
  readonly intervalMs: number;
  /** 0 disables scheduled verification. */
  readonly verifyIntervalMs: number;
  /** Whether scheduled verifications decode the rows of chunks instead of comparing their checksums. */
  readonly verifyRows?: boolean;
  readonly keepMs: number;
  /** Whether the store is shared on purpose, so that a restore is expected to name its cluster. */
  readonly allowOtherClusters?: boolean;
}

export interface BackupProblem {
  readonly reason: 'BackupDamaged' | 'BackupOverdue' | 'BackupUnlocked' | 'VerificationOverdue';
  readonly message: string;
}

/** The jobs that the schedule must not start now. */
export interface Postponed {
  /** A backup that is due only because the newest one is doubtful. */
  readonly replacement?: boolean;
  readonly pruning?: boolean;
}

/** The delay before the schedule retries a failed job. */
const retryMs = 5 * minuteMs;
/**
 * A job is overdue once its interval and a grace period have passed. The grace period is half of the interval, but at
 * least this long.
 */
const graceMinMs = 15 * minuteMs;

/** Returns the job that is due now, if any. While jobs are pending, that can only be a backup that overtakes them. */
export function dueJob(
  state: InspectedState,
  { intervalMs, verifyIntervalMs, keepMs }: BackupPolicy,
  nowMs: number,
  postponed: Postponed = {},
): JobRequest | undefined {
  const pending = pendingJobs(state);
  if (pending.length > 0 && (!canOvertake(state) || pending.some(({ kind }) => kind === 'create'))) return undefined;
  const { last, verification, oldestAtMs, inspection } = state;
  const isDue = (kind: BackupJob['kind'], sinceMs: number | undefined, everyMs: number): boolean => {
    const tried = lastAttempt(state, kind);
    // A periodic job pauses even after a success, so that one that takes its whole interval lets other jobs run.
    const pauses = tried?.state === 'failed' || (sinceMs !== undefined && kind !== 'verify');
    const triedMs = pauses ? tried?.endedAtMs : undefined;
    return everyMs > 0 && ageMs(sinceMs, nowMs) >= everyMs && ageMs(triedMs, nowMs) >= Math.min(retryMs, everyMs / 2);
  };
  const needsReplacement = isDoubtful(state) && postponed.replacement !== true;
  if (isDue('create', needsReplacement ? undefined : last?.startedAtMs, intervalMs))
    return { kind: 'create', backup: undefined };
  if (last === undefined || pending.length > 0 || inspection?.result === 'missing') return undefined;
  // Repeat a verification that could not read the backup. After one that found damage, verify the next backup
  // immediately, because that backup replaces the damaged objects.
  const wasInconclusive = lastAttempt(state, 'verify')?.state === 'failed' && verification?.damagedCount === 0;
  const isOutdated = wasInconclusive || repairingBackup(state) !== undefined;
  if (isDue('verify', isOutdated ? undefined : verification?.atMs, verifyIntervalMs))
    return { kind: 'verify', backup: last.name };
  if (oldestAtMs === undefined || postponed.pruning === true || isDoubtful(state)) return undefined;
  return isDue('prune', oldestAtMs, keepMs) ? { kind: 'prune', backup: '' } : undefined;
}

/** Returns the most serious reason why the backups are not current (M-I16). */
export function backupProblem(state: InspectedState, policy: BackupPolicy, nowMs: number): BackupProblem | undefined {
  const divergence = divergenceOf(state.inspection);
  // Clients know a fixed set of reasons here, so only the health has one for a divergence.
  return (
    ownProblem(state, policy, nowMs) ??
    (divergence === undefined ? undefined : { reason: 'BackupOverdue', message: divergence })
  );
}

function ownProblem(state: InspectedState, policy: BackupPolicy, nowMs: number): BackupProblem | undefined {
  return lossProblem(state) ?? jobProblem(state, policy, nowMs) ?? verificationProblem(state, policy, nowMs);
}

function lossProblem(state: InspectedState): BackupProblem | undefined {
  const { verification, inspection } = state;
  if (inspection?.result === 'missing')
    return { reason: 'BackupOverdue', message: `${inspection.message}${replacementAdvice(state)}` };
  const [damaged] = verification?.damaged ?? [];
  if (verification !== undefined && damaged !== undefined) {
    const others = verification.damagedCount > 1 ? ` and ${verification.damagedCount - 1} more` : '';
    const newer = repairingBackup(state);
    const advice = newer === undefined ? replacementAdvice(state) : `; verify the newer backup ${newer}`;
    const message = `backup ${verification.backup} is damaged: ${damaged.name}${others}${advice}`;
    return { reason: 'BackupDamaged', message };
  }
  if (inspection?.result === 'damaged')
    return { reason: 'BackupDamaged', message: `${inspection.message}${replacementAdvice(state)}` };
  if (inspection?.result === 'obscured') return { reason: 'BackupDamaged', message: inspection.message };
  return undefined;
}

function jobProblem(state: BackupState, { intervalMs }: BackupPolicy, nowMs: number): BackupProblem | undefined {
  const { last, unreadable, sinceMs } = state;
  const hasNeverWorked = last === undefined && createFailure(state) !== '';
  if (hasNeverWorked || isOverdue(last?.startedAtMs ?? sinceMs, intervalMs, nowMs))
    return { reason: 'BackupOverdue', message: `${overdueText(state, nowMs)}${createFailure(state)}` };
  if (unreadable !== undefined) {
    const message = `the manifest of backup ${unreadable} is damaged or archived, which stops pruning; run "shortlink backup delete ${unreadable}"`;
    return { reason: 'BackupDamaged', message };
  }
  if (state.lock?.problem !== undefined) {
    const { backup, problem } = state.lock;
    const message = `the objects of backup ${backup} could not be locked: ${problem}`;
    return { reason: 'BackupUnlocked', message };
  }
  return undefined;
}

function verificationProblem(state: InspectedState, policy: BackupPolicy, nowMs: number): BackupProblem | undefined {
  const { verification, inspection } = state;
  const verify = lastAttempt(state, 'verify');
  if (verify?.message !== undefined)
    return {
      reason: 'VerificationOverdue',
      message: `the verification of backup ${verify.backup} failed: ${verify.message}`,
    };
  if (inspection?.result === 'unreadable' || inspection?.result === 'unavailable')
    return { reason: 'VerificationOverdue', message: inspection.message };
  if (!isOverdue(verification?.atMs ?? nowMs, policy.verifyIntervalMs, nowMs)) return undefined;
  return { reason: 'VerificationOverdue', message: 'no backup has been verified recently' };
}

/** Extends `backupProblem` with failures that have not made a backup overdue yet, and with what is unknown. */
export function backupHealth(
  state: InspectedState | undefined,
  policy: BackupPolicy,
  nowMs: number,
): readonly HealthProblem[] {
  if (state === undefined) return problemIf('BackupsUnknown', 'the state of the backups has not been read');
  return [...problemIf('BackupsDiverged', divergenceOf(state.inspection)), ...ownHealth(state, policy, nowMs)];
}

function ownHealth(state: InspectedState, policy: BackupPolicy, nowMs: number): readonly HealthProblem[] {
  const problem = ownProblem(state, policy, nowMs);
  if (problem !== undefined) return [problem];
  if (state.last === undefined && policy.intervalMs > 0)
    return problemIf('BackupsUnknown', 'the first backup is not complete');
  if (state.last !== undefined && state.inspection === undefined)
    return problemIf('BackupsUnknown', `backup ${state.last.name} has not been seen in the backup store yet`);
  return problemIf('BackupFailed', jobFailure(state));
}

/** Returns the error of the last attempt to create a backup, or to delete expired ones. */
export function jobFailure(state: BackupState): string | undefined {
  // Every successful backup also prunes, which resolves an earlier failure to prune.
  const created = lastAttempt(state, 'create');
  const pruned = lastAttempt(state, 'prune');
  const pruneFailure = pruned !== undefined && pruned.id > (created?.id ?? 0) ? pruned.message : undefined;
  return created?.message ?? pruneFailure;
}

/** A time in the future proves nothing about when a job ran, so it counts as infinitely old (M-I17). */
function ageMs(atMs: number | undefined, nowMs: number): number {
  return atMs === undefined || isFuture(atMs, nowMs) ? Infinity : nowMs - atMs;
}

function isOverdue(doneMs: number, everyMs: number, nowMs: number): boolean {
  return everyMs > 0 && ageMs(doneMs, nowMs) > everyMs + Math.max(graceMinMs, everyMs / 2);
}

function overdueText({ last }: BackupState, nowMs: number): string {
  if (last === undefined) return 'no backup has been made';
  if (!isFuture(last.startedAtMs, nowMs)) return `the newest backup, ${last.name}, is too old`;
  const date = new Date(last.startedAtMs).toISOString();
  return `the newest backup, ${last.name}, has the future date ${date}; check the clock`;
}

function replacementAdvice(state: BackupState): string {
  if (pendingJobs(state).some(({ kind }) => kind === 'create'))
    return `; a new backup is in progress${createFailure(state)}`;
  return `; run "shortlink backup create"${createFailure(state)}`;
}

function createFailure(state: BackupState): string {
  const message = lastAttempt(state, 'create')?.message;
  return message === undefined ? '' : `; the last attempt failed: ${message}`;
}

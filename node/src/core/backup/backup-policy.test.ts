// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { expect, it } from 'vitest';
import { encodeJson } from '../cluster/map-codec.ts';
import type { InspectedState } from './backup-evidence.ts';
import { backupHealth, backupProblem, dueJob } from './backup-policy.ts';
import {
  currentJob,
  damagedListedMax,
  emptyBackupState,
  messageMaxLength,
  pendingJobsMax,
  withJob,
  withJobChanged,
} from './backup-state.ts';
import type { BackupState } from './backup-state.ts';

const hourMs = 3_600_000;
const policy = { intervalMs: 24 * hourMs, verifyIntervalMs: 168 * hourMs, keepMs: 720 * hourMs };
const empty = seen(emptyBackupState('c', 0));
const last = { name: 'b', clusterId: 'c', startedAtMs: 0, shards: 1, objects: 1, bytes: 1, copiedBytes: 1 };
const verification = { backup: 'b', atMs: 0, damagedCount: 0, damaged: [] };

function seen(state: BackupState): InspectedState {
  return { ...state, inspection: { result: 'present' } };
}

function withFailure(state: BackupState, atMs: number, message: string): BackupState {
  const queued = withJob(state, { kind: 'create', backup: undefined }, atMs);
  return withJobChanged(queued, queued.jobs.at(-1)?.id ?? 0, { state: 'failed', endedAtMs: atMs, message });
}

it('if the first backup fails, reports the failure immediately and retries after a delay', () => {
  const state = withFailure(empty, 0, 'access denied');
  expect(dueJob(seen(state), policy, 60_000)).toBeUndefined();
  expect(dueJob(seen(state), policy, 300_000)).toMatchObject({ kind: 'create' });
  expect(backupProblem(seen(state), policy, 1)?.message).toBe(
    'no backup has been made; the last attempt failed: access denied',
  );
});

it('reports a scheduled backup or verification as overdue if it is late by more than half of its interval', () => {
  const state = { ...empty, last, verification };
  expect(backupProblem(seen(state), policy, 36 * hourMs)).toBeUndefined();
  expect(backupProblem(seen(state), policy, 37 * hourMs)?.reason).toBe('BackupOverdue');
  expect(backupProblem(seen(state), { ...policy, intervalMs: 0 }, 252 * hourMs)).toBeUndefined();
  expect(backupProblem(seen(state), { ...policy, intervalMs: 0 }, 253 * hourMs)?.reason).toBe('VerificationOverdue');
  expect(backupProblem(seen(state), { ...policy, intervalMs: 0, verifyIntervalMs: 0 }, 999 * hourMs)).toBeUndefined();
});

it('reports a failed verification immediately if no verification has ever succeeded', () => {
  const queued = withJob({ ...empty, last }, { kind: 'verify', backup: 'b' }, 0);
  expect(backupProblem(seen(queued), policy, 1)).toBeUndefined();
  const failed = withJobChanged(queued, 1, { state: 'failed', endedAtMs: 1, message: 'access denied' });
  expect(backupProblem(seen(failed), policy, 1)?.reason).toBe('VerificationOverdue');
});

it('after damage is found, creates and verifies a backup without waiting for the interval', () => {
  const damaged = { ...verification, atMs: 10, damagedCount: 1, damaged: [{ name: 'x', problem: 'y' }] };
  expect(dueJob({ ...empty, last, verification: damaged }, policy, hourMs)).toMatchObject({ kind: 'create' });
  const state = { ...empty, last: { ...last, startedAtMs: 20 }, verification: damaged };
  expect(dueJob(seen(state), policy, hourMs)).toEqual({ kind: 'verify', backup: 'b' });
});

it('after a damaged backup is deleted, clears the problem and immediately verifies the latest backup', () => {
  const queued = withJob({ ...empty, last }, { kind: 'verify', backup: 'deleted' }, 0);
  const state = withJobChanged(queued, 1, { state: 'failed', endedAtMs: 1, message: 'backup deleted is damaged' });
  expect(backupProblem(seen(state), policy, 2)).toBeUndefined();
  expect(dueJob(seen(state), policy, 2)).toEqual({ kind: 'verify', backup: 'b' });
  expect(dueJob(seen(withJobChanged(state, 1, { backup: 'b' })), policy, 2, { replacement: true })).toBeUndefined();
});

it('the largest possible backup state fits in one record', () => {
  const nowMs = Date.UTC(2030, 0);
  let state: BackupState = empty;
  for (let i = 0; i < 100; i++) state = withFailure(state, nowMs, '…'.repeat(messageMaxLength));
  for (let i = 0; i < pendingJobsMax; i++) state = withJob(state, { kind: 'verify', backup: 'n'.repeat(63) }, nowMs);
  const damaged = Array.from({ length: damagedListedMax }, () => ({ name: 'n'.repeat(140), problem: 'p'.repeat(300) }));
  const wantedCheckpoints = Array.from({ length: 1280 }, (_, i) => [i, 2 ** 40] as const);
  const lock = { backup: 'n'.repeat(63), problem: '…'.repeat(messageMaxLength) };
  const largest = { ...state, last, lock, wantedCheckpoints, verification: { ...verification, damaged } };
  expect(encodeJson(largest).length).toBeLessThan(limits.recordValueMaxBytes);
});

it('the health of backups is unknown until one exists, and shows a failure before a backup is overdue', () => {
  for (const state of [undefined, empty])
    expect(backupHealth(state, policy, 1)).toMatchObject([{ reason: 'BackupsUnknown' }]);
  const current = { ...empty, last, verification };
  expect(backupHealth(current, policy, 1)).toEqual([]);
  expect(backupHealth(seen(withFailure(current, 1, 'denied')), policy, 1)).toEqual([
    { reason: 'BackupFailed', message: 'denied' },
  ]);
  expect(backupHealth(current, policy, 48 * hourMs)).toMatchObject([{ reason: 'BackupOverdue' }]);
});

function verifying(): BackupState {
  const verified = { wasNewest: true, manifest: '', checks: 0, attempt: 0 };
  return withJobChanged(withJob({ ...empty, last }, { kind: 'verify', backup: 'b' }, 0), 1, {
    state: 'running',
    verified,
  });
}

it('only a backup overtakes a verification, and it never overlaps a deletion', () => {
  let state = withJob(verifying(), { kind: 'delete', backup: 'a' }, 0);
  expect([dueJob(seen(state), policy, hourMs), currentJob(state, 'write')]).toEqual([undefined, undefined]);
  expect(dueJob(seen(state), policy, 24 * hourMs)).toMatchObject({ kind: 'create' });
  state = withJob(state, { kind: 'create', backup: 'c' }, 0);
  expect([dueJob(seen(state), policy, 24 * hourMs), currentJob(state, 'write')?.id]).toEqual([undefined, 3]);
  state = withJobChanged(withJobChanged(state, 3, { state: 'running' }), 1, { state: 'done' });
  expect(currentJob(state, 'write')?.id).toBe(3);
  expect(currentJob(withJobChanged(state, 3, { state: 'done' }), 'write')?.id).toBe(2);
});

it('keeps a verification, and then its result, however many jobs have overtaken it', () => {
  let state = verifying();
  for (let i = 0; i < 20; i++) state = withFailure(state, i, 'denied');
  state = withFailure(withJobChanged(state, 1, { state: 'done', endedAtMs: 20 }), 21, 'denied');
  expect(state.jobs.map(({ id }) => id)).toEqual([1, 15, 16, 17, 18, 19, 20, 21, 22]);
});

it('reports and retries a failed verification until one succeeds, however many jobs follow it (M-I16)', () => {
  const verify = { kind: 'verify', backup: 'b' } as const;
  let state = withJob({ ...empty, last, verification }, verify, 1);
  state = withJobChanged(state, 1, { state: 'failed', endedAtMs: 2, message: 'archived' });
  for (let i = 0; i < 20; i++) state = withFailure(state, 3 + i, 'denied');
  expect(backupProblem(seen(state), policy, hourMs)?.message).toBe('the verification of backup b failed: archived');
  expect(dueJob(seen(state), { ...policy, intervalMs: 0 }, hourMs)).toEqual(verify);
  state = withJobChanged(withJob(state, verify, hourMs), 22, { state: 'done', endedAtMs: hourMs });
  expect(backupProblem(seen(state), policy, hourMs)).toBeUndefined();
});

it('a future date postpones no job, and is reported (M-I17)', () => {
  const atMs = 9000 * hourMs;
  const current = { ...empty, last, verification };
  const misdated = seen(withFailure({ ...current, last: { ...last, startedAtMs: atMs } }, atMs, 'denied'));
  expect(dueJob(misdated, policy, 1)?.kind).toBe('create');
  expect(backupProblem(misdated, policy, 1)?.message).toContain('has the future date 1971');
  expect(dueJob({ ...current, verification: { ...verification, atMs } }, policy, 1)?.kind).toBe('verify');
  expect(dueJob({ ...current, oldestAtMs: atMs }, policy, 1)?.kind).toBe('prune');
});

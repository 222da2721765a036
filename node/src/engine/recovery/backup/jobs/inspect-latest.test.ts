// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { headsOf, impliedVersion } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import type { Lineage } from '../../../../core/backup/backup-lineage.ts';
import { emptyBackupState, withJob } from '../../../../core/backup/backup-state.ts';
import { inspectLatest, withSharingWarning } from './inspect-latest.ts';

/** Any cluster other than `original` was restored from it. */
function backup(sequence: number, lineage?: Lineage, clusterId = 'original'): BackupEntry {
  const sizes = { shards: 1, objects: 1, bytes: 1, copiedBytes: 1 };
  const position = { sequence, jobId: sequence, startedAtMs: sequence };
  const rebuilt = { origin: 'original', count: clusterId === 'original' ? 0 : 1 };
  const version = lineage?.at(-1) ?? impliedVersion(clusterId, sequence);
  return { ...sizes, ...position, name: `backup${sequence}`, clusterId, rebuilt, version, lineage };
}

const schedule = { intervalMs: 0, verifyIntervalMs: 0, keepMs: 0 };

function stateOf(last: BackupEntry) {
  return { ...emptyBackupState(last.clusterId, 0), last, lineage: last.lineage };
}

function inspect(last: BackupEntry, others: readonly BackupEntry[], allowOtherClusters = false) {
  const state = stateOf(last);
  const policy = { ...schedule, allowOtherClusters };
  return inspectLatest({ heads: headsOf([last, ...others]) }, state, policy);
}

function resultOf(...args: Parameters<typeof inspect>): string {
  return inspect(...args).result;
}

const upgraded = backup(5, [impliedVersion('original', 5), { branch: 'a', number: 1, id: 'a' }]);

it('accepts the backups from before an upgrade, but not those of a copy that was not upgraded', () => {
  expect(resultOf(upgraded, [backup(3), backup(4)])).toBe('present');
  expect(resultOf(upgraded, [backup(4), backup(6)])).toBe('diverged');
});

it('reports a newer backup without a lineage', () => {
  expect(resultOf(backup(4), [backup(3)])).toBe('present');
  expect(resultOf(backup(3), [backup(4)])).toBe('diverged');
  expect(resultOf(backup(4), [upgraded])).toBe('diverged');
});

it('tolerates another cluster only if that is allowed, and is not chosen silently', () => {
  expect(resultOf(upgraded, [backup(4, undefined, 'rehearsal')])).toBe('diverged');
  expect(resultOf(upgraded, [backup(4, undefined, 'rehearsal')], true)).toBe('present');
  expect(resultOf(upgraded, [backup(6, undefined, 'rehearsal')], true)).toBe('overtaken');
});

it('only warns of a --copy, on both the original and the copy', () => {
  const restored = backup(6, undefined, 'rehearsal');
  const copy = { ...restored, rebuilt: { ...restored.rebuilt, isCopy: true } };
  expect(inspect(upgraded, [copy])).toMatchObject({ result: 'present', warning: expect.stringContaining('rehearsal') });
  expect(inspect(copy, [upgraded])).toMatchObject({ result: 'present', warning: expect.stringContaining('original') });
  expect(resultOf(upgraded, [copy, backup(7)])).toBe('diverged');
});

it('advises keeping the running data first, and stops advising once it is kept', () => {
  expect(inspect(upgraded, [backup(6)])).toMatchObject({
    message: expect.stringMatching(/keep-history.*--backup backup6 discards the running data.*--dry-run/),
  });
  const state = withJob(stateOf(upgraded), { kind: 'create', backup: undefined, keepsHistory: true }, 0);
  expect(inspectLatest({ heads: headsOf([upgraded, backup(6)]) }, state, schedule)).toMatchObject({
    message: expect.stringMatching(/is in progress$/),
  });
});

it('warns of an unrelated cluster, and suggests deleting its backups unless the store is shared on purpose', () => {
  const unrelated = { ...backup(6, undefined, 'other'), rebuilt: { origin: 'other', count: 0 } };
  const warn = (backups: readonly BackupEntry[], allowOtherClusters: boolean) =>
    withSharingWarning({ result: 'present' }, backups, stateOf(upgraded), { ...schedule, allowOtherClusters });
  expect(warn([upgraded], false)).toEqual({ result: 'present' });
  expect(warn([upgraded, unrelated], false)).toEqual({
    result: 'present',
    warning: expect.stringMatching(/needs --cluster original.*backup delete --cluster other/),
  });
  expect(warn([upgraded, unrelated], true)).toEqual({
    result: 'present',
    warning: expect.stringMatching(/needs --cluster original$/),
  });
});

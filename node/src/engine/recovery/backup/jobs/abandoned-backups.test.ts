// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { InspectedState } from '../../../../core/backup/backup-evidence.ts';
import { impliedVersion } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { emptyBackupState } from '../../../../core/backup/backup-state.ts';
import { abandonedBackups, requireSilence } from './abandoned-backups.ts';

/** The cluster `a1` is the first restore of `a0`. */
function backup(clusterId: string, sequence: number, isCopy = false): BackupEntry {
  const sizes = { shards: 1, objects: 1, bytes: 1, copiedBytes: 1 };
  const position = { sequence, jobId: sequence, startedAtMs: sequence };
  const rebuilt = { origin: `${clusterId[0]}0`, count: Number(clusterId[1]), isCopy };
  const version = impliedVersion(clusterId, sequence);
  return { ...sizes, ...position, name: `${clusterId}-${sequence}`, clusterId, rebuilt, version, lineage: undefined };
}

const last = backup('a2', 9);
const neighbors = [backup('b0', 4), backup('b1', 5), backup('b2', 6), backup('a3', 7, true)];
const backups = [last, backup('a2', 8), backup('a1', 3), backup('a0', 2), backup('a0', 1), ...neighbors];
const healthy: InspectedState = { ...emptyBackupState('a2', 0), last, inspection: { result: 'present' } };

function namesOf(cluster?: string, state = healthy, stored = backups): readonly string[] {
  return abandonedBackups(stored, state, cluster).map(({ name }) => name);
}

it('selects its predecessors’ backups, oldest first, but not those of a copy or of a neighbor’s predecessors', () => {
  expect(namesOf()).toEqual(['a0-1', 'a0-2', 'a1-3']);
});

it('does not select a predecessor that has kept running', () => {
  expect(namesOf(undefined, healthy, [...backups, backup('a1', 10)])).toEqual(['a0-1', 'a0-2']);
});

it('selects any other cluster by its ID, but never the running one', () => {
  expect(namesOf('b2')).toEqual(['b2-6']);
  expect(() => namesOf('a2')).toThrow('is the running cluster');
  expect(() => namesOf('c0')).toThrow('has no backups here');
});

it.each<Partial<InspectedState>>([
  { last: undefined, inspection: undefined },
  ...(['missing', 'damaged', 'unreadable', 'unavailable', 'overtaken', 'obscured'] as const).map((result) => ({
    inspection: { result, message: result },
  })),
  { verification: { backup: last.name, atMs: 10, damagedCount: 1, damaged: [] } },
])('selects nothing without an intact backup of its own: %o (M-I20)', (change) => {
  for (const cluster of [undefined, 'a1'])
    expect(() => namesOf(cluster, { ...healthy, ...change })).toThrow('may still be needed');
});

it('waits for a replaced cluster to respond, longer if it is large, and never for one that cannot (M-I20)', () => {
  const [old, small] = [backup('a0', 1), { ...backup('a0', 2), lineage: [] }];
  const minuteMs = 60_000;
  expect(() => requireSilence([old, small], 29.5 * minuteMs)).toThrow('try again in 1 minute)');
  expect(() => requireSilence([old, small], 30 * minuteMs)).not.toThrow();
  expect(() => requireSilence([{ ...small, objects: 14_000 }], 30 * minuteMs)).toThrow('try again in 90 minutes');
  expect(() => requireSilence([small, backup('a1', 3)], Infinity)).toThrow(/level is too low.*--cluster a1" first/);
});

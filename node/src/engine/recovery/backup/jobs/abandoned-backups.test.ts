// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { InspectedState } from '../../../../core/backup/backup-evidence.ts';
import { impliedVersion } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import { emptyBackupState } from '../../../../core/backup/backup-state.ts';
import { abandonedBackups, expiringOfReplaced } from './abandoned-backups.ts';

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

function namesOf(cluster: string, state = healthy): readonly string[] {
  return abandonedBackups(backups, state, cluster).map(({ name }) => name);
}

it('expires all but the newest backup of each predecessor, and none of a copy or a neighbor (M-I20)', () => {
  const expiring = (stored: readonly BackupEntry[]) => expiringOfReplaced('a2', stored).map(({ name }) => name);
  const older = [backup('a1', 2.5), backup('b0', 3.5), backup('b2', 5.5), backup('a3', 6.5, true)];
  expect(expiring([...backups, ...older])).toEqual(['a0-1', 'a1-2.5']);
  expect(expiring([...backups, ...older, backup('a1', 10)]), 'a1 has kept running').toEqual(['a0-1']);
});

it('selects any other cluster by its ID, but never the running one', () => {
  expect(namesOf('a0')).toEqual(['a0-1', 'a0-2']);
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
  expect(() => namesOf('a1', { ...healthy, ...change })).toThrow('may still be needed');
});

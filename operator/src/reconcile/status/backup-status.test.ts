// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { storedCluster } from '../../crd/read-cluster.ts';
import { observe } from '../../plan/testing/examples.ts';
import { backupStatus, backupVerdicts, newBackupEvents } from './backup-status.ts';

it('does not count a backup in the former bucket as current', () => {
  const cluster = storedCluster({ metadata: { name: 'links' }, spec: { backup: { url: 's3://new' } } });
  const last = { name: 'b', clusterId: 'c', startedAtMs: 0, bytes: 1 };
  const report = { earliestMs: undefined, last, verifiedAtMs: 0, problem: undefined, jobs: [] };
  expect(backupVerdicts(cluster, { ...report, url: 's3://old' }, observe(3))).toMatchObject([
    { reason: 'NoBackupYet' },
  ]);
  expect(backupVerdicts(cluster, { ...report, url: 's3://new' }, observe(3))).toMatchObject([{ reason: 'Current' }]);
});

it('publishes the result of a verification once, although a later backup ended first', () => {
  let cluster = storedCluster({
    apiVersion: 'shortlink.dev/v1alpha1',
    kind: 'ShortLinkCluster',
    metadata: { name: 'links', namespace: 'default' },
    spec: {},
  });
  const reconcile = (state: string): readonly string[] => {
    const job = { backupName: 'b', bytes: 1, bytesDone: 1, message: '' };
    const jobs = [
      { ...job, id: 1, kind: 'verify', state },
      { ...job, id: 2, kind: 'create', state: 'done' },
    ];
    const report = { earliestMs: undefined, last: undefined, verifiedAtMs: undefined, problem: undefined, jobs };
    const events = newBackupEvents(cluster, report);
    cluster = { ...cluster, status: { backup: defined(backupStatus(cluster, report), 'status') } };
    return events.map(({ reason }) => reason);
  };
  expect(['running', 'running', 'done', 'done'].map(reconcile)).toEqual([
    ['BackupCompleted'],
    [],
    ['BackupVerified'],
    [],
  ]);
});

// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { storedCluster } from '../../crd/read-cluster.ts';
import { backupStatus, newBackupEvents } from './backup-status.ts';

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

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, expect, it, vi } from 'vitest';
import { ClusterError } from '../ports/cluster-api.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const hourMs = 3_600_000;
const url = 's3://backups/links';
// The simulated clock starts at midnight UTC, which is 01:00 in Berlin.
const nightly = { url, schedule: '0 3 * * *', timeZone: 'Europe/Berlin' };
let scene: Scene;

const queued = () => scene.nodes.backupReport.jobs.length;

async function nextTime(): Promise<string | undefined> {
  await scene.rounds(3);
  return (await scene.cluster()).status?.backup?.nextScheduleTime;
}

async function passHours(count: number): Promise<string | undefined> {
  await scene.double.run(count * hourMs, hourMs);
  return nextTime();
}

beforeEach(async () => {
  scene = new Scene();
  await scene.want({ objectStore: { url: 's3://bucket/links' }, backup: { url } });
  await scene.settle();
  await scene.want({ backup: nightly });
});

it('queues one backup at the time of day, restarts no pod, and makes up for missed times once', async () => {
  const uids = scene.uids(pods);
  expect(await nextTime()).toBe('2030-01-01T02:00:00Z');
  expect([await passHours(1), queued()]).toEqual(['2030-01-01T02:00:00Z', 0]);
  expect([await passHours(1), queued()]).toEqual(['2030-01-02T02:00:00Z', 1]);
  scene.nodes.backupReport = { ...scene.nodes.backupReport, jobs: [] };
  scene.replaceOperator();
  expect([await passHours(72), queued()]).toEqual(['2030-01-05T02:00:00Z', 1]);
  expect(scene.uids(pods)).toEqual(uids);
});

it('queues none if the nodes have started a backup since that time', async () => {
  await nextTime();
  const last = { name: 'own', clusterId: 'cluster', startedAtMs: Date.parse('2030-01-01T02:00:01Z'), bytes: 1 };
  scene.nodes.backupReport = { ...scene.nodes.backupReport, last };
  expect([await passHours(2), queued()]).toEqual(['2030-01-02T02:00:00Z', 0]);
});

it('keeps a backup due while the cluster is paused or the request fails', async () => {
  await scene.want({ paused: true });
  await nextTime();
  expect([await passHours(2), queued()]).toEqual(['2030-01-01T02:00:00Z', 0]);
  const request = vi.spyOn(scene.nodes, 'queueBackupJob').mockRejectedValue(new ClusterError('timed out', false));
  await scene.want({ paused: false });
  expect([await nextTime(), queued()]).toEqual(['2030-01-01T02:00:00Z', 0]);
  request.mockRestore();
  expect([await nextTime(), queued()]).toEqual(['2030-01-02T02:00:00Z', 1]);
});

it('reports a schedule that cannot be parsed', async () => {
  await scene.want({ backup: { ...nightly, timeZone: 'Europe/Berlim' } });
  expect(await nextTime()).toBeUndefined();
  expect((await scene.cluster()).status?.conditions?.find(({ type }) => type === 'BackupsCurrent')).toMatchObject({
    reason: 'WrongSchedule',
    message: expect.stringContaining('spec.backup.schedule'),
  });
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import { Scene } from './testing/scene.ts';

const objectStore = { url: 's3://bucket/links' };
const missing = ['False NoBackupUrl', 'Serving: backups not current'];
const unneeded = [undefined, 'Healthy'];

async function resultOf(scene: Scene, backup: object | undefined): Promise<readonly unknown[]> {
  await scene.want({ objectStore, backup });
  const { conditions, summary } = (await scene.settle()).status ?? {};
  const condition = conditions?.find(({ type }) => type === 'BackupsCurrent');
  return [condition && `${condition.status} ${condition.reason}`, summary];
}

it.each([
  [undefined, unneeded],
  [{ window: '24h' }, unneeded],
  [{ schedule: '0 3 * * *' }, missing],
  [{ keep: '2000h' }, missing],
  [{ url: '', schedule: '0 3 * * *' }, unneeded],
])('a cluster with the backup settings %j has the status %j', async (backup, result) => {
  expect(await resultOf(new Scene(), backup)).toEqual(result);
});

it('backups end only if the spec says so', async () => {
  const scene = new Scene();
  expect(await resultOf(scene, { schedule: '0 3 * * *' })).toEqual(missing);
  expect(scene.operator.reported.filter((reason) => reason === 'NoBackupUrl')).toHaveLength(1);
  expect(await resultOf(scene, undefined)).toEqual(unneeded);
  const { backupReport } = scene.nodes;
  scene.nodes.backupReport = { ...backupReport, last: { name: 'monday', clusterId: 'c', startedAtMs: 0, bytes: 1 } };
  await resultOf(scene, { url: 's3://backups/links' });
  await scene.want({ backup: undefined });
  scene.nodes.backupReport = backupReport;
  expect(await resultOf(scene, undefined)).toEqual(missing);
  expect(await resultOf(scene, { url: '' })).toEqual(unneeded);
  expect(JSON.stringify(scene.double.core.list(resources.statefulSet))).toContain(
    '{"name":"SHORTLINK_BACKUP_URL","value":""}',
  );
});

it('a re-created cluster learns from its nodes that it made backups', async () => {
  const scene = new Scene();
  const report = scene.nodes.report.bind(scene.nodes);
  const problems = [{ reason: 'BackupsStopped', message: 'backup.url is not set', nodes: [] }] as const;
  scene.nodes.report = async (address) => ({ ...(await report(address)), problems });
  expect(await resultOf(scene, undefined)).toEqual(missing);
});

it('a weekly schedule needs no other field', async () => {
  const scene = new Scene();
  await resultOf(scene, { url: 's3://backups/links', schedule: '0 3 * * SUN' });
  expect(JSON.stringify(scene.double.core.list(resources.statefulSet))).toContain(
    `{"name":"SHORTLINK_BACKUP_INTERVAL_MS","value":"${169 * 3_600_000}"}`,
  );
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { SalvageRequest } from '@shortlink/common/salvage/messages.ts';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { resources } from '../../desired/resources.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { PluginRig } from '../testing/plugin-rig.ts';

const never = new AbortController().signal;
const withBackups = { objectStore: { url: 's3://bucket/links' }, backup: { url: 's3://backups/links' } };

async function running(spec: Parameters<Scene['want']>[0] = {}) {
  const scene = new Scene();
  await scene.want(spec);
  await scene.settle();
  return { scene, rig: new PluginRig(scene) };
}

it('kubectl shortlink keep-history waits until the node has finished', async () => {
  const { rig } = await running(withBackups);
  const outcomes = [{ state: 'running' }, { state: 'kept', successor: 'c0ffee' }];
  rig.recovery.keepHistory = async () => outcomes.shift() ?? { state: 'unchanged' };
  expect((await rig.run('keep-history')).out).toContain('Cluster c0ffee no longer replaces this one');
  expect((await rig.run('keep-history')).out).toContain('nothing to do');
});

it('kubectl shortlink keep-history waits for the backup that it queues, and fails with it', async () => {
  const { scene, rig } = await running(withBackups);
  rig.recovery.keepHistory = async () => ({ state: 'kept', backup: 'kept' });
  const run = async (line: string, state: string) => {
    const job = { id: 7, kind: 'create', backupName: 'kept', state, bytes: 0, bytesDone: 0, message: 'no space' };
    scene.nodes.backupReport = { ...scene.nodes.backupReport, jobs: [job] };
    return rig.run(line);
  };
  expect(await run('keep-history', 'done')).toMatchObject({ exitCode: 0, err: 'backup kept is complete' });
  expect(await run('keep-history', 'failed')).toMatchObject({ exitCode: 1, err: expect.stringContaining('no space') });
  expect(await run('keep-history --no-wait', 'failed')).toMatchObject({ exitCode: 0 });
});

describe('kubectl shortlink backup', () => {
  it('waits for the backup job and reports whether it succeeded or failed', async () => {
    const { scene, rig } = await running(withBackups);
    const job = { id: 7, kind: 'create', backupName: 'nightly', state: 'queued', bytes: 0, bytesDone: 0, message: '' };
    rig.recovery.queueBackupJob = async (_address, kind, name) => {
      const end = kind === 'create' ? { state: 'done' } : { state: 'failed', message: `${name}: a.chunk is corrupt` };
      scene.nodes.backupReport = { ...scene.nodes.backupReport, jobs: [{ ...job, ...end }] };
      return job;
    };
    expect(await rig.run('backup create')).toMatchObject({ exitCode: 0, out: 'backup nightly is complete' });
    expect((await rig.run('backup verify nightly')).err).toContain('nightly: a.chunk is corrupt');
    expect((await rig.run('backup delete ../x')).err).toContain('is not a backup name');
  });

  it('retries while the bucket is unavailable, and names it at the timeout, but does not retry a rejection', async () => {
    const { rig } = await running(withBackups);
    const slow = new ClusterError('cannot use the backup store s3://backups/links', false);
    const failures = [new ClusterError('backup a already exists', true), slow, slow];
    rig.recovery.queueBackupJob = async (_address, kind, backupName) => {
      const failure = failures.shift();
      if (failure !== undefined) throw failure;
      return { id: 1, kind, backupName, state: 'queued', bytes: 0, bytesDone: 0, message: '' };
    };
    expect(await rig.run('backup create a')).toMatchObject({ exitCode: 4 });
    expect((await rig.run('backup create a --timeout 900ms')).err).toContain(
      's3://backups/links; gave up at --timeout',
    );
    expect(await rig.run('backup create a --no-wait')).toMatchObject({
      exitCode: 0,
      err: expect.stringContaining('retrying'),
    });
  });

  it('if backups are not configured, asks the user to set spec.backup.url', async () => {
    const { rig } = await running();
    expect((await rig.run('backup list')).err).toContain('set spec.backup.url first');
  });
});

describe('the status of backups', () => {
  it("reflects the nodes' reports, and keeps its last values if the nodes stop responding", async () => {
    const { scene, rig } = await running(withBackups);
    const after = async (change: Partial<typeof scene.nodes.backupReport>) => {
      scene.nodes.backupReport = { ...scene.nodes.backupReport, ...change };
      const { status } = await scene.settle();
      return { backup: status?.backup, ...status?.conditions?.find(({ type }) => type === 'BackupsCurrent') };
    };
    expect(await after({})).toMatchObject({ backup: undefined, status: 'Unknown', reason: 'NoBackupYet' });
    const last = { name: 'nightly', clusterId: 'cluster', startedAtMs: 120_000, bytes: 1 };
    const backup = { earliest: '1970-01-01T00:01:00Z', last: '1970-01-01T00:02:00Z', lastName: 'nightly' };
    expect(await after({ earliestMs: 1, last })).toMatchObject({ backup, status: 'True' });
    expect((await rig.run('status')).out).toContain('nightly at 1970-01-01T00:02:00Z');
    const problem = { reason: 'BackupDamaged', message: 'a.chunk is corrupt.' };
    expect(await after({ problem })).toMatchObject({ status: 'False', ...problem });
    scene.nodes.backups = async () => Promise.reject(new ClusterError('connection refused', false));
    expect(await after({})).toMatchObject({ backup, status: 'Unknown', reason: 'NoAnswer' });
  });

  it('describes the first backup, and publishes one event for each job that has ended', async () => {
    const { scene } = await running({ ...withBackups, backup: { ...withBackups.backup, interval: '0s' } });
    const messageAfter = async (...states: readonly string[]): Promise<string | undefined> => {
      const job = { kind: 'create', backupName: 'a', bytes: 0, bytesDone: 0, message: '' };
      const jobs = states.map((state, i) => ({ ...job, id: i + 1, state }));
      scene.nodes.backupReport = { ...scene.nodes.backupReport, jobs };
      return (await scene.settle()).status?.conditions?.find(({ type }) => type === 'BackupsCurrent')?.message;
    };
    expect(await messageAfter()).toContain('No backup to s3://backups/links has been queued');
    expect(await messageAfter('failed', 'running')).toBe('The first backup to s3://backups/links, a, is running.');
    await messageAfter('failed', 'done');
    const events = scene.operator.reported.filter((reason) => reason.startsWith('Backup'));
    expect(events).toEqual(['BackupJobFailed', 'BackupCompleted']);
  });
});

describe('kubectl shortlink salvage', () => {
  const fieldsIn = (out: string): unknown => parse(/in spec:\n(.*?)\n\n/s.exec(out)?.[1] ?? '');

  /** Creates a cluster in which every node except links-2 has lost its data. */
  async function afterLoss(spec: Parameters<Scene['want']>[0] = {}, isDefaultSource = false) {
    const { scene, rig } = await running(spec);
    const report = scene.nodes.report.bind(scene.nodes);
    scene.nodes.report = async (address) => {
      const real = { ...(await report(address)), leaders: [], ring: undefined };
      return real.name === 'links-2' ? real : { ...real, nodeId: 'new', map: undefined, replicas: [] };
    };
    const calls: (SalvageRequest & { readonly pod: string })[] = [];
    rig.recovery.salvage = async (address, request) => {
      calls.push({ ...request, pod: (await report(address)).name });
      const replicas = [1, 2, 3].map((shard) => ({ shard, term: 2, index: 3, timeMs: 4 }));
      return {
        rowsWritten: 1,
        result: {
          url: 's3://b',
          isLocal: false,
          replicas,
          divergedShards: [],
          checkpoints: [],
          options: [],
          isDefaultSource,
        },
      };
    };
    return { scene, rig, calls };
  }

  it("sends the bucket given with --to to the surviving node, and prints the new cluster's spec fields", async () => {
    const { scene, rig, calls } = await afterLoss();
    const data = { AWS_ACCESS_KEY_ID: btoa('id'), AWS_SECRET_ACCESS_KEY: btoa('hidden\n') };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3', namespace: 'default' }, data };
    await scene.kubectl.create(resources.secret, secret, never);
    expect((await rig.run('salvage --lost links-0,links-1')).err).toContain('supply a bucket with --to');
    const { out } = await rig.run('salvage --lost links-0 1 --to s3://new/links --credentials-secret s3');
    const bucket = { url: 's3://new/links', accessKeyId: 'id', secretAccessKey: 'hidden' };
    expect(calls).toMatchObject([true, false].map((dryRun) => ({ pod: 'links-2', dryRun, bucket })));
    expect(out).not.toContain('hidden');
    expect(out).toMatch(/Services.*admin token.*kubectl delete slc\/links.*kubectl apply.*reset bootstrap/s);
    expect(fieldsIn(out)).toEqual({
      objectStore: { url: 's3://new/links', credentialsSecretRef: { name: 's3' } },
      bootstrap: { fromObjectStore: { clusterID: 'cluster' } },
    });
  });

  it('if the cluster was installed with Helm, prints Helm commands', async () => {
    const { scene, rig } = await afterLoss(withBackups, true);
    await scene.want({}, { 'meta.helm.sh/release-name': 'prod' });
    const { out } = await rig.run('salvage --lost links-0,links-1');
    expect(fieldsIn(out)).toEqual({ bootstrap: { fromObjectStore: {} } });
    expect(out).toMatch(/delete slc\/links --namespace default\n {2}helm upgrade prod .* --namespace default$/);
  });

  it('is rejected if --lost omits a lost pod, or if the deletion policy would delete the surviving volume', async () => {
    const { scene, rig, calls } = await afterLoss(withBackups);
    expect((await rig.run('salvage --lost links-0')).err).toMatch(/links-1 .* add it to --lost/s);
    await scene.want({ deletionPolicy: 'DeleteVolumes' });
    expect((await rig.run('salvage --lost links-0,links-1')).err).toContain('set spec.deletionPolicy to Retain');
    expect(calls.filter(({ dryRun }) => !dryRun)).toEqual([]);
  });
});

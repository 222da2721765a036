// SPDX-License-Identifier: Apache-2.0
// Tests Object Lock, and the S3 commands of docs/operations/backup.md with a real node and MinIO.
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { S3 } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { root } from '../harness/program.ts';
import { limitedCredentials, startS3Server, whyNoS3Servers } from '../harness/s3-server.ts';
import type { S3Server } from '../harness/s3-server.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const Bucket = 'locked';
const url = `s3://${Bucket}/links`;
const hasAwsCli = spawnSync('aws', ['--version']).status === 0;

let server: S3Server;
let s3: S3;

async function retainFor(Days: number): Promise<void> {
  const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days } } as const;
  await s3.putObjectLockConfiguration({ Bucket, ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule } });
}

/** Saves credentials that allow the actions in the documented policy, plus the additional `actions`. */
async function credentialsWith(...actions: readonly string[]): Promise<string> {
  const usual = [
    'GetObject',
    'PutObject',
    'DeleteObject',
    'AbortMultipartUpload',
    'ListBucket',
    'ListBucketMultipartUploads',
  ];
  const Action = [...usual, ...actions].map((action) => `s3:${action}`);
  const Statement = [{ Effect: 'Allow', Action, Resource: [`arn:aws:s3:::${Bucket}`, `arn:aws:s3:::${Bucket}/*`] }];
  return limitedCredentials(server, JSON.stringify({ Version: '2012-10-17', Statement }));
}

async function keys(): Promise<string[]> {
  return ((await s3.listObjectsV2({ Bucket })).Contents ?? []).map(({ Key = '' }) => Key);
}

async function lockEndMs(Key: string): Promise<number> {
  return (await s3.getObjectRetention({ Bucket, Key })).Retention?.RetainUntilDate?.getTime() ?? 0;
}

/** Finds the documented shell block that contains `word`, and runs it. */
async function runBlock(word: string): Promise<void> {
  const blocks = readFileSync(join(root, 'docs/operations/backup.md'), 'utf8').split('```sh\n').slice(1);
  const block = blocks.map((text) => text.split('\n```')[0] ?? '').find((text) => text.includes(word)) ?? 'false';
  const { endpoint, region } = server.place('');
  const env = { ...process.env, ...server.credentials, AWS_ENDPOINT_URL: endpoint, AWS_DEFAULT_REGION: region };
  await promisify(execFile)('sh', ['-ec', block.replaceAll('BUCKET', Bucket).replaceAll('PREFIX', 'links')], { env });
}

describe.skipIf(whyNoS3Servers() !== undefined)('backups in a bucket with Object Lock', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    server = await startS3Server('minio');
    const { endpoint, region } = server.place('');
    const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = server.credentials;
    s3 = new S3({ endpoint, region, forcePathStyle: true, credentials: { accessKeyId, secretAccessKey } });
    await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true });
  });
  afterAll(async () => server?.stop());

  it('a backup extends the locks on reused objects, or warns if it lacks permission to do so', async () => {
    await using live = directoryStore();
    const store = [`backup.url=${url}`, `backup.endpoint=${server.place('').endpoint}`];
    const credentials = `backup.credentialsFile=${await credentialsWith('GetObjectRetention')}`;
    const set = [`objectStore.url=${live.url}`, ...store, credentials, 'backup.intervalMs=0'];
    await using cluster = await TestCluster.start({ nodes: 1, set });
    const backup = async (...args: readonly string[]) => cli(cluster, 'backup', ...args);
    await eventually('the link', async () => (await createLink(cluster.node(0), { url: 'https://example.com/' })).ok);
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });

    // Raising the retention period by one day simulates the passing of a day between the two backups.
    await retainFor(1);
    const warning = expect.stringContaining(
      'could not be locked: extending a lock, which requires s3:PutObjectRetention',
    );
    expect(await backup('create', 'first', '--wait')).toMatchObject({ exitCode: 0 });
    await retainFor(2);
    expect(await backup('create', 'second', '--wait')).toMatchObject({ exitCode: 0, err: warning });
    expect(await backup('status')).toMatchObject({ exitCode: 1, err: warning });
    const chunk = (await keys()).find((key) => key.includes('/chunks/')) ?? '';
    expect(await lockEndMs(chunk)).toBeLessThan(await lockEndMs('links/backups/second.json'));

    await credentialsWith('GetObjectRetention', 'PutObjectRetention');
    expect(await backup('create', 'third', '--wait')).toMatchObject({ exitCode: 0, err: '' });
    for (const name of ['first', 'second']) expect(await backup('delete', name)).toMatchObject({ exitCode: 0 });
    const untilMs = await lockEndMs('links/backups/third.json');
    expect(await keys()).toContain(chunk);
    for (const key of await keys()) expect(await lockEndMs(key), key).toBeGreaterThanOrEqual(untilMs);
    expect(await backup('status')).toMatchObject({ exitCode: 0, out: expect.stringMatching(/locked until:? +2/) });
  });

  it('if the backup bucket does not exist, a restore fails with an error that names backup.url', async () => {
    const { endpoint, credentialsFile } = server.place('');
    const source = ['--from', 's3://missing', '--backup', 'latest', '--data', join(dirname(server.folder), 'missing')];
    const set = ['--set', `backup.endpoint=${endpoint}`, '--set', `backup.credentialsFile=${credentialsFile}`];
    expect((await cli({ nodes: [] }, 'cluster', 'rebuild', ...source, ...set)).err).toContain('correct backup.url');
  });

  it.skipIf(!hasAwsCli)(
    'the documented commands recover deleted backup objects, so that a restore succeeds',
    async () => {
      const { endpoint, credentialsFile } = server.place('');
      const restore = async () => {
        const data = mkdtempSync(join(dirname(server.folder), 'restored-'));
        const set = ['--set', `backup.endpoint=${endpoint}`, '--set', `backup.credentialsFile=${credentialsFile}`];
        return cli(
          { nodes: [] },
          'cluster',
          'rebuild',
          '--from',
          url,
          '--backup',
          'latest',
          '--data',
          data,
          '--nodes',
          '1',
          ...set,
        );
      };
      await runBlock('put-bucket-lifecycle-configuration');
      const { Rules } = await s3.getBucketLifecycleConfiguration({ Bucket });
      expect(Rules).toMatchObject([{ NoncurrentVersionExpiration: { NoncurrentDays: 7 } }]);
      for (const Key of await keys()) await s3.deleteObject({ Bucket, Key });
      expect(await restore()).toMatchObject({ exitCode: 1, err: expect.stringContaining('delete markers') });
      // Run the block twice, to check that it also succeeds when there are no delete markers.
      for (let run = 0; run < 2; run++) await runBlock('list-object-versions');
      expect(await restore()).toMatchObject({ exitCode: 0, out: expect.stringContaining('backup third of cluster') });
    },
  );
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { create } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { AdminService, GetBackupStatusRequestSchema, ListBackupsRequestSchema } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { ChunkCluster } from '../../../engine/cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../../../engine/cold/testing/chunk-cluster.ts';
import { firstNameIn, putKey } from '../../../engine/recovery/backup/testing/keys.ts';
import { runFor } from '../../../engine/recovery/history/testing/two-histories.ts';
import { during } from '../../../engine/testing/large-messages.ts';
import type { Backups } from '../../../ports/backups.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { asAdmin, startGrpc } from '../../../servers/grpc/testing/grpc-fixture.ts';
import { adminToken, apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

/** Serves the backup API of an in-memory cluster. The cluster's time advances while the API handles a call. */
async function start(more: Partial<ChunkClusterOptions> = {}) {
  const bucket = new MemoryBucket();
  const policy = { intervalMs: 0, verifyIntervalMs: 0, keepMs: 30 * 86_400_000 };
  const window = { lengthMs: 86_400_000, graceMs: 1000, sweepEveryMs: 1000 };
  const chunks = await ChunkCluster.start({ nodes: 1, backups: { bucket, policy }, work: { window }, ...more });
  await putKey(chunks, 0, 'value');
  const node = defined(chunks.nodes[0], 'node').backups;
  // The cluster has its own clock, on which the API's deadlines have no meaning.
  const unlimited = { deadlineMs: Infinity };
  const backups: Backups = {
    status: async (options) => {
      for (let round = 0; round < 30; round++) await chunks.round();
      return during(chunks, node.status({ ...options, ...unlimited }));
    },
    list: async (options) => during(chunks, node.list({ ...options, ...unlimited })),
    listAbandoned: async (cluster, options) =>
      during(chunks, node.listAbandoned(cluster, { ...options, ...unlimited })),
    keepHistory: async (request, options) => during(chunks, node.keepHistory(request, { ...options, ...unlimited })),
    submit: async (request, options) => during(chunks, node.submit(request, { ...options, ...unlimited })),
  };
  const api = await startApi({ backups });
  onTestFinished(async () => api.server.close());
  const env = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  return {
    chunks,
    bucket,
    backups,
    api,
    backup: async (...args: readonly string[]) => runCli(['backup', ...args], env),
  };
}

it('creates, lists, verifies and deletes backups', { tags: ['slow'] }, async () => {
  const { backup, bucket, api, backups } = await start();
  expect(await backup('create', ' first ')).toMatchObject({
    exitCode: 0,
    out: expect.stringMatching(/^backup first is complete: \d+ bytes.*\n.*stays in it for 30d/),
  });
  expect((await backup('create', '--no-wait')).out).toMatch(/^backup \d{8}-\d{6}-2 is queued/);
  expect((await backup('verify', 'first', '--wait')).out).toMatch(/^backup first is intact/);
  expect((await backup('list')).out).toMatch(/^NAME .*\n\d{8}-\d{6}-2 .*\nfirst /i);
  expect(await backup('delete', 'first')).toMatchObject({ exitCode: 0, out: 'backup first was deleted' });
  expect(await backup('status')).toMatchObject({ exitCode: 0, out: expect.stringMatching(/1d, restorable from 2/) });

  const name = firstNameIn(bucket, '/checkpoint-rows/');
  bucket.corrupt(name, 20);
  expect(await backup('verify')).toMatchObject({ exitCode: 1, out: expect.stringContaining(name) });
  expect(await backup('status')).toMatchObject({ exitCode: 1, err: expect.stringContaining(name) });
  const status = await api.request('GET', '/api/v1/admin/backups:status', { token: adminToken });
  expect(status.body).toMatchObject({ problem: { reason: 'BackupDamaged' }, verification: { damaged: [{ name }] } });

  const grpc = await startGrpc({ backups });
  onTestFinished(async () => grpc.close());
  const admin = serviceClient(AdminService, grpc.client);
  const { backups: listed } = await admin.listBackups(create(ListBackupsRequestSchema), asAdmin);
  expect(listed).toHaveLength(1);
  expect(await admin.getBackupStatus(create(GetBackupStatusRequestSchema), asAdmin)).toMatchObject({
    windowMs: 86_400_000n,
    last: listed[0],
    problem: { reason: 'BackupDamaged' },
    verification: { damaged: [{ name }] },
  });
});

it('only queues a verification or a deletion with --no-wait', async () => {
  const { backup } = await start();
  await backup('create', 'first');
  await backup('create', 'second');
  expect((await backup('verify', 'second', '--no-wait')).out).toMatch(/^the verification of backup second is queued/);
  expect((await backup('delete', 'first', '--no-wait')).out).toMatch(/^the deletion of backup first is queued/);
  expect(await backup('delete', '--cluster', 'abc', '--yes', '--no-wait')).toMatchObject({ exitCode: 2 });
});

it('rejects invalid and unknown backup names, and tokens without the admin scope', async () => {
  const { backup } = await start();
  expect(await backup('create', 'my backup')).toMatchObject({
    exitCode: 2,
    err: expect.stringContaining('not a backup name'),
  });
  expect(await backup('verify', 'none')).toMatchObject({
    exitCode: 3,
    err: expect.stringContaining('none does not exist'),
  });
  expect((await backup('list', '--token', apiToken)).err).toMatch(/admin/);
});

it('backup status fails without a backup, and in a known health state that affects backups', async () => {
  const { backup, api } = await start();
  expect(await backup('status')).toMatchObject({ exitCode: 1, err: expect.stringContaining('no backup yet') });
  expect(await backup('create')).toMatchObject({ exitCode: 0, out: expect.stringContaining('is complete') });
  api.shards.problems = [
    { reason: 'ClicksHeld', message: 'full' },
    { reason: 'NodeUnknown', message: 'silent' },
  ];
  expect(await backup('status')).toMatchObject({ exitCode: 0, err: 'note: silent' });
  for (const reason of ['BackupStoreUnsafe', 'Superseded'] as const) {
    api.shards.problems = [{ reason, message: 'the cause' }];
    expect(await backup('status')).toMatchObject({ exitCode: 1, err: expect.stringContaining('the cause') });
  }
});

it('backup status fails without backup.url', async () => {
  const { backup } = await start({ backups: undefined });
  expect(await backup('status')).toMatchObject({ exitCode: 1, err: expect.stringContaining('makes no backups') });
});

it('backup create fails with its job, and so does backup status until the next backup', async () => {
  const { backup, bucket } = await start();
  await backup('create');
  const put = vi.spyOn(bucket, 'put').mockImplementation(() => {
    throw new ObjectStoreError('denied', 'no space');
  });
  for (const name of ['create', 'status'])
    expect(await backup(name)).toMatchObject({ exitCode: 1, err: expect.stringContaining('no space') });
  put.mockRestore();
  for (const name of ['create', 'status']) expect(await backup(name)).toMatchObject({ exitCode: 0 });
});

it.each([1, -1])(
  'backup status fails beside a second cluster, whichever has the last checkpoint (%i)',
  async (sign) => {
    const { backup, chunks } = await start();
    await backup('create');
    const other = await ChunkCluster.start({ nodes: 1, seed: 77, bucket: chunks.bucket });
    // These clocks are also the monotonic ones, so neither may move backwards.
    (sign > 0 ? other : chunks).cluster.nowMs += 3_600_000;
    await runFor(other);
    if (sign < 0) await backup('create');
    chunks.cluster.nowMs += 11 * 60_000;
    const err = expect.stringMatching(/needs --cluster .* multiple clusters/) as unknown;
    expect(await backup('status')).toMatchObject({ exitCode: 1, err });
  },
);

it('backup delete needs exactly one selection, and spares other clusters until it has a backup', async () => {
  const { backup } = await start();
  for (const args of [[], ['a', '--cluster=a'], ['--replaced'], ['a', '--dry-run'], ['--cluster= ']])
    expect(await backup('delete', ...args), args.join(' ')).toMatchObject({ exitCode: 2 });
  expect((await backup('delete', '--cluster=a', '--dry-run')).err).toContain('this cluster has no backup yet');
});

it('deleting the backups of another cluster needs a confirmation, or --yes outside a terminal', async () => {
  const { api, backups } = await start();
  const sizes = { shards: 1, objects: 1, bytes: 1, copiedBytes: 1 };
  vi.spyOn(backups, 'listAbandoned').mockResolvedValue([{ name: 'old', clusterId: 'a', startedAtMs: 1, ...sizes }]);
  const submit = vi.spyOn(backups, 'submit');
  const env = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  const declined = await runCli(['backup', 'delete', '--cluster=a'], env, async () => 'n');
  expect(declined).toMatchObject({ exitCode: 1, err: expect.stringMatching(/old .*rehearsal.*cancelled/s) });
  const script = await runCli(['backup', 'delete', '--cluster=a'], env);
  expect(script).toMatchObject({ exitCode: 2, err: expect.stringContaining('--yes') });
  expect(submit).not.toHaveBeenCalled();
  expect(await runCli(['backup', 'delete', '--cluster=a', '--yes'], env)).toMatchObject({ exitCode: 0 });
  expect(submit.mock.calls).toMatchObject([[{ kind: 'delete', backup: 'old', cluster: 'a' }, {}]]);
});

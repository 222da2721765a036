// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { AdminService, GetBackupStatusRequestSchema, ListBackupsRequestSchema } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { ChunkCluster } from '../../../engine/cold/testing/chunk-cluster.ts';
import { firstNameIn, putKey } from '../../../engine/recovery/backup/testing/keys.ts';
import { during } from '../../../engine/testing/large-messages.ts';
import type { Backups } from '../../../ports/backups.ts';
import { asAdmin, startGrpc } from '../../../servers/grpc/testing/grpc-fixture.ts';
import { adminToken, apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

/** Serves the backup API of an in-memory cluster. The cluster's time advances while the API handles a call. */
async function start() {
  const bucket = new MemoryBucket();
  const policy = { intervalMs: 0, verifyIntervalMs: 0, keepMs: 30 * 86_400_000 };
  const window = { lengthMs: 86_400_000, graceMs: 1000, sweepEveryMs: 1000 };
  const chunks = await ChunkCluster.start({ nodes: 1, backups: { bucket, policy }, work: { window } });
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
  return { bucket, backups, api, backup: async (...args: readonly string[]) => runCli(['backup', ...args], env) };
}

it('creates, lists, verifies and deletes backups', { tags: ['slow'] }, async () => {
  const { backup, bucket, api, backups } = await start();
  expect(await backup('create', ' first ', '--wait')).toMatchObject({
    exitCode: 0,
    out: expect.stringMatching(/^backup first is complete: \d+ bytes.*\n.*stays in it for 30d/),
  });
  expect((await backup('create')).out).toMatch(/^backup \d{8}-\d{6}-2 is queued/);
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

it('backup status warns of a health problem that affects backups, and fails if backups have stopped', async () => {
  const { backup, api } = await start();
  api.shards.problems = [
    { reason: 'BackupStoreUnsafe', message: 'unsafe' },
    { reason: 'ClicksHeld', message: 'full' },
  ];
  expect(await backup('status')).toMatchObject({
    exitCode: 0,
    err: 'warning: this cluster has no backup yet\nwarning: BackupStoreUnsafe: unsafe',
  });
  api.shards.problems = [{ reason: 'Superseded', message: 'replaced' }];
  expect(await backup('status')).toMatchObject({ exitCode: 1, err: expect.stringContaining('replaced') });
});

it('backup delete needs exactly one selection, and spares other clusters until it has a backup', async () => {
  const { backup } = await start();
  for (const args of [[], ['a', '--replaced'], ['--replaced', '--cluster=a'], ['a', '--dry-run'], ['--cluster= ']])
    expect(await backup('delete', ...args), args.join(' ')).toMatchObject({ exitCode: 2 });
  expect((await backup('delete', '--replaced', '--dry-run')).err).toContain('this cluster has no backup yet');
});

it('in a terminal, deleting the backups of other clusters needs a confirmation', async () => {
  const { api, backups } = await start();
  const sizes = { shards: 1, objects: 1, bytes: 1, copiedBytes: 1 };
  vi.spyOn(backups, 'listAbandoned').mockResolvedValue([{ name: 'old', clusterId: 'a', startedAtMs: 1, ...sizes }]);
  const submit = vi.spyOn(backups, 'submit');
  const env = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  const declined = await runCli(['backup', 'delete', '--replaced'], env, async () => 'n');
  expect(declined).toMatchObject({ exitCode: 1, err: expect.stringMatching(/old .*rehearsal.*cancelled/s) });
  expect(submit).not.toHaveBeenCalled();
});

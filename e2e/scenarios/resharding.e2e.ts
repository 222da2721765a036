// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '@shortlink/client';
import type { Api, Shortlink } from '@shortlink/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AuditedData, auditSettings } from '../harness/audited-data.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { EveryKind } from '../harness/every-kind.ts';
import { ManagedData } from '../harness/managed-data.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { runProgram } from '../harness/run-program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { Workload } from '../harness/workload.ts';

// The tests run in order on one cluster, which holds every kind of data and is under load throughout.
const token = 'the-admin-token-of-this-test-0123456789';
const directory = mkdtempSync(join(tmpdir(), 'shortlink-resharding-'));
const store = directoryStore();
const backups = pathToFileURL(join(directory, 'backups')).href;
const auth = `auth.adminTokenFile=${directory}/token`;
const set = [
  `objectStore.url=${store.url}`,
  'chunks.checkpointEveryMs=1000',
  `backup.url=${backups}`,
  'backup.intervalMs=0',
  auth,
  ...auditSettings,
];
let duringSplit = '';
let cluster: TestCluster;
let client: Shortlink;
let data: EveryKind;
let audited: AuditedData;
let managed: ManagedData;
let workload: Workload;
const cleanups: (() => unknown)[] = [
  () => rmSync(directory, { recursive: true }),
  async () => store[Symbol.asyncDispose](),
];

function clientOf({ nodes }: TestCluster, as = token): Shortlink {
  return connect({ nodes: nodes.map(({ api }) => api), token: as, timeoutMs: 60_000 });
}

async function shard(...args: readonly (string | number)[]) {
  const api = cluster.nodes.map((node) => node.api).join(',');
  return runProgram(['shard', ...args.map(String), '--api', api, '--token', token]);
}

async function upload(): Promise<void> {
  expect(await shard('upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
}

async function shards(): Promise<readonly Api.ShardSummary[]> {
  return (await client.api.listShards()).shards;
}

async function lastShard(): Promise<number> {
  return (await shards()).at(-1)?.id ?? 0;
}

async function expectEverything(): Promise<void> {
  await workload.awaitWrites(20);
  await data.expectStored(client, (as) => clientOf(cluster, as));
  await data.expectSubscribersCurrent();
  await audited.expectStored(client.api);
  await managed.expectStored(cluster.node(0));
}

beforeAll(async () => {
  writeFileSync(join(directory, 'token'), token);
  cluster = await TestCluster.start({ nodes: 3, set });
  cleanups.push(async () => cluster[Symbol.asyncDispose]());
  client = clientOf(cluster);
  // Both data sets share one upload, which runs while they are being written. Each data set therefore has both hot and
  // cold data.
  audited = await AuditedData.write(client.api, async () => (data = await EveryKind.write(client, upload)));
  cleanups.push(() => audited[Symbol.dispose]());
  managed = await ManagedData.write(cluster.node(0), token);
  const headers = { authorization: `Bearer ${token}` };
  const targets = cluster.nodes.map(({ api, redirect }) => ({ api, redirect, headers }));
  workload = new Workload(targets, { clients: 3, pauseMs: 50, createPauseMs: 50, visitors: 1, retryMs: 60_000 });
  cleanups.push(async () => Promise.allSettled([workload.stop(), data.stop()]));
}, 180_000);

afterAll(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
});

test('an invalid split, merge or cancellation is rejected with an error that explains why', async () => {
  expect((await shard('split', 7)).err).toContain('shard 7 not found');
  expect((await shard('split', 1, '--at', 'm')).err).toContain('--force');
  expect((await shard('merge', 1, 1)).err).toContain('two different shards');
  expect((await shard('cancel')).err).toContain('no split or merge is running');
});

test('`split --streams` moves the streams to their own shard', async () => {
  await data.countDuring(async () => {
    const out = expect.stringMatching(/^2 +\[min, 0x02\).*\n3 +\[0x02, max\)/m) as string;
    expect(await shard('split', 1, '--streams', '--wait')).toMatchObject({ exitCode: 0, out });
  });
  await expectEverything();
});

test('cancelling a split leaves the original shard unchanged', async () => {
  const { id } = await client.api.splitShard({ id: 3, body: { atHex: '6d', force: true } });
  await client.api.cancelResharding();
  const { events } = await client.api.listShards();
  expect(events.at(-1)).toMatchObject({ reshardingId: id, kind: 'abandoned' });
  expect(await lastShard()).toBe(3);
});

test('a split at the median key completes even if the meta group leader is killed', async () => {
  const { id } = await client.api.splitShard({ id: 3, body: { force: true } });
  const { metaLeaderNodeId, nodes } = await client.api.getCluster();
  const name = nodes.find((node) => node.id === metaLeaderNodeId)?.name;
  const victim = cluster.nodes.find((node) => node.name === name) ?? expect.fail('the meta group has no leader');
  await victim.kill();
  duringSplit = new Date().toISOString();
  victim.start();
  await eventually('the split to complete', async () => (await lastShard()) === id + 1, 120_000);
  await cluster.ready();
  await expectEverything();
});

test('the two halves of a split shard merge without losing data', async () => {
  const upper = await lastShard();
  await data.countDuring(async () => {
    expect(await shard('merge', upper, upper - 1, '--wait')).toMatchObject({ exitCode: 0, err: '' });
  });
  expect(await shards()).toHaveLength(2);
  await expectEverything();
});

test('no request failed during the splits and merges, and the history is linearizable', async () => {
  await workload.stop();
  await data.stop();
  expect(workload.unanswered).toEqual([]);
  expect(await workload.problems(cluster.node(1))).toEqual([]);
});

test('a backup succeeds after splits and merges', async () => {
  await checkpointed(cluster, 2);
  const args = ['--wait', '--api', cluster.node(0).api, '--token', token];
  expect(await runProgram(['backup', 'create', 'merged', ...args])).toMatchObject({ exitCode: 0 });
  await cluster.kill();
});

test.each([
  ['from the latest checkpoints', () => ['--from', store.url]],
  ['to a point in time during a split', () => ['--from', store.url, '--at', duringSplit]],
  ['from the backup', () => ['--from', backups, '--backup', 'merged']],
])('a cluster restored %s contains all data exactly once', async (_name, source) => {
  const [restored, basePort] = [mkdtempSync(join(directory, 'restored-')), cluster.basePort];
  const options = [`objectStore.url=${pathToFileURL(`${restored}-objects`).href}`, auth, ...auditSettings].flatMap(
    (one) => ['--set', one],
  );
  const target = ['--copy', '--data', restored, '--nodes', '1', '--base-port', String(basePort), ...options];
  expect(await runProgram(['cluster', 'rebuild', ...source(), ...target])).toMatchObject({ exitCode: 0 });
  await using next = await TestCluster.start({ data: restored, basePort, nodes: 1 });
  await data.expectStored(clientOf(next), (as) => clientOf(next, as), { isRestored: true });
  await audited.expectStored(clientOf(next).api, { isRestored: true });
  await managed.expectStored(next.node(0));
});

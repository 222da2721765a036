// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Api } from '../../client/src/index.ts';
import { AuditedData, auditSettings } from '../harness/audited-data.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli } from '../harness/command-line.ts';
import { visitWithRetry } from '../harness/links-api.ts';
import { ManagedData } from '../harness/managed-data.ts';
import { metric } from '../harness/metric.ts';
import { directoryStore } from '../harness/object-stores.ts';
import type { TestStore } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const token = 'admin-test-token';
const url = 'https://example.com/';
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-backup-'));
  writeFileSync(join(directory, 'token'), token);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function apiOf(cluster: TestCluster, as = token): Api.Methods {
  return connect({ nodes: cluster.nodes.map(({ api }) => api), token: as, timeoutMs: 60_000 }).api;
}

/** Runs a command that must succeed, and returns its output. */
async function run(cluster: TestCluster, ...args: readonly string[]): Promise<string> {
  const ran = await cli(cluster, ...args, '--token', token);
  expect(ran, args.join(' ')).toMatchObject({ exitCode: 0 });
  return ran.out;
}

async function rebuild(...args: readonly string[]) {
  const place = { data: mkdtempSync(join(directory, 'restored-')), basePort: await freeBasePort(1), nodes: 1 };
  const flags = ['--data', place.data, '--nodes', '1', '--base-port', String(place.basePort)];
  const auth = ['--set', `auth.adminTokenFile=${directory}/token`];
  return { place, ...(await cli({ nodes: [] }, 'cluster', 'rebuild', ...flags, ...auth, ...args)) };
}

function settings(store: TestStore): string[] {
  return [`auth.adminTokenFile=${directory}/token`, `objectStore.url=${store.url}`];
}

/** Creates links until `stop` is called. `codes` lists the acknowledged links. */
function startLoad(api: Api.Methods): { readonly codes: string[]; readonly stop: () => Promise<void> } {
  const codes: string[] = [];
  const stopping = new AbortController();
  const running = (async () => {
    while (!stopping.signal.aborted && codes.length < 5000) codes.push((await api.createLink({ body: { url } })).code);
  })();
  return {
    codes,
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
}

/** Writes every kind of data. The first half is uploaded to chunks, and the rest stays in the hot tier. */
async function fill(cluster: TestCluster, film: string): Promise<Api.CreatedApiKey> {
  const api = apiOf(cluster);
  const add = async (views: number) => api.addToSeries({ series: 'pages', body: { sums: { views }, wait: true } });
  const key = await api.createApiKey({ body: { name: 'ann', role: 'viewer' } });
  await api.createLink({ body: { url, code: 'cold', title: 'Cold' } });
  await add(3);
  writeFileSync(film, randomBytes(3 * 2 ** 20).toString('base64'));
  await run(cluster, 'stream', 'append', 'films', '--create', '--file', film);
  await run(cluster, 'shard', 'upload', '--all', '--wait');
  await run(cluster, 'set', 'greeting', 'hello');
  await add(4);
  return key;
}

it('if the meta group leader is killed during a backup, the backup still completes and can be restored', async () => {
  await using live = directoryStore();
  await using backups = directoryStore();
  // The bandwidth limit set below makes the backup last long enough to be interrupted.
  const set = [...settings(live), `backup.url=${backups.url}`, 'backup.intervalMs=0', 'backup.verifyIntervalMs=0'];
  set.push('chunks.bytesPerSecond=1MiB', ...auditSettings);
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
  const api = apiOf(cluster);
  const film = join(directory, 'film');
  using audited = await AuditedData.write(api, async () => run(cluster, 'shard', 'upload', '--all', '--wait'));
  const managed = await ManagedData.write(cluster.node(0), token);
  const key = await fill(cluster, film);
  const load = startLoad(api);
  await eventually('the first 20 links to be created', async () => load.codes.length >= 20);
  const acknowledged = [...load.codes];
  const creating = run(cluster, 'backup', 'create', 'first', '--wait');
  await eventually(
    'the copy to start',
    async () => (await api.getBackupStatus()).jobs.some(({ bytesDone }) => bytesDone > 0),
    60_000,
  );
  await load.stop();
  const { metaLeaderNodeId, nodes } = await api.getCluster();
  const leader = cluster.node(Number(nodes.find(({ id }) => id === metaLeaderNodeId)?.name.replace('node', '')));
  await leader.kill();
  expect(await creating).toContain('backup first is complete');
  const chunks = backups.names().filter((name) => name.includes('/chunks/'));
  const second = JSON.parse(await run(cluster, 'backup', 'create', 'second', '--wait', '--output', 'json')) as {
    backup: Api.Backup;
  };
  expect(second.backup.copiedBytes).toBeLessThan(2 ** 20);
  expect(backups.names().filter((name) => name.includes('/chunks/'))).toEqual(chunks);
  await api.revokeApiKey({ id: key.id });

  const path = join(fileURLToPath(backups.url), chunks[0] ?? '');
  const intact = readFileSync(path);
  writeFileSync(
    path,
    intact.map((byte, i) => (i === 30 ? byte ^ 1 : byte)),
  );
  const verified = await cli(cluster, 'backup', 'verify', '--token', token);
  expect(verified).toMatchObject({ exitCode: 1, out: expect.stringContaining(chunks[0] ?? '') });
  const survivor = cluster.nodes.find((node) => node !== leader) ?? leader;
  await eventually(
    'the metric to report a backup problem',
    async () => (await metric(survivor, 'shortlink_node_backup_problem')) === 1,
  );
  writeFileSync(path, intact);
  await cluster.kill();
  rmSync(fileURLToPath(live.url), { recursive: true });

  const options = auditSettings.flatMap((one) => ['--set', one]);
  const rebuilt = await rebuild('--from', backups.url, '--backup', 'first', ...options);
  expect(rebuilt).toMatchObject({ exitCode: 0, err: expect.stringContaining('all sessions end') });
  await using restored = await TestCluster.open(rebuilt.place);
  for (const code of ['cold', ...acknowledged]) expect((await visitWithRetry(restored.node(0), code)).status).toBe(302);
  expect(await run(restored, 'get', 'greeting')).toBe('hello');
  expect((await apiOf(restored).getSeries({ series: 'pages' })).totals).toEqual({ views: 7 });
  expect(await apiOf(restored, key.token).getLink({ code: 'cold' })).toMatchObject({ title: 'Cold' });
  expect((await run(restored, 'stream', 'get', 'films', '1')) === readFileSync(film, 'utf8')).toBe(true);
  await audited.expectStored(apiOf(restored), { isRestored: true });
  await managed.expectStored(restored.node(0));
}, 240_000);

it(
  'a point-in-time restore omits later changes, and does not interrupt the uploads of the source cluster',
  { tags: ['smoke'], timeout: 240_000 },
  async () => {
    await using live = directoryStore();
    await using drill = directoryStore();
    const fast = ['chunks.checkpointEveryMs=1000', 'chunks.gcMinAgeMs=1000'];
    await using cluster = await TestCluster.start({ nodes: 1, set: [...settings(live), ...fast] });
    const api = apiOf(cluster);
    await api.createLink({ body: { url, code: 'good' } });
    await checkpointed(cluster);
    const at = new Date().toISOString();
    await api.deleteLink({ code: 'good' });
    await api.createLink({ body: { url, code: 'later' } });
    await run(cluster, 'shard', 'upload', '--all', '--wait');
    await checkpointed(cluster);
    const { earliest = '' } = await api.getBackupStatus();

    const copy = ['--from', live.url, '--copy', '--set', `objectStore.url=${drill.url}`];
    const early = await rebuild(...copy, '--at', '2020-01-01 00:00Z');
    expect(early).toMatchObject({ exitCode: 1, err: expect.stringContaining(`choose a time from ${earliest} to`) });
    const rebuilt = await rebuild(...copy, '--at', at);
    expect(rebuilt).toMatchObject({ exitCode: 0, out: expect.stringMatching(/AS OF\n1 .*Z/i) });
    await using restored = await TestCluster.open(rebuilt.place);
    expect((await visitWithRetry(restored.node(0), 'good')).status).toBe(302);
    expect((await visitWithRetry(restored.node(0), 'later')).status).toBe(410);
    await api.createLink({ body: { url, code: 'after-the-copy' } });
    await run(cluster, 'shard', 'upload', '--all', '--wait');
    expect(live.names().filter((name) => name.includes('/chunks/'))).toHaveLength(2);
  },
);

it('a verification lets a backup pass, and resumes after the meta group leader is killed', async () => {
  await using live = directoryStore();
  await using backups = directoryStore();
  const set = [...settings(live), `backup.url=${backups.url}`, 'backup.intervalMs=0', 'backup.verifyIntervalMs=0'];
  set.push('chunks.bytesPerSecond=64KiB', 'chunks.maxCandidates=16');
  await using cluster = await TestCluster.start({ nodes: 3, set });
  const api = apiOf(cluster);
  const job = async (id: number) => (await api.getBackupStatus()).jobs.find((one) => one.id === id);
  const until = async (id: number, state: string) =>
    eventually(`job ${id} to be ${state}`, async () => (await job(id))?.state === state, 60_000);
  for (let chunk = 0; chunk < 6; chunk++) {
    await api.putKey({ key: `key${chunk}`, body: { valueBase64: randomBytes(64 * 1024).toString('base64') } });
    await api.uploadShards();
  }
  await run(cluster, 'shard', 'upload', '--all', '--wait');
  await api.createBackup({ body: { name: 'first' } });
  await until(1, 'done');
  const chunks = backups.names().filter((name) => name.includes('/chunks/'));
  const [first = '', ...others] = chunks.toSorted().map((name) => join(fileURLToPath(backups.url), name));
  const { metaLeaderNodeId, nodes } = await api.getCluster();

  const verifying = run(cluster, 'backup', 'verify', '--checksums');
  await until(2, 'running');
  await api.createBackup({ body: { name: 'second' } });
  await until(3, 'done');
  // Checkpoint parts of any size precede the chunks, so only the remaining bytes show which chunk is being read.
  const otherBytes = others.reduce((sum, path) => sum + statSync(path).size, 0);
  await eventually(
    'the second chunk to be read',
    async () => {
      const { bytes = 0, bytesDone = 0 } = (await job(2)) ?? {};
      return bytesDone > 0 && bytes - bytesDone < otherBytes;
    },
    60_000,
  );
  expect(await job(2)).toMatchObject({ state: 'running' });
  // An attempt that started over would report this chunk as missing.
  rmSync(first);
  await cluster.node(Number(nodes.find(({ id }) => id === metaLeaderNodeId)?.name.replace('node', ''))).kill();
  expect(await verifying).toMatch(/^backup first is intact: the checksums of \d+ bytes match/);
});

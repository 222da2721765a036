// SPDX-License-Identifier: Apache-2.0
import { cpSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import { createLink, visitWithRetry } from '../harness/links-api.ts';
import { metric } from '../harness/metric.ts';
import { directoryStore } from '../harness/object-stores.ts';
import type { TestStore } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const timeout = 400_000;
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-rollback-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Without a retention window, the inputs of a merge are soon deleted. */
function settings(live: TestStore, backups: TestStore): string[] {
  const fast = [
    'chunks.checkpointEveryMs=1000',
    'chunks.gcMinAgeMs=1000',
    'backup.windowMs=0',
    'chunks.maxCandidates=2',
  ];
  return [`objectStore.url=${live.url}`, `backup.url=${backups.url}`, 'backup.intervalMs=0', ...fast];
}

async function run(cluster: TestCluster, ...args: readonly string[]): Promise<string> {
  const ran = await cli(cluster, ...args);
  expect(ran, `${args.join(' ')}: ${ran.err}`).toMatchObject({ exitCode: 0 });
  return ran.out;
}

async function createLinks(cluster: TestCluster, count: number): Promise<string[]> {
  const { api } = connect({ nodes: cluster.nodes.map((node) => node.api), timeoutMs: 60_000 });
  const codes: string[] = [];
  while (codes.length < count) codes.push((await api.createLink({ body: { url: 'https://example.com/' } })).code);
  return codes;
}

async function rebuild(...args: readonly string[]) {
  const place = { data: mkdtempSync(join(directory, 'restored-')), basePort: await freeBasePort(1), nodes: 1 };
  const flags = ['--data', place.data, '--nodes', '1', '--base-port', String(place.basePort)];
  return { place, ...(await cli({ nodes: [] }, 'cluster', 'rebuild', ...flags, ...withoutAuthentication, ...args)) };
}

async function expectRestored(
  args: readonly string[],
  present: readonly string[],
  absent: readonly string[],
): Promise<void> {
  const rebuilt = await rebuild(...args);
  expect(rebuilt, `the restore: ${rebuilt.err}`).toMatchObject({ exitCode: 0 });
  await using restored = await TestCluster.open(rebuilt.place);
  for (const code of present) expect((await visitWithRetry(restored.node(0), code)).status).toBe(302);
  for (const code of absent) expect((await visitWithRetry(restored.node(0), code)).status).toBe(404);
}

async function whileKilled(cluster: TestCluster, change: () => void): Promise<void> {
  await cluster.kill();
  change();
  for (const node of cluster.nodes) node.start();
  await cluster.ready();
}

/** Waits until every node is ready, and either does or does not advise keeping its history. */
async function untilPaused(cluster: TestCluster, isPaused: boolean): Promise<void> {
  for (const { ops } of cluster.nodes) {
    await eventually(`uploads to ${isPaused ? 'pause' : 'resume'}`, async () => {
      const response = await fetch(`${ops}/readyz`);
      return (await response.text()).includes('keep-history') === isPaused && response.ok;
    });
  }
}

async function expectBothHistories(nodes: number, hasChunks: boolean): Promise<void> {
  await using live = directoryStore();
  await using backups = directoryStore();
  await using saved = directoryStore();
  await using cluster = await TestCluster.start({ nodes, set: settings(live, backups) });
  const write = async (count: number): Promise<string[]> => {
    const codes = await createLinks(cluster, count);
    if (hasChunks) await run(cluster, 'shard', 'upload', '--all', '--wait');
    return codes;
  };
  const shared = await write(10);
  const sharedChunks = live.names().filter((name) => name.includes('/chunks/'));
  const snapshot = join(directory, 'snapshot');
  await whileKilled(cluster, () => cpSync(cluster.data, snapshot, { recursive: true }));
  const other = [...(await write(10)), ...(await write(10)), ...(await write(10))];
  await eventually(
    'merged chunks to be deleted',
    () => sharedChunks.every((name) => !live.names().includes(name)),
    60_000,
  );
  await checkpointed(cluster);
  let before: readonly string[] = [];
  await whileKilled(cluster, () => {
    rmSync(cluster.data, { recursive: true });
    renameSync(snapshot, cluster.data);
    before = live.names().filter((name) => /\.(json|chunk)$/.test(name));
  });

  for (const node of cluster.nodes) {
    const response = await createLink(node, { url: 'https://example.com/reissued', code: other[0] });
    expect(response.status, 'a code of the other history, right after the start (M-I26)').toBe(503);
  }
  await untilPaused(cluster, true);
  expect((await cli(cluster, 'backup', 'create', '--wait')).err).toContain('another history');
  await eventually('info to report the state', async () =>
    (await cli(cluster, 'info')).out.includes('HistoryDiverged'),
  );
  expect(live.names()).toEqual(expect.arrayContaining([...before]));
  await expectRestored(
    ['--from', live.url, '--copy', '--set', `objectStore.url=${saved.url}`],
    [...shared, ...other],
    [],
  );

  const refusal = { exitCode: 4, err: expect.stringMatching(/codes: .*; and 22 more/) };
  expect(await cli(cluster, 'cluster', 'keep-history')).toMatchObject(refusal);
  const outcome: unknown = JSON.parse(await run(cluster, 'cluster', 'keep-history', '--yes', '--output', 'json'));
  expect(outcome).toMatchObject({ state: 'kept', lostChunks: 0 });
  expect(live.names(), 'the chunks that the other history deleted').toEqual(expect.arrayContaining(sharedChunks));
  await untilPaused(cluster, false);
  const kept = await write(1);
  await run(cluster, 'backup', 'create', '--wait');
  expect(await run(cluster, 'backup', 'verify')).toContain('intact');
  await cluster.kill();
  await expectRestored(['--from', backups.url, '--backup', 'latest'], [...shared, ...kept], other);
}

it('after a volume is rolled back, either history can be kept (M-I13)', { timeout }, async () => {
  await expectBothHistories(1, false);
});

it.each([
  { nodes: 1, hasChunks: true },
  { nodes: 3, hasChunks: false },
  { nodes: 3, hasChunks: true },
])(
  'either history can be kept on $nodes nodes (merged chunks: $hasChunks)',
  { timeout },
  async ({ nodes, hasChunks }) => {
    await expectBothHistories(nodes, hasChunks);
  },
);

it('a restore supersedes a running cluster only on request, which can be undone (M-I14)', { timeout }, async () => {
  await using live = directoryStore();
  await using backups = directoryStore();
  await using cluster = await TestCluster.start({ nodes: 1, set: settings(live, backups) });
  const codes = await createLinks(cluster, 3);
  await checkpointed(cluster);
  const rejected = { exitCode: 1, err: expect.stringContaining('is still running') };
  expect(await rebuild('--from', live.url)).toMatchObject(rejected);
  const volume = ['cluster', 'rebuild-volume', '--data.dir', join(directory, 'volume'), '--objectStore.url', live.url];
  volume.push('--node.name', 'new', '--cluster.initialNodes', 'new=127.0.0.1:1');
  expect(await cli({ nodes: [] }, ...volume)).toMatchObject(rejected);
  expect(await cli({ nodes: [] }, ...volume, '--take-over')).toMatchObject({ exitCode: 0 });
  await untilPaused(cluster, true);

  expect(await run(cluster, 'cluster', 'keep-history')).toContain('no longer replaces this one');
  expect(await run(cluster, 'cluster', 'keep-history')).toContain('nothing to do');
  await untilPaused(cluster, false);
  codes.push(...(await createLinks(cluster, 3)));
  await run(cluster, 'backup', 'create', '--wait');
  await eventually(
    'the metric to be reset',
    async () => (await metric(cluster.node(0), 'shortlink_node_superseded')) === 0,
  );
  await cluster.kill();
  await expectRestored(['--from', live.url, '--set', `backup.url=${backups.url}`], codes, []);
});

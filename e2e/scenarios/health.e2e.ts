// SPDX-License-Identifier: Apache-2.0
// Stops background work on real nodes, and checks that other nodes report it.
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const waitMs = 120_000;
let folder: string;
let cluster: TestCluster;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'shortlink-health-'));
  const stores = [`objectStore.url=file://${folder}/objects`, `backup.url=file://${folder}/backups`];
  cluster = await TestCluster.start({ nodes: 3, shards: 1, set: [...stores, 'chunks.checkpointEveryMs=2000'] });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

async function get<T>(path: string): Promise<T> {
  return (await (await fetch(`${cluster.node(0).api}/api/v1/${path}`)).json()) as T;
}

async function problems(): Promise<readonly Api.HealthProblem[]> {
  return defined((await get<Api.Cluster>('cluster')).health, 'the health').problems;
}

async function healthy(): Promise<void> {
  await expect.poll(problems, { timeout: waitMs, interval: 250 }).toEqual([]);
}

/** Waits until node 0 reports that `node` is in the state. */
async function reported(reason: string, { name }: TestNode): Promise<void> {
  const reasons = async () => (await problems()).filter(({ nodes }) => nodes.includes(name)).map((one) => one.reason);
  await expect.poll(reasons, { timeout: waitMs, interval: 250 }).toContain(reason);
}

async function exported(reason: string, ...nodes: readonly TestNode[]): Promise<void> {
  const series = `shortlink_node_health_problem{reason="${reason}"`;
  await eventually(series, async () =>
    (await Promise.all(nodes.map(async (node) => metric(node, series)))).includes(1),
  );
}

test('clicks that a nearly full disk holds are reported, and a shutdown commits them', async () => {
  const node = cluster.node(2);
  expect(await cli(cluster, 'link', 'create', 'https://example.com/', '--code', 'held')).toMatchObject({
    exitCode: 0,
  });
  await healthy();
  await node.kill();
  await reported('NodeUnknown', node);
  await exported('NodeUnknown', cluster.node(0), cluster.node(1));
  node.start({ SHORTLINK_STREAMS_MIN_FREE_BYTES: String(2 ** 40) });
  await cluster.ready();
  await healthy();

  const visited = cluster.node(1);
  for (let i = 0; i < 50; i++) await fetch(`${visited.redirect}/held`, { redirect: 'manual' });
  await reported('ClicksHeld', visited);
  await exported('ClicksHeld', visited);
  const cause = 'a node’s disk is nearly full (streams.minFreeBytes)';
  const stats = async () => get<Api.ClickStats>('clicks?code=held');
  const held = await stats();
  expect(held).toMatchObject({ partial: true, total: 0 });
  expect(held.clicksHeld).toContain(cause);
  expect(await get('clicks:export?code=held&format=json')).toMatchObject({ clicksHeld: held.clicksHeld });
  expect(await get('availability')).toMatchObject({
    changes: 'available',
    health: 'warning',
    clicksHeld: held.clicksHeld,
  });
  expect((await cli(cluster, 'info')).out).toContain(`ClicksHeld on ${visited.name}`);
  expect(visited.log).toContain(cause);
  expect(await visited.isReady()).toBe(true);

  await visited.terminate();
  expect(await stats()).toMatchObject({ total: 50 });
  await node.kill();
  await Promise.all([node.startUntilReady(), visited.startUntilReady()]);
  await healthy();
});

test('a leader that cannot read the object store does not report a fresh checkpoint', async () => {
  await healthy();
  const before = await cluster.leader();
  const next = cluster.node((before.index + 1) % 3);
  renameSync(`${folder}/objects`, `${folder}/unmounted`);
  expect(await cli(cluster, 'shard', 'transfer', '1', next.name)).toMatchObject({ exitCode: 0 });
  await reported('ObjectStoreFailing', next);
  const leader = await cluster.leader();
  await reported('CheckpointUnknown', leader);
  await exported('CheckpointUnknown', leader);
  expect(await (await fetch(`${leader.ops}/metrics`)).text()).toContain('checkpoint_age_seconds{shard="1"} +Inf');
  renameSync(`${folder}/unmounted`, `${folder}/objects`);
  // The former leader does not repeat its failed tasks, so it may report them for three more minutes.
  const ofLeader = async () => (await problems()).filter(({ nodes }) => nodes.includes(leader.name));
  await expect.poll(ofLeader, { timeout: waitMs, interval: 250 }).toEqual([]);
  await checkpointed(cluster);
});

test('a node that has lost objectStore.url is reported, even if the cluster has no chunks', async () => {
  const node = cluster.node(2);
  await node.terminate();
  node.start({ SHORTLINK_OBJECT_STORE_URL: '', SHORTLINK_BACKUP_URL: '' });
  await expect.poll(problems, { timeout: waitMs, interval: 250 }).toContainEqual(
    expect.objectContaining({
      reason: 'ObjectStoreFailing',
      message: expect.stringContaining('objectStore.url is not set'),
      nodes: [node.name],
    }),
  );
});

test('a node without a quorum reports its own state, and the others as unknown', async () => {
  await Promise.all([cluster.node(1).kill(), cluster.node(2).kill()]);
  await reported('ShardWithoutLeader', cluster.node(0));
  await reported('NodeUnknown', cluster.node(1));
});

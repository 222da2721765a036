// SPDX-License-Identifier: Apache-2.0
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkpointed } from '../harness/checkpointed.ts';
import { withoutAuthentication } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { directoryStore, s3Store } from '../harness/object-stores.ts';
import type { TestStore } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { runProgram } from '../harness/run-program.ts';
import { whyNoS3Servers } from '../harness/s3-server.ts';
import { clusterStatus, TestCluster } from '../harness/test-cluster.ts';
import { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

// These tests delete all nodes and their disks, and restore the cluster from the object store.

const why = whyNoS3Servers();
if (why !== undefined) process.stderr.write(`the disaster test on an S3 server is skipped: ${why}\n`);

const inChunks = 900;
const inCheckpoint = 60;

function settings(store: TestStore): string[] {
  return [`objectStore.url=${store.url}`, ...store.set, 'chunks.sealAfterBytes=40000', 'chunks.checkpointEveryMs=1000'];
}

async function load(node: TestNode, prefix: string, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const response = await createLink(node, { url: `https://example.com/${prefix}/${i}`, code: `${prefix}${i}` });
    expect(response.status).toBe(201);
    await response.arrayBuffer();
  }
}

async function remove(node: TestNode, code: string): Promise<void> {
  const response = await fetch(`${node.api}/api/v1/links/${code}`, { method: 'DELETE' });
  expect(response.status).toBe(204);
}

/** Returns the values of all series of a metric on a node. */
async function metric(node: TestNode, name: string): Promise<number[]> {
  const text = await (await fetch(`${node.ops}/metrics`)).text();
  const lines = text.split('\n').filter((line) => line.startsWith(name));
  return lines.map((line) => Number(line.split(' ').at(-1)));
}

/** Waits until every node reports that a chunk is retired and that no generation awaits upload. */
async function retired(cluster: TestCluster): Promise<void> {
  await eventually(
    'retired chunks, and no generation awaiting upload',
    async () => {
      for (const node of cluster.nodes) {
        const [chunks = 0] = await metric(node, 'shortlink_node_chunks{state="retired"}');
        const waiting = await metric(node, 'shortlink_node_generations_waiting');
        if (chunks < 1 || waiting.some((count) => count > 0)) return false;
      }
      return true;
    },
    90_000,
  );
}

/**
 * Checks that every node reflects the link creations and deletions that were acknowledged before the last checkpoint.
 */
async function expectAll(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) {
    for (let i = 0; i < inChunks; i += 7) {
      const expected = i === 7 ? 410 : 302;
      expect((await visit(node, `a${i}`)).status, `a${i}`).toBe(expected);
    }
    for (let i = 0; i < inCheckpoint; i++)
      expect((await visit(node, `b${i}`)).status, `b${i}`).toBe(i === 3 ? 410 : 302);
    expect(await visit(node, 'a14')).toEqual({ status: 302, location: 'https://example.com/a/14' });
  }
}

/**
 * Creates a cluster in which some links are stored in chunks, while other links and some deletions exist only in a
 * checkpoint. Then kills all nodes and copies their data directories to `saved`.
 */
async function loseCluster(store: TestStore, saved: string) {
  await using cluster = await TestCluster.start({ nodes: 3, set: settings(store) });
  await load(cluster.node(0), 'a', inChunks);
  await retired(cluster);
  await load(cluster.node(1), 'b', inCheckpoint);
  await remove(cluster.node(2), 'a7');
  await remove(cluster.node(2), 'b3');
  await checkpointed(cluster);
  const clusterId = (await clusterStatus(cluster.node(0)))?.clusterId ?? '';
  for (const node of cluster.nodes) await node.kill();
  cpSync(cluster.data, saved, { recursive: true });
  return { clusterId, basePort: cluster.basePort };
}

async function disaster(store: TestStore): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-disaster-'));
  try {
    const saved = join(directory, 'saved');
    const old = await loseCluster(store, saved);
    await expectFormationRejected(store, join(directory, 'other'));
    // The old cluster is started again later and needs its own ports.
    const basePort = old.basePort + 10;
    const data = join(directory, 'new');
    const args = ['--from', store.url, '--data', data, '--base-port', String(basePort), '--output', 'json'];
    const set = settings(store).flatMap((one) => ['--set', one]);
    const rebuilt = await runProgram(['cluster', 'rebuild', ...args, ...withoutAuthentication, ...set]);
    expect(rebuilt).toMatchObject({
      exitCode: 0,
      // Progress lines precede the warnings if the rebuild is slow.
      err: expect.stringMatching(/no authentication.*\n.*no backups.*\s*$/),
    });
    const report = JSON.parse(rebuilt.out) as Record<string, unknown>;
    process.stderr.write(`rebuilt ${inChunks + inCheckpoint} links in ${Math.round(rebuilt.durationMs)} ms\n`);
    expect(report).toMatchObject({ from: old.clusterId, problems: [], damaged: [] });
    await using cluster = await TestCluster.start({ data, basePort, nodes: 3 });
    expect((await clusterStatus(cluster.node(0)))?.clusterId).toBe(report['clusterId']);
    expect(report['clusterId']).not.toBe(old.clusterId);
    await expectAll(cluster);
    const recreated = await createLink(cluster.node(1), { url: 'https://example.com/other', code: 'a7' });
    expect(recreated.status).toBe(409);
    await load(cluster.node(2), 'c', 20);
    await checkOldCluster(store, { saved, ...old });
    await expectAll(cluster);
    const again = await runProgram(['cluster', 'rebuild', '--from', store.url, '--data', data]);
    expect(again).toMatchObject({ exitCode: 4 });
    expect(again.err).toContain('already contains nodes');
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * Checks that neither `dev` nor a standalone node forms a new cluster if the object store contains another cluster's
 * manifests.
 */
async function expectFormationRejected(store: TestStore, data: string): Promise<void> {
  const set = settings(store).flatMap((one) => ['--set', one]);
  const dev = await runProgram(['dev', '--nodes', '1', '--data', data, ...set]);
  expect(dev.exitCode).toBe(4);
  expect(dev.err).toMatch(/formation is refused: .* already contains cluster .*shortlink cluster rebuild --from/);
  const basePort = await freeBasePort(1);
  const node = new TestNode(data, 0, basePort);
  mkdirSync(node.folder, { recursive: true });
  const at = (offset: number): string => `127.0.0.1:${basePort + offset}`;
  const options = settings(store).map((one) => one.split('=', 2) as [string, string]);
  const config = {
    'node.name': 'node0',
    'data.dir': '.',
    'cluster.initialNodes': [`node0=${at(300)}`],
    ...Object.fromEntries(options),
    ...Object.fromEntries(
      ['redirect', 'api', 'grpc', 'peer', 'ops'].map((name, i) => [`${name}.address`, at(i * 100)]),
    ),
  };
  writeFileSync(join(node.folder, 'config.yaml'), JSON.stringify(config));
  node.start();
  try {
    await eventually('the node to report that formation is refused', async () =>
      /formation is refused/.test((await node.health())?.waitingFor ?? ''),
    );
    expect(node.log).toContain('formation is refused');
  } finally {
    node.stopIfRunning();
  }
}

/**
 * Starts the old cluster from the copy of its data directories. That cluster must redirect, reject writes, report that it was
 * superseded, and write no objects.
 */
async function checkOldCluster(
  store: TestStore,
  { saved, basePort, clusterId }: { readonly saved: string; readonly basePort: number; readonly clusterId: string },
): Promise<void> {
  await using old = await TestCluster.start({ data: saved, basePort, nodes: 3 });
  for (const node of old.nodes) {
    await eventually('the node to report that it was superseded', async () => {
      const ready = await (await fetch(`${node.ops}/readyz`)).text();
      return ready.includes('was superseded by cluster');
    });
  }
  const below = (): string[] => store.names().filter((name) => name.startsWith(`${clusterId}/`));
  const names = below();
  expect(names).toContain(`${clusterId}/superseded-by`);
  const create = async () => (await createLink(old.node(0), { url: 'https://example.com/' })).status;
  await expect.poll(create, { timeout: 30_000, interval: 500 }).toBe(503);
  expect((await visit(old.node(1), 'a14')).status).toBe(302);
  expect(below()).toEqual(names);
}

describe('when all nodes and their disks are lost', () => {
  it('the cluster is restored from a directory store, and the old cluster stops uploading', async () => {
    await using store = directoryStore();
    await disaster(store);
  });

  it.skipIf(why !== undefined)('the cluster is restored from an S3 server', async () => {
    await using store = await s3Store();
    await disaster(store);
  });
});

// SPDX-License-Identifier: Apache-2.0
// Measures each operation in a shard's home region and in another region, one request at a time. Meanwhile, the home
// region handles 100 creates per second. The nodes delay their messages to simulate the latency between regions.
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { cli } from '../../../e2e/harness/command-line.ts';
import { follow } from '../../../e2e/harness/links-api.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { uploadOnce } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

export interface RegionsPlan extends BenchPlan {
  readonly roundTripMs: number;
}

type Operation = (node: TestNode) => Promise<unknown>;

const body = { url: 'https://example.com/' };
const samples = 300;
/**
 * The time limit for measuring one cell of the result table. Cross-region operations reach this limit before all
 * samples are collected.
 */
const cellMaxMs = 3000;
const copyMs = 5000;
const apis = new Map<TestNode, ReturnType<typeof connect>>();

export async function benchRegions(plan: RegionsPlan, processes: Processes): Promise<{ readonly text: string }> {
  const shape = { nodes: 6, regions: 'eu:3,us:3', regionDelayMs: plan.roundTripMs, settings: [] };
  const cluster = await startCluster(processes, {
    ...shape,
    directory: join(plan.directory, 'shortlink'),
    basePort: plan.basePort,
  });
  await setRegions(cluster, '--readers', '2');
  const operations = await prepare(cluster);
  const nodes = await placesOf(cluster);
  const rowOf = async (name: string, operation: Operation): Promise<string[]> => {
    plan.progress(name);
    const cells = [name];
    for (const node of nodes) cells.push(await measure(node, operation));
    return cells;
  };
  const rows = await underLoad(cluster, async () => {
    await sleep(plan.firstWarmUpMs);
    const measured = [];
    for (const [name, operation] of operations) measured.push(await rowOf(name, operation));
    return measured;
  });
  await setRegions(cluster, '--homes', 'eu,us');
  rows.push(
    await underLoad(cluster, async () => rowOf('create, two homes', async (node) => clientOf(node).links.create(body))),
  );
  const table = renderTable(['p50 / p99 in ms', 'eu, home', 'us, reader', 'us, no reader'], rows);
  return { text: `round trip of ${plan.roundTripMs} ms\n${table}\nload average: ${loadavg()[0]?.toFixed(1)}` };
}

async function prepare(cluster: TestCluster): Promise<ReadonlyMap<string, Operation>> {
  const cold = await seedLinks(cluster.node(0), 3 * samples, 1);
  await uploadOnce(cluster.node(0));
  await sleep(copyMs);
  const { code } = await clientOf(cluster.node(0)).links.create(body);
  const redirect = async (node: TestNode, to: string, expected: number): Promise<void> => {
    const { status, isStale } = await follow(node, to);
    if (status !== expected || isStale) throw new Error(`${to}: status ${status}${isStale ? ', stale' : ''}`);
  };
  let serial = 0;
  return new Map<string, Operation>([
    ['redirect, hot', async (node) => redirect(node, code, 302)],
    ['redirect, cold', async (node) => redirect(node, defined(cold.pop(), 'an unvisited link').code, 302)],
    ['redirect, unknown code', async (node) => redirect(node, `unknown${serial++}`, 404)],
    ['get, lease', async (node) => clientOf(node).api.getLink({ code, consistency: 'lease' })],
    ['get, stale', async (node) => clientOf(node).api.getLink({ code, consistency: 'stale' })],
    ['get, linearizable', async (node) => clientOf(node).api.getLink({ code })],
    ['create', async (node) => clientOf(node).links.create(body)],
    ['create, ack all', async (node) => clientOf(node).links.create(body, { ack: 'all' })],
    ['update', async (node) => clientOf(node).links.update(code, { url: `${body.url}${serial++}` })],
    ['put a key', async (node) => clientOf(node).api.putKey({ key: 'key', body: { value: 'value' } })],
  ]);
}

/**
 * Returns three nodes: a voter in the home region, a reader in the other region, and a node without a replica in the
 * reader's region.
 */
async function placesOf(cluster: TestCluster): Promise<readonly TestNode[]> {
  const { nodes, shards } = await clientOf(cluster.node(0)).api.getCluster();
  return ['voter', 'reader', undefined].map((role) => {
    const found = nodes.find(({ id }) => shards[0]?.replicas.find(({ nodeId }) => nodeId === id)?.role === role);
    return defined(
      cluster.nodes.find(({ name }) => name === found?.name),
      `a node with the role ${role}`,
    );
  });
}

async function measure(node: TestNode, operation: Operation): Promise<string> {
  const latency = new LatencyHistogram();
  const endMs = performance.now() + cellMaxMs;
  for (let i = 0; i < samples && performance.now() < endMs; i++) {
    const startMs = performance.now();
    await operation(node);
    latency.record(performance.now() - startMs);
  }
  return [50, 99].map((percent) => latency.percentileMs(percent).toFixed(1)).join(' / ');
}

async function underLoad<T>(cluster: TestCluster, work: () => Promise<T>): Promise<T> {
  const session = await createTarget(cluster, 0).open();
  const done = new AbortController();
  let creates = 0;
  const send = async (): Promise<void> => {
    while (!done.signal.aborted)
      await runOpenLoop(async () => session.operate(creates++), { perSecond: 100, warmUpMs: 0, measureMs: 1000 });
    await session.close();
  };
  return (await Promise.all([work().finally(() => done.abort()), send()]))[0];
}

async function setRegions(cluster: TestCluster, ...args: readonly string[]): Promise<void> {
  const { exitCode, err } = await cli(cluster, 'region', 'set', '--wait', ...args);
  if (exitCode !== 0) throw new Error(err);
}

function clientOf(node: TestNode): ReturnType<typeof connect> {
  const client = apis.get(node) ?? connect({ nodes: [node.api] });
  apis.set(node, client);
  return client;
}

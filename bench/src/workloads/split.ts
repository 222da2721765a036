// SPDX-License-Identifier: Apache-2.0
// Splits a shard under load while half of the shard's links are in the cold tier. Measures the duration, CPU time and
// memory of the split. Also measures the latency and errors that clients see.
import { Agent, get } from 'node:http';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Operation } from '../load/closed-loop.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { residentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { uploadOnce } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

export interface SplitPlan extends BenchPlan {
  readonly links: number;
  readonly nodes: number;
  readonly settings: readonly string[];
}

const rates = { creates: 300, redirects: 1000 } as const;
type Operations = Readonly<Record<keyof typeof rates, Operation>>;

const seedStep = 50_000;
const visitedPerStep = 1000;
const head = ['phase', 'seconds', 'CPU s', 'peak MiB/node', 'create p99 ms', 'redirect p99 ms', 'slowest ms', 'errors'];

export async function benchSplit(plan: SplitPlan, processes: Processes): Promise<{ readonly text: string }> {
  const { directory, basePort, settings, nodes } = plan;
  const cluster = await startCluster(processes, { directory: join(directory, 'shortlink'), nodes, basePort, settings });
  const cold = await seed(plan, cluster, 1);
  await uploadOnce(cluster.node(0));
  const visited = [...cold, ...(await seed(plan, cluster, 1000))];

  const session = await createTarget(cluster, 0).open();
  const agent = new Agent({ keepAlive: true, maxSockets: 32 });
  let creates = 0;
  const operations: Operations = {
    creates: async () => session.operate(creates++),
    redirects: async (i) => {
      const link = defined(visited[Math.floor(Math.random() * visited.length)], 'a link');
      await visit(agent, cluster.node(i % nodes).redirect, link);
    },
  };
  try {
    await underLoad(cluster, operations, async () => sleep(plan.firstWarmUpMs));
    const before = await underLoad(cluster, operations, async () => sleep(plan.measureMs));
    const during = await underLoad(cluster, operations, async () => split(plan, cluster));
    const table = renderTable(head, [
      ['before', ...before],
      ['split', ...during],
    ]);
    const load = `${rates.creates} creates/s and ${rates.redirects} redirects/s`;
    return {
      text: `${plan.links} links, ${nodes} nodes, ${load}\n${table}\nload average: ${loadavg()[0]?.toFixed(1)}`,
    };
  } finally {
    agent.destroy();
    await session.close();
  }
}

/** Creates half of the links, and returns a sample of them. */
async function seed(plan: SplitPlan, cluster: TestCluster, firstSeed: number): Promise<SeededLink[]> {
  const sample: SeededLink[] = [];
  for (let done = 0; done < plan.links / 2; done += seedStep) {
    plan.progress(`creating links: ${done}`);
    const count = Math.min(seedStep, Math.ceil(plan.links / 2) - done);
    sample.push(...(await seedLinks(cluster.node(0), count, firstSeed + done / seedStep)).slice(0, visitedPerStep));
  }
  return sample;
}

async function split(plan: SplitPlan, cluster: TestCluster): Promise<void> {
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 120_000 });
  const { id } = await api.splitShard({ id: 1, body: {} });
  for (;;) {
    await sleep(1000);
    const { shards, resharding, events } = await api.listShards();
    const abandoned = events.find(({ kind }) => kind === 'abandoned');
    if (abandoned !== undefined) throw new Error(`abandoned the ${abandoned.message}`);
    if (shards.some((shard) => shard.id === id))
      return plan.note(`ranges: ${shards.map(({ range }) => range).join(' ')}`);
    plan.progress(`splitting: ${resharding?.percent ?? 0} %`);
  }
}

/** Sends the load in one-second intervals until `work` completes. Returns the cells of a table row. */
async function underLoad(cluster: TestCluster, operations: Operations, work: () => Promise<void>): Promise<string[]> {
  const cpu = (): number => cpuSeconds(cluster.pids()) ?? Number.NaN;
  const [startMs, startCpu] = [performance.now(), cpu()];
  const latencies = { creates: new LatencyHistogram(), redirects: new LatencyHistogram() };
  const done = new AbortController();
  let [errors, peakBytes] = [0, 0];
  const send = async (kind: keyof Operations): Promise<void> => {
    while (!done.signal.aborted) {
      const result = await runOpenLoop(operations[kind], { perSecond: rates[kind], warmUpMs: 0, measureMs: 1000 });
      latencies[kind].add(result.latency);
      for (const count of result.failures.values()) errors += count;
      peakBytes = Math.max(peakBytes, ...cluster.pids().map(residentBytesOf));
    }
  };
  await Promise.all([work().finally(() => done.abort()), send('creates'), send('redirects')]);
  const { creates, redirects } = latencies;
  const slowestMs = Math.max(creates.percentileMs(100), redirects.percentileMs(100));
  const usage = [(performance.now() - startMs) / 1000, cpu() - startCpu, peakBytes / 2 ** 20];
  return [...usage, creates.percentileMs(99), redirects.percentileMs(99), slowestMs, errors].map((n) => n.toFixed(0));
}

async function visit(agent: Agent, base: string, { code, url }: SeededLink): Promise<void> {
  return new Promise((resolve, reject) => {
    get(`${base}/${code}`, { agent }, (response) => {
      response.resume();
      if (response.headers.location === url) resolve();
      else reject(new Error(`a redirect returned status ${response.statusCode}`));
    }).on('error', reject);
  });
}

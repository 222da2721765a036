// SPDX-License-Identifier: Apache-2.0
// Splits a bulk-loaded shard under load. Measures the duration, CPU time and memory of the split, the latency and errors
// that clients see, and how well the cluster predicts the remaining time.
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import { assert, defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import type { Operation } from '../load/closed-loop.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { residentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { renderTable } from '../report/text.ts';
import { hasAllCopies, openRebuilt, rebuildFrom } from '../shortlink/loaded-store.ts';
import { codeOf, urlOf } from '../shortlink/numbered-links.ts';
import { createTarget } from '../shortlink/targets.ts';
import { numberedStore } from './load.ts';
import type { ServedPlan } from './load.ts';

interface SplitPlan extends ServedPlan {
  readonly nodes: number;
}

type Operations = Readonly<Record<'creates' | 'redirects', Operation>>;

interface Load extends Pick<SplitPlan, 'note'> {
  readonly cluster: TestCluster;
  readonly operations: Operations;
  readonly rates: Readonly<Record<keyof Operations, number>>;
}

/** Redirects request this many links, which are cached first. Another sample of this size is requested once, after the split. */
const visitedMax = 20_000;
const connections = 32;
const copiesTimeoutMs = 3_600_000;
const progressHead = ['phase', 'after seconds', 'percent', 'predicted seconds left', 'actual seconds left'];
const head = ['phase', 'seconds', 'CPU s', 'peak MiB/node', 'create p99 ms', 'redirect p99 ms', 'slowest ms', 'errors'];

export async function benchSplit(plan: SplitPlan, processes: Processes): Promise<{ readonly text: string }> {
  const { directory, basePort, settings, nodes, links } = plan;
  const store = await numberedStore(plan);
  assert(store.shards === 1, `the links fill ${store.shards} shards; raise balancing.splitSize, or use fewer links`);
  const layout = { directory: join(directory, 'shortlink'), nodes, basePort, settings };
  await rebuildFrom(store, layout);
  const cluster = await openRebuilt(processes, layout);
  await eventually('the chunk copies', async () => hasAllCopies(cluster), copiesTimeoutMs);
  const sample = Math.min(visitedMax, Math.ceil(links / 50));

  const session = await createTarget(cluster, 0).open();
  const pools = await Promise.all(cluster.nodes.map(async ({ redirect }) => BrowserPool.open(redirect, connections)));
  let creates = 0;
  /** Sends the request with number `i`, which selects the node and the connection. */
  const visit = async (link: number, i: number): Promise<void> =>
    defined(pools[i % nodes], 'a pool').visit(codeOf(link), Math.floor(i / nodes), urlOf(link));
  const anyOf = (count: number): number => Math.floor(Math.random() * count);
  const operations: Operations = {
    creates: async () => session.operate(creates++),
    redirects: async (i) => visit(anyOf(sample), i),
  };
  const rates = { creates: Math.round(300 * plan.loadShare), redirects: Math.round(1000 * plan.loadShare) };
  const traffic = { cluster, operations, rates, note: plan.note };
  try {
    for (let link = 0; link < sample; link++)
      await Promise.all(pools.map(async (_, node) => visit(link, link * nodes + node)));
    await underLoad(traffic, async () => sleep(plan.firstWarmUpMs));
    const before = await underLoad(traffic, async () => sleep(plan.measureMs));
    let progress: string[][] = [];
    const during = await underLoad(traffic, async () => void (progress = await split(plan, cluster)));
    for (let i = 0; i < sample; i++) await visit(anyOf(links), i);
    const table = renderTable(head, [
      ['before', ...before],
      ['split', ...during],
    ]);
    const load = `${rates.creates} creates/s and ${rates.redirects} redirects/s`;
    const result = `${Math.round(links / Number(during[0]))} links/s; ${sample} random links redirect correctly afterwards`;
    const lines = [`${links} links, ${nodes} nodes, ${load}`, table, result, renderTable(progressHead, progress)];
    const text = `${lines.join('\n')}\nload average: ${loadavg()[0]?.toFixed(1)}`;
    assert(during.at(-1) === '0', `requests failed during the split\n${text}`);
    return { text };
  } finally {
    for (const pool of pools) pool[Symbol.dispose]();
    await session.close();
  }
}

/** Returns the progress that the cluster reported when it had passed each tenth. */
async function split(plan: SplitPlan, cluster: TestCluster): Promise<string[][]> {
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 120_000 });
  const startMs = performance.now();
  const elapsed = (): number => Math.round((performance.now() - startMs) / 1000);
  const reports = new Map<string, { atSeconds: number; cells: string[] }>();
  const { id } = await api.splitShard({ id: 1, body: {} });
  for (;;) {
    await sleep(1000);
    const { shards, resharding, events } = await api.listShards();
    const abandoned = events.find(({ kind }) => kind === 'abandoned');
    if (abandoned !== undefined) throw new Error(`abandoned the ${abandoned.message}`);
    if (shards.some((shard) => shard.id === id)) {
      plan.note(`ranges: ${shards.map(({ range }) => range).join(' ')}`);
      return [...reports.values()].map(({ atSeconds, cells }) => [...cells, String(elapsed() - atSeconds)]);
    }
    const { phase, percent = 0, remainingSeconds = '' } = resharding ?? {};
    const step = `${phase} ${Math.floor(percent / 10)}`;
    if (phase !== undefined && !reports.has(step))
      reports.set(step, { atSeconds: elapsed(), cells: [phase, elapsed(), percent, remainingSeconds].map(String) });
    plan.progress(`splitting: ${percent} %`);
  }
}

/** Sends the load in one-second intervals until `work` completes. Returns the cells of a table row. */
async function underLoad({ cluster, operations, rates, note }: Load, work: () => Promise<void>): Promise<string[]> {
  const cpu = (): number => cpuSeconds(cluster.pids()) ?? Number.NaN;
  const [startMs, startCpu] = [performance.now(), cpu()];
  const latencies = { creates: new LatencyHistogram(), redirects: new LatencyHistogram() };
  const done = new AbortController();
  let [errors, peakBytes] = [0, 0];
  const send = async (kind: keyof Operations): Promise<void> => {
    while (!done.signal.aborted) {
      const result = await runOpenLoop(operations[kind], { perSecond: rates[kind], warmUpMs: 0, measureMs: 1000 });
      latencies[kind].add(result.latency);
      for (const [message, count] of result.failures) {
        errors += count;
        note(`${count} ${kind} failed: ${message}`);
      }
      peakBytes = Math.max(peakBytes, ...cluster.pids().map(residentBytesOf));
    }
  };
  await Promise.all([work().finally(() => done.abort()), send('creates'), send('redirects')]);
  const { creates, redirects } = latencies;
  const slowestMs = Math.max(creates.percentileMs(100), redirects.percentileMs(100));
  const usage = [(performance.now() - startMs) / 1000, cpu() - startCpu, peakBytes / 2 ** 20];
  return [...usage, creates.percentileMs(99), redirects.percentileMs(99), slowestMs, errors].map((n) => n.toFixed(0));
}

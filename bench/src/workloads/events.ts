// SPDX-License-Identifier: Apache-2.0
// Measures the cost of the audit log: the CPU time of creates with and without events, the size of an event, and the
// time to read one page of a large log.
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import type { Target } from '../load/target.ts';
import type { Processes } from '../machine/processes.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpCreateTarget } from '../shortlink/request-targets.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { gauge, storeBytes, uploadOnce } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

interface EventsPlan extends BenchPlan {
  readonly nodes: number;
  readonly links: number;
}

interface Workload {
  readonly name: string;
  /** Number of links created per round. It is fixed, so that all clusters grow at the same rate. */
  readonly creates: number;
  readonly create: (cluster: TestCluster, count: number) => Promise<unknown>;
}

const seed = 50;
const setups = { off: 0, on: 30, 'off (control)': 0 };
const workloads: readonly Workload[] = [
  { name: 'HTTP', creates: 1500, create: async (cluster, count) => send(httpCreateTarget(cluster, seed), 64, count) },
  {
    name: 'gRPC stream',
    creates: 5000,
    create: async (cluster, count) => send(createTarget(cluster, seed), 256, count),
  },
  {
    name: 'batches of 1,000',
    creates: 10_000,
    create: async (cluster, count) => seedLinks(cluster.node(0), count, seed),
  },
];
const warmUpRounds = 1;
const reads = 21;

export async function benchEventWrites(plan: EventsPlan, processes: Processes): Promise<{ readonly text: string }> {
  const clusters = await Promise.all(Object.values(setups).map(async (days, i) => start(plan, processes, days, i)));
  await Promise.all(clusters.map(putLeaderFirst));
  const rows: string[][] = [];
  for (const { name, creates, create } of workloads) {
    plan.progress(name);
    const contenders = clusters.map((cluster) => async () => {
      const seconds = (): number => defined(cpuSeconds(cluster.pids()), 'the CPU time from /proc');
      const before = seconds();
      await create(cluster, creates);
      return ((seconds() - before) * 1e6) / creates;
    });
    await interleave(contenders, warmUpRounds);
    const costs = await interleave(contenders, plan.rounds);
    for (const [i, setup] of Object.keys(setups).entries()) {
      const own = defined(costs[i], 'the cost of a setup');
      const ratios = own.map((cost, round) => cost / (costs[0]?.[round] ?? cost));
      rows.push([name, setup, median(own).toFixed(1), median(ratios).toFixed(2)]);
    }
  }
  return { text: renderTable(['creates', 'events', 'µs of CPU time in all nodes', 'ratio'], rows) };
}

export async function benchEventReads(plan: EventsPlan, processes: Processes): Promise<{ readonly text: string }> {
  const node = (await start(plan, processes, setups.on, 0)).node(0);
  const { api } = connect({ nodes: [node.api] });
  const parts = 10;
  let [code, since] = ['', ''];
  for (let part = 0; part < parts; part++) {
    plan.progress(`creating links, ${part * parts}%`);
    if (part === parts / 2) since = new Date().toISOString();
    code = (await seedLinks(node, plan.links / parts, seed + part))[0]?.code ?? '';
  }
  const queries: Readonly<Record<string, Parameters<Api.Methods['listEvents']>[0]>> = {
    oldest: {},
    newest: { order: 'newest' },
    'from the middle': { since },
    'one link': { code },
    '1,000 from the middle': { since, limit: 1000 },
    'a filter without matches': { actor: 'nobody' },
  };
  const rows: string[][] = [];
  for (const [name, query] of Object.entries(queries)) {
    const timesMs: number[] = [];
    for (let i = 0; i < reads; i++) {
      const startMs = performance.now();
      await api.listEvents(query);
      timesMs.push(performance.now() - startMs);
    }
    rows.push([name, median(timesMs).toFixed(1), Math.max(...timesMs).toFixed(1)]);
  }
  plan.progress('exporting');
  const startMs = performance.now();
  let count = 0;
  for (let page: Api.EventPage | undefined; page?.more !== false; count += page.events.length)
    page = await api.listEvents({ type: ['link.created'], limit: 1000, cursor: page?.cursor });
  if (count !== plan.links) throw new Error(`expected ${plan.links} link.created events, but found ${count}`);
  const exported = `exported ${count} events in ${((performance.now() - startMs) / 1000).toFixed(1)} s`;
  return { text: `${renderTable(['page of 100', 'median ms', 'max ms'], rows)}\n\n${exported}` };
}

export async function benchEventSize(plan: EventsPlan, processes: Processes): Promise<{ readonly text: string }> {
  const off = await storedBytes(plan, await start(plan, processes, setups.off, 0));
  const on = await storedBytes(plan, await start(plan, processes, setups.on, 1));
  const rows = (['volume', 'chunks'] as const).map((place) => [
    place,
    (off[place] / plan.links).toFixed(1),
    ((on[place] - off[place]) / plan.links).toFixed(1),
  ]);
  return { text: renderTable(['stored in', 'bytes per link', 'bytes per event'], rows) };
}

/** Creates the links, and returns the size of their rows before and after an upload. */
async function storedBytes(plan: EventsPlan, cluster: TestCluster): Promise<Record<'volume' | 'chunks', number>> {
  const node = cluster.node(0);
  await seedLinks(node, plan.links, seed);
  // A clean stop flushes the memtables.
  await node.terminate();
  const volume = storeBytes(node).tables;
  await node.startUntilReady();
  await uploadOnce(node);
  return { volume, chunks: await gauge(node, 'shortlink_node_chunk_bytes_total', 'event="exported"') };
}

async function start(plan: EventsPlan, processes: Processes, keepDays: number, index: number): Promise<TestCluster> {
  const location = { directory: join(plan.directory, String(index)), basePort: plan.basePort + 20 * index };
  const settings = [`events.keepDays=${keepDays}`];
  return startCluster(processes, { ...location, nodes: plan.nodes, settings });
}

async function send(target: Target, clients: number, count: number): Promise<void> {
  const session = await target.open();
  let left = count;
  await Promise.all(
    Array.from({ length: clients }, async (_, client) => {
      while (left-- > 0) await session.operate(client);
    }),
  );
  await session.close();
}

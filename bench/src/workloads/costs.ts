// SPDX-License-Identifier: Apache-2.0
// Counts the heap bytes and the messages between threads that each common operation costs. Unlike rates, counts barely
// depend on the speed of the machine, so they can be compared with those in bench/costs.json. Bytes are counted with a
// fixed number of clients. Messages are counted with one client, because their batching depends on timing. The operation
// of bulk work is one link.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { costsOf, regressionsOf, sourcesOf } from '../costs/cost-table.ts';
import type { CostTable, Counted, ThreadCosts } from '../costs/cost-table.ts';
import { ThreadCounters } from '../costs/thread-counters.ts';
import type { ThreadReport } from '../costs/thread-probe.ts';
import { runFixedCount } from '../load/fixed-count.ts';
import type { Session } from '../load/target.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import { untilCounted } from '../shortlink/click-counts.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpCreateTarget } from '../shortlink/request-targets.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { uploadOnce } from '../shortlink/uploads.ts';
import { bulkSteps } from './bulk-work.ts';
import { smallCaches } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface CostsPlan extends BenchPlan {
  readonly shouldRecord: boolean;
}

interface CostsReport {
  readonly costs: CostTable;
  /** For each operation, the functions that allocate the most, and their bytes. */
  readonly sources: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly regressions: readonly string[];
  readonly text: string;
}

interface Scenario {
  readonly name: string;
  readonly nodes: number;
  readonly settings: readonly string[];
  /** The number of operations of the warm-up, and of the measurement. */
  readonly operations: number;
  readonly open: (cluster: TestCluster) => Promise<Session>;
  readonly countsClicks?: boolean;
}

type Counts = Readonly<Record<'concurrent' | 'sequential' | 'idle', Counted>>;

const recordFile = join(import.meta.dirname, '..', '..', 'costs.json');
const seed = 86;
const clients = 128;
const sequentialShare = 0.05;
const idleMs = 3000;
const sourcesListed = 200;
const bulkLinks = 50_000;
const scenarios: readonly Scenario[] = [
  {
    name: 'create',
    nodes: 3,
    // A checkpoint would fall into the measurement only on some runs.
    settings: ['chunks.checkpointEveryMs=1h'],
    operations: 20_000,
    open: async (cluster) => httpCreateTarget(cluster, seed, { hasKeys: true }).open(),
  },
  {
    name: 'cached redirect',
    nodes: 1,
    settings: ['clicks.enabled=false'],
    operations: 100_000,
    open: async (cluster) => openVisits(cluster, 1000, 1),
  },
  {
    name: 'redirect from a chunk',
    nodes: 1,
    settings: ['clicks.enabled=false', ...smallCaches],
    operations: 40_000,
    open: async (cluster) => {
      const session = await openVisits(cluster, 40_000, 1);
      await uploadOnce(cluster.node(0));
      return session;
    },
  },
  {
    name: 'redirect with a click',
    nodes: 1,
    settings: [],
    operations: 100_000,
    // A link's visits are consecutive, so that the number of rows does not depend on when clicks are committed.
    open: async (cluster) => openVisits(cluster, 500, 200),
    countsClicks: true,
  },
];

export async function benchCosts(plan: CostsPlan, processes: Processes): Promise<CostsReport> {
  const counted: [string, Counts][] = [];
  for (const scenario of scenarios.filter(({ name }) => plan.isSelected(name))) {
    plan.progress(scenario.name);
    counted.push([scenario.name, await count(scenario, plan, processes)]);
  }
  if (plan.isSelected('bulk work')) counted.push(...(await countBulkWork(plan, processes)));
  const costs: Record<string, ThreadCosts> = {};
  const sources: Record<string, Record<string, number>> = {};
  for (const [name, { concurrent, sequential, idle }] of counted) {
    costs[name] = costsOf(concurrent, sequential, idle);
    sources[name] = Object.fromEntries(sourcesOf(concurrent).slice(0, sourcesListed));
  }
  const recorded = JSON.parse(readFileSync(recordFile, 'utf8')) as CostTable;
  if (plan.shouldRecord) writeFileSync(recordFile, `${JSON.stringify({ ...recorded, ...costs }, undefined, 2)}\n`);
  const regressions = plan.shouldRecord || plan.release !== undefined ? [] : regressionsOf(costs, recorded);
  const advice = 'Find the cause in the sources of --output json, or accept the new counts with --record.';
  const text = [render(costs, recorded), ...regressions, ...(regressions.length > 0 ? [advice] : [])].join('\n');
  return { costs, sources, regressions, text };
}

async function count(
  { name, nodes, settings, operations, open, countsClicks = false }: Scenario,
  plan: BenchPlan,
  processes: Processes,
): Promise<Counts> {
  const { cluster, measure } = await startCounted({ name, nodes, settings }, plan, processes);
  const session = await open(cluster);
  const run = async (total: number, concurrency: number): Promise<void> => {
    await runFixedCount(session.operate, total, concurrency);
    if (countsClicks) await untilCounted(cluster.nodes);
  };
  await run(operations, clients);
  const concurrent = await measure(operations, async () => run(operations, clients));
  const few = operations * sequentialShare;
  const sequential = await measure(few, async () => run(few, 1));
  const idle = await measure(0, async () => sleep(idleMs));
  await session.close();
  await processes.stopAll();
  return { concurrent, sequential, idle };
}

async function countBulkWork(plan: BenchPlan, processes: Processes): Promise<[string, Counts][]> {
  const setup = { name: 'bulk work', nodes: 1, settings: ['chunks.checkpointEveryMs=1h'] };
  const { cluster, counters, measure } = await startCounted(setup, plan, processes);
  const bulk = { node: cluster.node(0), directory: cluster.data, links: bulkLinks, env: counters.commandEnv };
  const counted: [string, Counts][] = [];
  for (const { name, run } of await bulkSteps(bulk)) {
    plan.progress(name);
    const ofCommand: ThreadReport[] = [];
    const ofNode = await measure(bulkLinks, async () => {
      const command = await run();
      if (command !== undefined) ofCommand.push(...counters.ofCommand(command.pid));
      await untilQuiet(cluster.pids());
    });
    const step = { ...ofNode, reports: [...ofNode.reports, ...ofCommand] };
    counted.push([name, { concurrent: step, sequential: step, idle: await measure(0, async () => sleep(idleMs)) }]);
  }
  await processes.stopAll();
  return counted;
}

interface CountedCluster {
  readonly cluster: TestCluster;
  readonly counters: ThreadCounters;
  readonly measure: (operations: number, work: () => Promise<void>) => Promise<Counted>;
}

async function startCounted(
  { name, nodes, settings }: Pick<Scenario, 'name' | 'nodes' | 'settings'>,
  plan: BenchPlan,
  processes: Processes,
): Promise<CountedCluster> {
  const directory = join(plan.directory, name.replaceAll(' ', '-'));
  const counters = new ThreadCounters(`${directory}-counts`, { samplesHeap: true });
  const build = plan.release === undefined ? defaultBuild() : await releaseBuild(plan.release);
  const { basePort } = plan;
  const cluster = await startCluster(processes, { directory, nodes, basePort, settings, build, env: counters.env });
  await putLeaderFirst(cluster);
  const measure = async (operations: number, work: () => Promise<void>): Promise<Counted> => {
    const startMs = performance.now();
    const reports = await counters.during(cluster.pids(), work);
    return { operations, reports, elapsedMs: performance.now() - startMs };
  };
  return { cluster, counters, measure };
}

/** Creates links, and visits each of them `repeats` times before the next. */
async function openVisits(cluster: TestCluster, linkCount: number, repeats: number): Promise<Session> {
  const links = await seedLinks(cluster.node(0), linkCount, seed);
  // The node closes connections that send nothing at first.
  let pool: Promise<BrowserPool> | undefined;
  let visits = 0;
  return {
    operate: async (client) => {
      pool ??= BrowserPool.open(cluster.node(0).redirect, clients);
      const { code } = defined(links[Math.floor(visits++ / repeats) % linkCount], 'a link');
      await (await pool).visit(code, client);
    },
    close: async () => (await pool)?.[Symbol.dispose](),
  };
}

function render(costs: CostTable, recorded: CostTable): string {
  const rows = Object.entries(costs).flatMap(([operation, threads]) =>
    Object.entries(threads).map(([thread, { bytes, messages }]) => {
      const before = recorded[operation]?.[thread];
      const counts = [bytes, before?.bytes, messages, before?.messages];
      return [operation, thread, ...counts.map((value) => value?.toLocaleString('en-US') ?? '-')];
    }),
  );
  return renderTable(['operation', 'thread', 'heap bytes', 'recorded', 'messages sent', 'recorded'], rows);
}

// SPDX-License-Identifier: Apache-2.0
// Measures what more nodes and more shards cost. A small and a large cluster receive the same requests at the same
// time, so that a change in the machine's speed affects both.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Operation } from '../load/closed-loop.ts';
import { threadCpuSeconds } from '../load/cpu-time.ts';
import { runFixedCount } from '../load/fixed-count.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { zipfRanks } from '../load/zipf.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import { metricsMs } from '../shortlink/click-counts.ts';
import { sendJson } from '../shortlink/http-api.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { gauge } from '../shortlink/uploads.ts';
import { secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface Shape {
  readonly nodes: number;
  readonly shards: number;
}

interface Subject extends Shape {
  readonly cluster: TestCluster;
  /** Follows the link of a rank, and checks its destination. Consecutive numbers select different nodes. */
  readonly visit: (rank: number, number: number) => Promise<void>;
}

interface Cost extends Shape {
  readonly cpuSeconds: number;
  readonly cpuSecondsByThread: Readonly<Record<string, number>>;
  readonly cacheHits: number;
  readonly quorumReads: number;
  readonly raftMessages: number;
}

export interface GrowthReport {
  readonly costs: readonly Cost[];
  readonly text: string;
}

const seed = 95;
/** As in `everyday`, every node has cached this share of the links before the measurement. */
const warmShare = 0.15;
const redirectsPerLink = 3;
const light = { links: 1000, createsPerSecond: 2, redirectsPerSecond: 11 };

/** Compares the CPU time per redirect of six nodes, each of which lacks half of the shards, with that of three. */
export async function benchNodes(plan: BenchPlan, processes: Processes): Promise<GrowthReport> {
  const shapes = [3, 6].map((nodes) => ({ nodes, shards: 4 }));
  const subjects = await startSubjects(plan, processes, shapes);
  plan.progress('filling the caches');
  const warming = subjects.map(async ({ nodes, visit }) => {
    let left = Math.floor(plan.codes * warmShare) * nodes;
    await runFixedCount(async () => visit(Math.floor(--left / nodes), left), left, plan.connections);
  });
  await Promise.all(warming);
  const nextRank = zipfRanks(plan.codes, seed);
  const visitAll: Operation = async (client) => {
    const rank = nextRank();
    await Promise.all(subjects.map(async ({ visit }) => visit(rank, client)));
  };
  const redirects = plan.codes * redirectsPerLink;
  plan.progress(`sending ${redirects} redirects to each cluster`);
  await runFixedCount(visitAll, plan.codes, plan.connections);
  const costs = await measure(subjects, async () => runFixedCount(visitAll, redirects, plan.connections));
  const rows = costs.map((cost) => [
    String(cost.nodes),
    ((cost.cpuSeconds / redirects) * 1e6).toFixed(0),
    ratioToFirst(cost, costs),
    ((cost.cacheHits / redirects) * 100).toFixed(1),
  ]);
  return { costs, text: renderTable(['nodes', 'CPU µs per redirect', 'ratio', '% from the cache'], rows) };
}

/** Compares the CPU time of a light load on 64 shards with that on one. */
export async function benchShards(plan: BenchPlan, processes: Processes): Promise<GrowthReport> {
  const shapes = [1, 64].map((shards) => ({ nodes: 3, shards }));
  const subjects = await startSubjects({ ...plan, codes: light.links }, processes, shapes);
  const run = async (ms: number): Promise<unknown> => Promise.all(subjects.map(async (one) => runLightLoad(one, ms)));
  plan.progress('running the light load');
  await run(plan.firstWarmUpMs);
  const costs = await measure(subjects, async () => run(plan.measureMs));
  const seconds = plan.measureMs / 1000;
  const rows = costs.map((cost) => [
    String(cost.shards),
    (cost.cpuSeconds / seconds).toFixed(2),
    ratioToFirst(cost, costs),
    (cost.raftMessages / seconds).toFixed(0),
    (cost.quorumReads / seconds).toFixed(0),
  ]);
  return { costs, text: renderTable(['shards', 'cores', 'ratio', 'Raft messages/s', 'quorum reads/s'], rows) };
}

async function runLightLoad({ cluster, nodes, visit }: Subject, measureMs: number): Promise<void> {
  const run = async (perSecond: number, operate: Operation): Promise<void> => {
    const { failures } = await runOpenLoop(operate, { perSecond, warmUpMs: 0, measureMs });
    if (failures.size > 0) throw new Error(`requests failed: ${[...failures.keys()].join('; ')}`);
  };
  await Promise.all([
    run(light.redirectsPerSecond, async (number) => visit(number % light.links, number)),
    run(light.createsPerSecond, async (number) => {
      const link = { url: `https://example.com/${number}`, creatorId: 'bench' };
      if (!(await sendJson(cluster.node(number % nodes), 'POST', 'links', link))) throw new Error('a create failed');
    }),
  ]);
}

async function startSubjects(plan: BenchPlan, processes: Processes, shapes: readonly Shape[]): Promise<Subject[]> {
  const build = plan.release === undefined ? defaultBuild() : await releaseBuild(plan.release);
  const started = [];
  for (const [i, shape] of shapes.entries()) {
    plan.progress(`starting ${shape.nodes} nodes with ${shape.shards} shards`);
    const place = { directory: join(plan.directory, `cluster-${i}`), basePort: plan.basePort + i * secondPorts };
    const cluster = await startCluster(processes, { ...shape, ...place, build, settings: [] });
    started.push({ ...shape, cluster, links: await seedLinks(cluster.node(0), plan.codes, seed) });
  }
  const connecting = started.map(async ({ links, ...subject }): Promise<Subject> => {
    const { cluster, nodes } = subject;
    const perNode = Math.ceil(plan.connections / nodes);
    const pools = await Promise.all(cluster.nodes.map(async ({ redirect }) => BrowserPool.open(redirect, perNode)));
    for (const pool of pools) processes.add(async () => pool[Symbol.dispose]());
    const visit = async (rank: number, number: number): Promise<void> => {
      const { code, url } = defined(links[rank], 'a link');
      await defined(pools[number % nodes], 'a pool').visit(code, Math.floor(number / nodes), url);
    };
    return { ...subject, visit };
  });
  return Promise.all(connecting);
}

async function measure(subjects: readonly Subject[], load: () => Promise<unknown>): Promise<Cost[]> {
  const countsBefore = await Promise.all(subjects.map(countsOf));
  const cpuBefore = subjects.map(cpuOf);
  await load();
  const cpuAfter = subjects.map(cpuOf);
  const countsAfter = await Promise.all(subjects.map(countsOf));
  return subjects.map(({ nodes, shards }, i) => {
    const before = defined(countsBefore[i], 'counts');
    const after = defined(countsAfter[i], 'counts');
    const threads = [...defined(cpuAfter[i], 'CPU times')].map(
      ([name, seconds]) => [name, seconds - (cpuBefore[i]?.get(name) ?? 0)] as const,
    );
    return {
      nodes,
      shards,
      cpuSeconds: threads.reduce((sum, [, seconds]) => sum + seconds, 0),
      cpuSecondsByThread: Object.fromEntries(threads),
      cacheHits: after.cacheHits - before.cacheHits,
      quorumReads: after.quorumReads - before.quorumReads,
      raftMessages: after.raftMessages - before.raftMessages,
    };
  });
}

/** Returns the CPU seconds of all nodes by thread name. */
function cpuOf({ cluster }: Subject): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const pid of cluster.pids())
    for (const [name, seconds] of threadCpuSeconds(pid)) sums.set(name, (sums.get(name) ?? 0) + seconds);
  return sums;
}

async function countsOf({ cluster }: Subject): Promise<Pick<Cost, 'cacheHits' | 'quorumReads' | 'raftMessages'>> {
  const total = async (name: string, label?: string): Promise<number> => {
    const values = await Promise.all(cluster.nodes.map(async (node) => gauge(node, `shortlink_node_${name}`, label)));
    return values.reduce((sum, value) => sum + value, 0);
  };
  await sleep(metricsMs);
  return {
    cacheHits: await total('link_cache_lookups_total', '"hit"'),
    quorumReads: await total('read_indexes_total'),
    raftMessages: await total('raft_messages_total', '"sent"'),
  };
}

function ratioToFirst({ cpuSeconds }: Cost, costs: readonly Cost[]): string {
  return (cpuSeconds / defined(costs[0], 'a cluster').cpuSeconds).toFixed(2);
}

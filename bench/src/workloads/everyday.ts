// SPDX-License-Identifier: Apache-2.0
// Measures three nodes with default settings under the load that the system is designed for. At this load, few
// operations are batched, so each operation costs more CPU time than at saturation.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Operation } from '../load/closed-loop.ts';
import { coresUsedBy } from '../load/measure.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import type { Session } from '../load/target.ts';
import { zipfRanks } from '../load/zipf.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import { memoryOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { clickCounts, maxFlushMs } from '../shortlink/click-counts.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpCreateTarget } from '../shortlink/request-targets.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import type { BenchPlan } from './plan.ts';

interface EverydayPlan extends BenchPlan {
  readonly links: number;
}

interface OperationResult {
  readonly operation: string;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The number of failed requests for each error message. Failures during the warm-up are included. */
  readonly failures: Readonly<Record<string, number>>;
}

interface Usage {
  readonly cores: number;
  readonly privateBytes: number;
}

export interface EverydayReport {
  readonly machine: Machine;
  readonly links: number;
  readonly seconds: number;
  readonly operations: readonly OperationResult[];
  /** The leader comes first. */
  readonly nodes: readonly Usage[];
  readonly total: Usage;
  readonly droppedClicks: number;
  readonly text: string;
}

const createsPerSecond = 228;
const redirectsPerSecond = 3508;
const seed = 53;

export async function benchEveryday(plan: EverydayPlan, processes: Processes): Promise<EverydayReport> {
  const { directory, basePort, links } = plan;
  const machine = describeMachine(directory);
  const cluster = await startCluster(processes, {
    directory: join(directory, 'shortlink'),
    nodes: 3,
    basePort,
    settings: [],
  });
  const leader = await putLeaderFirst(cluster);
  plan.progress(`creating ${links} links`);
  const codes = (await seedLinks(leader, links, seed)).map(({ code }) => code);
  await untilQuiet(cluster.pids());

  // Warm up for at least one click flush interval, and measure for a whole number of intervals. The nodes then commit
  // as many clicks during the measurement as the load generates.
  const warmUpMs = Math.max(plan.firstWarmUpMs, maxFlushMs);
  const measureMs = Math.ceil(plan.measureMs / maxFlushMs) * maxFlushMs;
  const seconds = measureMs / 1000;
  const run = async (operation: string, perSecond: number, session: Session): Promise<OperationResult> => {
    const { operations, latency, failures } = await runOpenLoop(session.operate, { perSecond, warmUpMs, measureMs });
    await session.close();
    const percentiles = { p50Ms: latency.percentileMs(50), p99Ms: latency.percentileMs(99) };
    return { operation, perSecond: operations / seconds, ...percentiles, failures: Object.fromEntries(failures) };
  };
  const [creates, redirects] = [await openCreates(cluster), await openRedirects(cluster, codes, plan.connections)];
  plan.progress(`${warmUpMs / 1000} s of warm-up, then ${seconds} s of measurement`);
  const [nodes, ...operations] = await Promise.all([
    sleep(warmUpMs).then(async () => usageOf(cluster.pids(), measureMs)),
    run('create, HTTP with key', createsPerSecond, creates),
    run('redirect', redirectsPerSecond, redirects),
  ]);
  const sum = (figure: keyof Usage): number => nodes.reduce((total, node) => total + node[figure], 0);
  const total = { cores: sum('cores'), privateBytes: sum('privateBytes') };
  const { dropped: droppedClicks } = await clickCounts(cluster.nodes);
  const measured = { machine, links, seconds, operations, nodes, total, droppedClicks };
  return { ...measured, text: render(measured) };
}

/**
 * Sends creates to the nodes in round-robin order. Each create reuses an idle connection, or opens a new connection if
 * none is idle.
 */
async function openCreates({ nodes, pids }: TestCluster): Promise<Session> {
  const pools = await Promise.all(
    nodes.map(async (node, i) => ({
      session: await httpCreateTarget({ nodes: [node], pids }, seed + 1 + i, { hasKeys: true }).open(),
      idle: [] as number[],
    })),
  );
  const operate: Operation = async (number) => {
    const { session, idle } = defined(pools[number % pools.length], 'a pool');
    const client = idle.pop() ?? number;
    await session.operate(client);
    idle.push(client);
  };
  return { operate, close: async () => void (await Promise.all(pools.map(async ({ session }) => session.close()))) };
}

async function openRedirects({ nodes }: TestCluster, codes: readonly string[], connections: number): Promise<Session> {
  const perNode = Math.ceil(connections / nodes.length);
  const pools = await Promise.all(nodes.map(async ({ redirect }) => BrowserPool.open(redirect, perNode)));
  const nextRank = zipfRanks(codes.length, seed);
  return {
    operate: async (number) =>
      defined(pools[number % pools.length], 'a pool').visit(codes[nextRank()] ?? '', Math.floor(number / pools.length)),
    close: async () => {
      for (const pool of pools) pool[Symbol.dispose]();
    },
  };
}

/** Waits for `ms` milliseconds. Returns each process's mean CPU use during that time, and its memory use at the end. */
async function usageOf(pids: readonly number[], ms: number): Promise<Usage[]> {
  const meters = pids.map((pid) => ({ pid, cores: coresUsedBy([pid]) }));
  await sleep(ms);
  return meters.map(({ pid, cores }) => ({
    cores: cores() ?? Number.NaN,
    privateBytes: memoryOf(pid)?.ownBytes ?? Number.NaN,
  }));
}

function render({ machine, links, seconds, operations, nodes, total, droppedClicks }: Omit<EverydayReport, 'text'>) {
  const latencies = operations.map(({ operation, perSecond, p50Ms, p99Ms, failures }) => [
    operation,
    Math.round(perSecond).toLocaleString('en-US'),
    p50Ms.toFixed(2),
    p99Ms.toFixed(2),
    Object.entries(failures)
      .map(([message, count]) => `${count} × ${message}`)
      .join('; ') || '0',
  ]);
  const names = ['leader', 'follower', 'follower', 'total'];
  const usage = [...nodes, total].map(({ cores, privateBytes }, i) => [
    names[i] ?? '',
    cores.toFixed(2),
    (privateBytes / 1e6).toFixed(0),
  ]);
  return [
    renderMachine(machine),
    `${seconds} s of load on all nodes; redirects use keep-alive connections and follow a Zipf distribution over ${links.toLocaleString('en-US')} links; ${droppedClicks} clicks dropped`,
    '',
    renderTable(['operation', 'ops/s', 'p50 ms', 'p99 ms', 'failed'], latencies),
    '',
    renderTable(['node', 'cores', 'private MB'], usage),
  ].join('\n');
}

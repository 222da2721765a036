// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { threadCpuSeconds } from '../load/cpu-time.ts';
import { measure } from '../load/measure.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import type { OpenLoadResult } from '../load/open-loop.ts';
import type { Target } from '../load/target.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { gauge, storeBytes, uploadOnce, Uploads } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

export interface SealPlan extends BenchPlan {
  /** Node options in the form `option=value`. They select the object store and override any other defaults. */
  readonly settings: readonly string[];
}

/** Latencies of creates, in ms. */
interface Latencies {
  readonly operations: number;
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
  readonly failures: number;
}

interface Space {
  readonly hotKeys: number;
  /** Disk usage of RocksDB on the leader. */
  readonly tables: number;
  readonly logs: number;
}

interface SealRound {
  readonly before: Latencies;
  readonly during: Latencies;
  readonly generations: number;
  /** The number of CPU cores that each thread used, keyed by thread name and summed over all nodes. */
  readonly coresBefore: ReadonlyMap<string, number>;
  readonly coresDuring: ReadonlyMap<string, number>;
  readonly full: Space;
  readonly afterUploads: Space;
}

export interface SealReport {
  readonly machine: Machine;
  /** The rate of creates per second in the closed loop. */
  readonly maxPerSecond: number;
  /** The rate of creates per second in the open loops. */
  readonly perSecond: number;
  readonly rounds: readonly SealRound[];
  /** The median p99 latency during uploads, divided by the median p99 latency without uploads. */
  readonly ratio: number;
  readonly text: string;
}

const shareOfMax = 1 / 4;
const seed = 7_000_000;
/** Keep the Raft log short, so that the size of RocksDB's table files reflects only the rows. */
const shortLog = 'raft.compactEntries=1000';
/** Threads that used less than this fraction of a core are omitted from the report. */
const minCores = 0.005;

interface Bench {
  readonly plan: SealPlan;
  readonly cluster: TestCluster;
  readonly leader: TestNode;
  readonly target: Target;
}

/**
 * Measures creates at a quarter of the maximum rate, first without uploads and then while generations are continuously
 * uploaded.
 */
export async function benchSeal(plan: SealPlan, processes: Processes): Promise<SealReport> {
  const machine = describeMachine(plan.directory);
  const { basePort } = plan;
  const settings = [shortLog, ...plan.settings];
  const directory = join(plan.directory, 'shortlink');
  const cluster = await startCluster(processes, { directory, nodes: 3, basePort, settings });
  const leader = await putLeaderFirst(cluster);
  const bench = { plan, cluster, leader, target: createTarget(cluster, seed) };
  const maxPerSecond = await fill(bench, plan.firstWarmUpMs);
  const perSecond = Math.floor(maxPerSecond * shareOfMax);
  const rounds: SealRound[] = [];
  for (let round = 0; round < plan.rounds; round++) {
    if (round > 0) await fill(bench, 0);
    rounds.push(await sealRound(bench, perSecond));
  }
  await processes.stopAll();
  const p99 = (pick: (round: SealRound) => Latencies): number => median(rounds.map((round) => pick(round).p99));
  const ratio = p99(({ during }) => during) / p99(({ before }) => before);
  const measured = { machine, maxPerSecond, perSecond, rounds, ratio };
  return { ...measured, text: render(measured) };
}

/** Creates as many links as possible, so that the next generation is large. @returns creates per second */
async function fill({ plan, target }: Bench, warmUpMs: number): Promise<number> {
  const clients = Math.max(...plan.clients);
  plan.progress(`${clients} clients, unthrottled`);
  return (await measure(target, { clients, warmUpMs, measureMs: plan.measureMs })).opsPerSecond;
}

async function sealRound(bench: Bench, perSecond: number): Promise<SealRound> {
  const { plan, cluster, leader } = bench;
  await untilQuiet(cluster.pids());
  plan.progress(`${perSecond} creates per second, without uploads`);
  const busyBefore = coresByThread(cluster);
  const before = latenciesOf(await openLoad(bench, perSecond));
  const coresBefore = busyBefore();
  const full = await spaceOf(leader);
  plan.progress(`${perSecond} creates per second, with continuous uploads`);
  const busyDuring = coresByThread(cluster);
  const uploads = new Uploads(leader);
  const during = latenciesOf(await openLoad(bench, perSecond));
  const coresDuring = busyDuring();
  await uploads.stop();
  const generations = uploads.retired;
  plan.progress('uploading the remaining rows');
  await uploadOnce(leader);
  await untilQuiet(cluster.pids());
  return { before, during, generations, coresBefore, coresDuring, full, afterUploads: await spaceOf(leader) };
}

async function openLoad({ target, plan }: Bench, perSecond: number): Promise<OpenLoadResult> {
  const session = await target.open();
  try {
    return await runOpenLoop(session.operate, { perSecond, warmUpMs: plan.warmUpMs, measureMs: plan.measureMs });
  } finally {
    await session.close();
  }
}

function latenciesOf({ operations, latency, failures }: OpenLoadResult): Latencies {
  const at = (percent: number): number => latency.percentileMs(percent);
  const failed = [...failures.values()].reduce((sum, count) => sum + count, 0);
  return { operations, p50: at(50), p99: at(99), p999: at(99.9), max: at(100), failures: failed };
}

/**
 * Starts measuring the nodes' CPU use. The returned function reports the average number of cores that each thread has
 * used since the start.
 */
function coresByThread(cluster: TestCluster): () => ReadonlyMap<string, number> {
  const startMs = performance.now();
  const before = secondsByThread(cluster);
  return () => {
    const seconds = (performance.now() - startMs) / 1000;
    const after = secondsByThread(cluster);
    return new Map([...after].map(([thread, used]) => [thread, (used - (before.get(thread) ?? 0)) / seconds]));
  };
}

function secondsByThread(cluster: TestCluster): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const [thread, seconds] of cluster.pids().flatMap((pid) => [...threadCpuSeconds(pid)]))
    sums.set(thread, (sums.get(thread) ?? 0) + seconds);
  return sums;
}

async function spaceOf(node: TestNode): Promise<Space> {
  return { hotKeys: await gauge(node, 'shortlink_node_hot_keys'), ...storeBytes(node) };
}

function render({ machine, rounds, maxPerSecond, perSecond, ratio }: Omit<SealReport, 'text'>): string {
  const rows = rounds.flatMap((round, i) => [
    latencyCells(String(i + 1), 'creates only', round.before),
    latencyCells('', `${round.generations} generations uploaded`, round.during),
  ]);
  const space = rounds.flatMap((round, i) => [
    spaceCells(String(i + 1), 'before uploads', round.full),
    spaceCells('', 'after uploads', round.afterUploads),
  ]);
  return [
    `${machine.cpus} × ${machine.cpuModel}, ${machine.system}, Node ${machine.node}; data on ${machine.fileSystem}; initial load average ${machine.loadAverage.toFixed(1)}`,
    `open loop of ${perSecond} creates/s, a quarter of the maximum rate (${Math.round(maxPerSecond)}/s); latencies are measured from the scheduled send time`,
    '',
    renderTable(['round', 'load', 'creates', 'p50 ms', 'p99 ms', 'p99.9 ms', 'max ms', 'failed'], rows),
    '',
    `median p99 during / before uploads: ${ratio.toFixed(2)}`,
    '',
    renderTable(['cores of all nodes', 'creates only', 'during uploads'], threadRows(rounds)),
    '',
    renderTable(['round', 'leader state', 'hot keys', 'tables MB', 'logs MB'], space),
  ].join('\n');
}

/** Returns one table row per thread, which shows the thread's median CPU use. The busiest thread comes first. */
function threadRows(rounds: readonly SealRound[]): string[][] {
  const names = new Set(rounds.flatMap(({ coresDuring }) => [...coresDuring.keys()]));
  const cores = (of: (round: SealRound) => ReadonlyMap<string, number>, name: string): number =>
    median(rounds.map((round) => of(round).get(name) ?? 0));
  return [...names]
    .map((name) => ({
      name,
      before: cores((one) => one.coresBefore, name),
      during: cores((one) => one.coresDuring, name),
    }))
    .filter(({ during }) => during >= minCores)
    .sort((a, b) => b.during - a.during)
    .map(({ name, before, during }) => [name, before.toFixed(2), during.toFixed(2)]);
}

function latencyCells(round: string, load: string, latencies: Latencies): string[] {
  const { operations, p50, p99, p999, max, failures } = latencies;
  const times = [p50, p99, p999, max].map((ms) => ms.toFixed(2));
  return [round, load, String(operations), ...times, String(failures)];
}

function spaceCells(round: string, when: string, { hotKeys, tables, logs }: Space): string[] {
  return [round, when, String(hotKeys), (tables / 1e6).toFixed(1), (logs / 1e6).toFixed(1)];
}

// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startEtcd } from '../etcd/etcd-cluster.ts';
import { cpuSeconds, threadCpuSeconds } from '../load/cpu-time.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import { memoryOf } from '../machine/memory.ts';
import type { ProcessMemory } from '../machine/memory.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { peerPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface IdleProcess extends ProcessMemory {
  readonly name: string;
  /** CPU use of all threads, as a fraction of one core. */
  readonly cores: number;
  readonly coresByThread: Readonly<Record<string, number>>;
}

/** The mean CPU time in seconds that a node uses before its cluster is ready. */
interface Startup {
  /** The CPU time of the first start, which forms the cluster and runs with an empty compile cache. */
  readonly first: number;
  readonly later: number;
}

export interface IdleReport {
  readonly machine: Machine;
  readonly seconds: number;
  readonly processes: readonly IdleProcess[];
  readonly startup: Startup;
  readonly text: string;
}

/** Time for the nodes to finish compiling and release their startup memory. */
const settleMs = 60_000;
const measureMs = 60_000;
/** Threads that use less than this fraction of a core are omitted from the report. */
const minCores = 0.0002;

/** Measures the memory and CPU use of three idle nodes, and of three idle etcd members for comparison. */
export async function benchIdle(plan: BenchPlan, processes: Processes): Promise<IdleReport> {
  const machine = describeMachine(plan.directory);
  const { pids, startup } = await startNodes(plan, processes);
  const names = await addEtcd(plan, processes, pids);
  plan.progress('waiting for startup to finish');
  await sleep(settleMs);
  plan.progress('idle');
  const startMs = performance.now();
  const before = new Map([...names.keys()].map((pid) => [pid, threadCpuSeconds(pid)]));
  await sleep(measureMs);
  const seconds = (performance.now() - startMs) / 1000;
  const idle = [...names].map(([pid, name]): IdleProcess => {
    const memory = memoryOf(pid);
    if (memory === undefined) throw new Error(`${name} has exited, or /proc/${pid}/smaps_rollup is missing`);
    const coresByThread = Object.fromEntries(
      [...threadCpuSeconds(pid)].map(([thread, used]) => [
        thread,
        (used - (before.get(pid)?.get(thread) ?? 0)) / seconds,
      ]),
    );
    return { name, ...memory, cores: Object.values(coresByThread).reduce((sum, one) => sum + one, 0), coresByThread };
  });
  const measured = { machine, seconds, processes: idle, startup };
  return { ...measured, text: render(measured) };
}

/**
 * Starts the cluster twice, so that the measured nodes start with a populated compile cache. If the cache is empty, a
 * node retains the memory that it used for compilation.
 */
async function startNodes(
  plan: BenchPlan,
  processes: Processes,
): Promise<{ pids: readonly number[]; startup: Startup }> {
  const env = { NODE_COMPILE_CACHE: join(plan.directory, 'compile-cache') };
  const cluster = {
    directory: join(plan.directory, 'shortlink'),
    nodes: 3,
    basePort: plan.basePort,
    settings: [],
    env,
  };
  const start = async () => {
    const pids = (await startCluster(processes, cluster)).pids();
    return { pids, seconds: (cpuSeconds(pids) ?? Number.NaN) / pids.length };
  };
  plan.progress('starting once to fill the compile cache');
  const first = await start();
  await processes.stopAll();
  plan.progress('starting');
  const { pids, seconds } = await start();
  return { pids, startup: { first: first.seconds, later: seconds } };
}

/** Starts etcd if it is installed. Returns a map from PID to display name for all nodes and etcd members. */
async function addEtcd(
  plan: BenchPlan,
  processes: Processes,
  pids: readonly number[],
): Promise<ReadonlyMap<number, string>> {
  const { basePort } = plan;
  const nodes = pids.map((pid, i) => [pid, `shortlink node${i}`] as const);
  const command = findProgram('etcd');
  if (command === undefined) {
    plan.note('etcd is not in PATH: idle nodes are measured without a comparison');
    return new Map(nodes);
  }
  const name = `etcd ${programVersion(command, '--version')}`;
  const etcd = await startEtcd(processes, {
    command,
    directory: join(plan.directory, 'etcd'),
    basePort: basePort + peerPorts.etcd,
  });
  return new Map([...nodes, ...etcd.pids.map((pid, i) => [pid, `${name} member${i}`] as const)]);
}

function render({ machine, processes, seconds, startup }: Omit<IdleReport, 'text'>): string {
  const mb = (bytes: number): string => (bytes / 1e6).toFixed(0);
  const percent = (cores: number): string => (cores * 100).toFixed(2);
  const rows = processes.map((one) => [
    one.name,
    mb(one.ownBytes),
    mb(one.proportionalBytes),
    mb(one.residentBytes),
    percent(one.cores),
    Object.entries(one.coresByThread)
      .filter(([, cores]) => cores >= minCores)
      .toSorted(([, a], [, b]) => b - a)
      .map(([thread, cores]) => `${thread} ${percent(cores)}`)
      .join(', '),
  ]);
  return [
    renderMachine(machine),
    `startup: ${startup.later.toFixed(1)} s of CPU time per node, and ${startup.first.toFixed(1)} s for the first start`,
    `no requests for ${seconds.toFixed(0)} s`,
    '',
    renderTable(['process', 'private MB', 'proportional MB', 'resident MB', '% of a core', 'by thread'], rows),
  ].join('\n');
}

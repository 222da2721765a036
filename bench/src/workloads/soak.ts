// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { runOpenLoop } from '../load/open-loop.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import { memoryOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { rolesOf } from '../shortlink/leadership.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { judgeGrowth } from '../soak/growth.ts';
import type { Growth } from '../soak/growth.ts';
import { LiveMemory } from '../soak/live-memory.ts';
import type { LiveBytes } from '../soak/live-memory.ts';
import { MixedLoad } from '../soak/mixed-load.ts';
import type { BenchPlan } from './plan.ts';

export interface SoakPlan extends BenchPlan {
  readonly minutes: number;
  /** Requests per second, across all nodes. */
  readonly perSecond: number;
}

/** Memory use, summed over all nodes. */
interface MemorySample extends LiveBytes {
  readonly minute: number;
  /** Resident memory, excluding the page cache. */
  readonly privateBytes: number;
}

export interface SoakReport {
  readonly machine: Machine;
  readonly minutes: number;
  readonly perSecond: number;
  readonly completed: number;
  /** The number of failed requests for each error message. */
  readonly failures: Readonly<Record<string, number>>;
  readonly samples: readonly MemorySample[];
  readonly growth: Readonly<Record<'heap' | 'malloc', Growth>>;
  readonly text: string;
}

const links = 2000;
const seed = 9_000_000;
const sampleCount = 18;
/** The caches are small enough to fill during the warm-up. A cache that was still filling would look like a leak. */
const smallCaches = [
  'rocksdb.cacheBytes=1048576',
  'rocksdb.memtableBytes=1048576',
  'redirect.cacheBytes=1048576',
  'chunks.tailCacheBytes=1048576',
  'chunks.blockCacheBytes=1048576',
];

/**
 * Runs a mixed load at a fixed rate against three nodes. Periodically pauses the load to measure the nodes' live memory
 * allocations.
 */
export async function benchSoak(plan: SoakPlan, processes: Processes): Promise<SoakReport> {
  const { minutes, perSecond } = plan;
  const machine = describeMachine(plan.directory);
  const memory = new LiveMemory(join(plan.directory, 'heaps'));
  const cluster = await startCluster(processes, {
    directory: join(plan.directory, 'shortlink'),
    nodes: 3,
    basePort: plan.basePort,
    settings: smallCaches,
    env: memory.env,
  });
  const { leader } = await rolesOf(cluster);
  const load = new MixedLoad(cluster, await seedLinks(leader, links, seed));
  const failures = new Map<string, number>();
  const samples: MemorySample[] = [];
  let completed = 0;
  while (samples.length < sampleCount) {
    const from = completed;
    const operate = async (number: number): Promise<void> => load.request(from + number);
    const result = await runOpenLoop(operate, { perSecond, warmUpMs: 0, measureMs: (minutes * 60_000) / sampleCount });
    for (const [message, count] of result.failures) failures.set(message, (failures.get(message) ?? 0) + count);
    completed += result.operations;
    const sample = {
      minute: (minutes * (samples.length + 1)) / sampleCount,
      ...(await memory.measure(cluster.pids())),
      privateBytes: cluster.pids().reduce((sum, pid) => sum + (memoryOf(pid)?.ownBytes ?? 0), 0),
    };
    samples.push(sample);
    plan.progress(rowOf(sample).join('  '));
  }
  const growth = {
    heap: judgeGrowth(samples.map(({ heapBytes }) => heapBytes)),
    malloc: judgeGrowth(samples.map(({ mallocBytes }) => mallocBytes)),
  };
  const measured = { machine, minutes, perSecond, completed, failures: Object.fromEntries(failures), samples, growth };
  return { ...measured, text: render(measured) };
}

const mb = (bytes: number): string => (bytes / 1e6).toFixed(1);

function rowOf({ minute, heapBytes, mallocBytes, privateBytes }: MemorySample): string[] {
  return [minute.toFixed(1), mb(heapBytes), mb(mallocBytes), mb(privateBytes)];
}

function render(report: Omit<SoakReport, 'text'>): string {
  const { machine, minutes, perSecond, completed, failures, samples, growth } = report;
  const failed = Object.entries(failures).map(([message, count]) => `${count} × ${message}`);
  const verdicts = Object.entries(growth).map(
    ([kind, { middleBytes, lastBytes, hasGrown }]) =>
      `live ${kind}: ${mb(middleBytes)} MB in the middle third of the run, ${mb(lastBytes)} MB in the last third: ${hasGrown ? 'GROWING' : 'no growth'}`,
  );
  return [
    `${machine.cpus} × ${machine.cpuModel}, ${machine.system}, Node ${machine.node}; initial load average ${machine.loadAverage.toFixed(1)}`,
    `${perSecond} requests/s for ${minutes} min: 50% redirects and 50% API requests (read, create, update, delete); ${completed} completed`,
    failed.length === 0 ? 'none failed' : `failed: ${failed.join('; ')}`,
    '',
    renderTable(['minute', 'live heap MB', 'live malloc MB', 'private MB of all nodes'], samples.map(rowOf)),
    '',
    ...verdicts,
  ].join('\n');
}

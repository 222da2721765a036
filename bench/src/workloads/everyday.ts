// SPDX-License-Identifier: Apache-2.0
// Measures mature clusters under the load that the system is designed for, and under that of a small team. At these
// rates, few operations are batched, so each operation costs more CPU time than at saturation.
import { join, resolve } from 'node:path';
import { ThreadCounters } from '../costs/thread-counters.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import type { Processes } from '../machine/processes.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { defaultBuild, latestRelease, releaseBuild } from '../shortlink/build.ts';
import { startMatureCluster } from '../shortlink/mature-cluster.ts';
import { codeOf } from '../shortlink/numbered-links.ts';
import { runEverydayLoad } from './everyday-load.ts';
import type { EverydayResult } from './everyday-load.ts';
import { measureReferences } from './everyday-reference.ts';
import type { ReferenceUsage } from './everyday-reference.ts';
import { everydayRates } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface EverydayPlan extends BenchPlan {
  readonly links: number;
  /** The directory that keeps loaded clusters between runs, or an empty string. */
  readonly loaded: string;
}

interface Row extends EverydayResult {
  readonly name: string;
  readonly links: number;
  readonly createsPerSecond: number;
}

export interface EverydayReport {
  readonly machine: Machine;
  readonly seconds: number;
  readonly rows: readonly Row[];
  readonly references: readonly ReferenceUsage[];
  readonly text: string;
}

const stated = { ...everydayRates, maxLinks: Infinity, settings: [] };
const team = { createsPerSecond: 1, redirectsPerSecond: 20, maxLinks: 10_000, settings: ['node.memoryBytes=256MiB'] };
const scenarios = [
  { name: 'three nodes, this checkout', nodes: 3, isRelease: false, ...stated },
  { name: `three nodes, release ${latestRelease}`, nodes: 3, isRelease: true, ...stated },
  { name: 'one node', nodes: 1, isRelease: false, ...stated },
  { name: 'small team', nodes: 1, isRelease: false, ...team },
] as const;
/** The interval of checkpoints, a multiple of that of click commits, and the delay until clicks are first folded. */
const periodMs = 60_000;

export async function benchEveryday(plan: EverydayPlan, processes: Processes): Promise<EverydayReport> {
  const { basePort, connections } = plan;
  const machine = describeMachine(plan.directory);
  // The warm-up lasts as long as the measurement, which therefore uploads as many rows as it writes.
  const measureMs = Math.ceil(plan.measureMs / periodMs) * periodMs;
  const rows: Row[] = [];
  for (const { name, nodes, isRelease, maxLinks, settings, ...rates } of scenarios) {
    if (!plan.isSelected(name)) continue;
    const links = Math.min(plan.links, maxLinks);
    const folder = [name.replaceAll(/\W+/g, '-'), links, basePort].join('-');
    plan.progress(`${name}: loading ${links} links`);
    const counters = new ThreadCounters(join(plan.directory, `${folder}-counts`), { samplesHeap: false });
    const cluster = await startMatureCluster(processes, {
      build: isRelease ? await releaseBuild() : defaultBuild(),
      nodes,
      links,
      basePort,
      settings,
      env: counters.env,
      loaded: resolve(plan.loaded || join(plan.directory, 'loaded'), folder),
      directory: join(plan.directory, folder),
    });
    plan.progress(`${name}: ${measureMs / 1000} s of warm-up, and as long a measurement`);
    const result = await runEverydayLoad(cluster, {
      ...rates,
      links,
      codeOf,
      connections,
      counters,
      warmUpMs: measureMs,
      measureMs,
    });
    rows.push({ name, links, ...rates, ...result });
    await processes.stopAll();
  }
  const references = plan.isSelected('etcd and nginx')
    ? await measureReferences({ ...plan, measureMs }, processes)
    : [];
  const measured = { machine, seconds: measureMs / 1000, rows, references };
  return { ...measured, text: render(measured) };
}

function totalCores(users: readonly { readonly cores: number }[]): number {
  return users.reduce((sum, { cores }) => sum + cores, 0);
}

function render({ machine, seconds, rows, references }: Omit<EverydayReport, 'text'>): string {
  const latencies = rows.flatMap(({ name, ...row }) =>
    (['creates', 'redirects'] as const).map((operation) => [
      `${name}: ${operation}`,
      row[operation].p50Ms.toFixed(2),
      row[operation].p99Ms.toFixed(2),
      Object.entries(row[operation].failures)
        .map(([message, count]) => `${count} × ${message}`)
        .join('; ') || '0',
    ]),
  );
  const usage = rows.map(({ name, links, nodes, missRate, droppedClicks, fullCollections, createsPerSecond }) => [
    name,
    links.toLocaleString('en-US'),
    totalCores(nodes).toFixed(2),
    references.length > 0 && createsPerSecond === everydayRates.createsPerSecond
      ? (totalCores(nodes) / totalCores(references)).toFixed(2)
      : '-',
    nodes.map(({ cores }) => cores.toFixed(2)).join(' + '),
    nodes.map(({ privateBytes }) => (privateBytes / 1e6).toFixed(0)).join(', '),
    `${(missRate * 100).toFixed(0)}%`,
    String(droppedClicks),
    String(Object.values(fullCollections).reduce((sum, count) => sum + count, 0)),
  ]);
  return [
    renderMachine(machine),
    `${seconds} s of load on all nodes, including an upload; redirects use keep-alive connections and follow a Zipf distribution over links in chunks`,
    '',
    renderTable(['operation', 'p50 ms', 'p99 ms', 'failed'], latencies),
    '',
    renderTable(
      [
        'cluster',
        'links',
        'cores',
        'ratio to etcd + nginx',
        'leader first',
        'peak private MB',
        'cache misses',
        'clicks dropped',
        'full GCs',
      ],
      usage,
    ),
    ...references.map(({ name, cores }) => `${name}: ${cores.toFixed(2)} cores`),
  ].join('\n');
}

// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { measure } from '../load/measure.ts';
import { memoryOf } from '../machine/memory.ts';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { seedStreams } from '../shortlink/seed-streams.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

export interface IdleStreamsPlan extends BenchPlan {
  readonly streams: number;
}

interface StreamsRound {
  /** The time that a killed node takes to become ready after it is restarted. */
  readonly startMs: number;
  /** Private memory once the node is ready. */
  readonly memoryBytes: number;
  readonly createsPerSecond: number;
  readonly createP99Ms: number;
  readonly redirectsPerSecond: number;
  readonly redirectP99Ms: number;
}

export interface IdleStreamsReport {
  readonly streams: number;
  readonly streamsPerSecond: number;
  readonly without: readonly StreamsRound[];
  readonly withStreams: readonly StreamsRound[];
  readonly text: string;
}

const seed = 12_000_000;
const links = 10_000;
const creates = 64;

/** Measures two nodes in alternating rounds: one with many idle streams, and one without streams. */
export async function benchIdleStreams(plan: IdleStreamsPlan, processes: Processes): Promise<IdleStreamsReport> {
  const start = async (name: string, ports: number): Promise<Contender> => {
    const directory = join(plan.directory, name);
    const cluster = await startCluster(processes, {
      directory,
      nodes: 1,
      basePort: plan.basePort + ports,
      settings: [],
    });
    const node = defined(cluster.nodes[0], 'node');
    const codes = (await seedLinks(node, links, seed)).map(({ code }) => code);
    return { cluster, files: writeWrkFiles(directory, codes) };
  };
  const [empty, full] = [await start('without', 0), await start('with', secondPorts)];
  const startedMs = performance.now();
  await seedStreams(defined(full.cluster.nodes[0], 'node'), plan.streams, (count) => plan.progress(`${count} streams`));
  const streamsPerSecond = (plan.streams / (performance.now() - startedMs)) * 1000;
  if (findProgram('wrk') === undefined) plan.note('wrk is not on the PATH: redirects are not measured');
  const [without = [], withStreams = []] = await interleave(
    [empty, full].map((one) => async () => measureOne(plan, one)),
    plan.rounds,
  );
  const result = { streams: plan.streams, streamsPerSecond, without, withStreams };
  return { ...result, text: render(result) };
}

interface Contender {
  readonly cluster: TestCluster;
  /** The input files for wrk. */
  readonly files: { readonly script: string; readonly codes: string };
}

async function measureOne(plan: BenchPlan, { cluster, files }: Contender): Promise<StreamsRound> {
  const node = defined(cluster.nodes[0], 'node');
  plan.progress(`starting node ${node.redirect}`);
  await node.kill();
  const startedMs = performance.now();
  await node.startUntilReady();
  const startMs = performance.now() - startedMs;
  const memoryBytes = defined(memoryOf(defined(cluster.pids()[0], 'process id')), 'memory of the node').ownBytes;
  plan.progress('creates');
  await untilQuiet(cluster.pids());
  const load = { clients: creates, warmUpMs: plan.warmUpMs, measureMs: plan.measureMs };
  const created = await measure(createTarget(cluster, seed + Math.floor(startedMs)), load);
  plan.progress('redirects');
  await untilQuiet(cluster.pids());
  const redirects = await redirectRate(plan, node.redirect, files);
  return {
    startMs,
    memoryBytes,
    createsPerSecond: created.opsPerSecond,
    createP99Ms: created.p99Ms,
    redirectsPerSecond: redirects?.requestsPerSecond ?? Number.NaN,
    redirectP99Ms: redirects?.p99Ms ?? Number.NaN,
  };
}

async function redirectRate(plan: BenchPlan, url: string, files: Contender['files']) {
  const command = findProgram('wrk');
  if (command === undefined) return undefined;
  const load = { command, ...files, url, connections: plan.connections };
  await runWrk({ ...load, seconds: Math.max(1, plan.warmUpMs / 1000) });
  return runWrk({ ...load, seconds: plan.measureMs / 1000 });
}

function render({ streams, streamsPerSecond, without, withStreams }: Omit<IdleStreamsReport, 'text'>): string {
  const of = (rounds: readonly StreamsRound[], name: keyof StreamsRound): number =>
    median(rounds.map((one) => one[name]));
  const whole = (value: number): string => Math.round(value).toLocaleString('en-US');
  const row = (title: string, rounds: readonly StreamsRound[]): string[] => [
    title,
    (of(rounds, 'startMs') / 1000).toFixed(2),
    whole(of(rounds, 'memoryBytes') / 1e6),
    whole(of(rounds, 'createsPerSecond')),
    of(rounds, 'createP99Ms').toFixed(1),
    whole(of(rounds, 'redirectsPerSecond')),
    of(rounds, 'redirectP99Ms').toFixed(1),
  ];
  const names = [
    'startMs',
    'memoryBytes',
    'createsPerSecond',
    'createP99Ms',
    'redirectsPerSecond',
    'redirectP99Ms',
  ] as const;
  return [
    `medians of ${without.length} rounds; in each round, both nodes are killed with SIGKILL and restarted. ${whole(streamsPerSecond)} streams were created per second`,
    renderTable(
      ['idle streams', 'startup s', 'MB memory', `creates/s (${creates} clients)`, 'p99 ms', 'redirects/s', 'p99 ms'],
      [
        row('none', without),
        row(whole(streams), withStreams),
        ['ratio', ...names.map((name) => (of(withStreams, name) / of(without, name)).toFixed(2))],
      ],
    ),
  ].join('\n\n');
}

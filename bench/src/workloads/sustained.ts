// SPDX-License-Identifier: Apache-2.0
// Measures the rate of creates that a cluster sustains together with the work that follows them: checkpoints, uploads
// and the search index. The rounds of the other write workloads end before most of that work begins.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { runClosedLoop } from '../load/closed-loop.ts';
import type { Operation } from '../load/closed-loop.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { defaultBuild, latestRelease, releaseBuild } from '../shortlink/build.ts';
import type { Build } from '../shortlink/build.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpCreateTarget } from '../shortlink/request-targets.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { gauge, uploadOnce } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

interface SustainedPlan extends BenchPlan {
  readonly durationMs: number;
  readonly settings: readonly string[];
}

/** One fifth of the load. */
interface Period {
  readonly perSecond: number;
  readonly p99Ms: number;
  readonly failures: number;
  readonly checkpointBytes: number;
  readonly checkpointAgeSeconds: number;
}

interface Run {
  readonly name: string;
  readonly periods: readonly Period[];
  readonly links: number;
  readonly perSecond: number;
  /** The time from the end of the load until a checkpoint has every link and the nodes are idle. */
  readonly catchUpSeconds: number;
  /** Includes the time to catch up, as do the following figures. */
  readonly cpuMicrosPerLink: number;
  readonly checkpointBytesPerLink: number;
  readonly chunkBytesPerLink: number;
}

const periodCount = 5;
const seed = 9_000_000;
const searchTimeoutMs = 60_000;
const catchUpTimeoutMs = 1_800_000;

export async function benchSustained(plan: SustainedPlan, processes: Processes): Promise<{ readonly text: string }> {
  const { release = latestRelease } = plan;
  const machine = describeMachine(plan.directory);
  const runs: Run[] = [];
  if (plan.isSelected('this checkout')) runs.push(await measure(plan, processes, 'this checkout', defaultBuild()));
  if (plan.isSelected(`release ${release}`))
    runs.push(await measure(plan, processes, `release ${release}`, await releaseBuild(release)));
  const report = { machine, runs, text: [renderMachine(machine), ...render(runs)].join('\n\n') };
  return report;
}

async function measure(plan: SustainedPlan, processes: Processes, name: string, build: Build): Promise<Run> {
  const { basePort, settings } = plan;
  const directory = join(plan.directory, 'shortlink');
  const cluster = await startCluster(processes, { directory, nodes: 3, basePort, settings, build });
  const leader = await putLeaderFirst(cluster);
  // A node starts its search thread and builds the index at its first search, which may fail meanwhile.
  const canSearch = async (): Promise<boolean> => (await fetch(`${leader.api}/api/v1/links:search?limit=1`)).ok;
  await eventually('the first search', canSearch, searchTimeoutMs);
  const session = await httpCreateTarget(cluster, seed, { hasKeys: true }).open();
  let links = 0;
  const create: Operation = async (client) => {
    await session.operate(client);
    links++;
  };
  const startCpu = cpuSeconds(cluster.pids()) ?? Number.NaN;
  const periods: Period[] = [];
  while (periods.length < periodCount) {
    plan.progress(`${name}: period ${periods.length + 1} of ${periodCount}`);
    periods.push(await measurePeriod(plan, cluster, create));
  }
  await session.close();
  const endMs = performance.now();
  plan.progress(`${name}: catching up`);
  await catchUp(cluster, endMs);
  const totals = {
    catchUpSeconds: (performance.now() - endMs) / 1000,
    cpuMicrosPerLink: (((cpuSeconds(cluster.pids()) ?? Number.NaN) - startCpu) * 1e6) / links,
    checkpointBytesPerLink: (await writtenBytes(cluster.nodes, 'checkpointTaken')) / links,
  };
  plan.progress(`${name}: uploading the remaining rows`);
  await uploadOnce(leader);
  const chunkBytesPerLink = (await writtenBytes(cluster.nodes, 'exported')) / links;
  await processes.stopAll();
  rmSync(directory, { recursive: true });
  return { name, periods, links, perSecond: links / (plan.durationMs / 1000), ...totals, chunkBytesPerLink };
}

async function measurePeriod(plan: SustainedPlan, { nodes }: TestCluster, create: Operation): Promise<Period> {
  const before = await writtenBytes(nodes, 'checkpointTaken');
  const load = { clients: Math.max(...plan.clients), warmUpMs: 0, measureMs: plan.durationMs / periodCount };
  const { operations, seconds, latency, failures } = await runClosedLoop(create, load);
  return {
    perSecond: operations / seconds,
    p99Ms: latency.percentileMs(99),
    failures: [...failures.values()].reduce((sum, count) => sum + count, 0),
    checkpointBytes: (await writtenBytes(nodes, 'checkpointTaken')) - before,
    checkpointAgeSeconds: await checkpointAgeSeconds(nodes),
  };
}

async function catchUp(cluster: TestCluster, endMs: number): Promise<void> {
  // The metric may be a second old.
  while ((await checkpointAgeSeconds(cluster.nodes)) + 1 >= (performance.now() - endMs) / 1000) {
    assert(performance.now() < endMs + catchUpTimeoutMs, 'no checkpoint has followed the load');
    await sleep(250);
  }
  await untilQuiet(cluster.pids());
}

async function total(nodes: readonly TestNode[], name: string, label?: string): Promise<number> {
  const values = await Promise.all(nodes.map(async (node) => gauge(node, name, label)));
  return values.reduce((sum, value) => sum + value, 0);
}

/** Returns Infinity before the first checkpoint. */
async function checkpointAgeSeconds(nodes: readonly TestNode[]): Promise<number> {
  const seconds = await total(nodes, 'shortlink_node_checkpoint_age_seconds');
  return Number.isNaN(seconds) ? Infinity : seconds;
}

async function writtenBytes(nodes: readonly TestNode[], event: string): Promise<number> {
  return total(nodes, 'shortlink_node_chunk_bytes_total', `event="${event}"`);
}

function render(runs: readonly Run[]): string[] {
  const cells = (...figures: number[]): string[] => figures.map((figure) => figure.toFixed(0));
  const periods = runs.flatMap(({ name, periods: all }) =>
    all.map((one, i) => [
      name,
      ...cells(i + 1, one.perSecond, one.p99Ms, one.failures, one.checkpointAgeSeconds),
      (one.checkpointBytes / 1e6).toFixed(1),
    ]),
  );
  const totals = runs.map((run) => [
    run.name,
    ...cells(run.links, run.perSecond, run.catchUpSeconds, run.cpuMicrosPerLink),
    ...cells(run.checkpointBytesPerLink, run.chunkBytesPerLink),
  ]);
  return [
    renderTable(['build', 'period', 'creates/s', 'p99 ms', 'failed', 'checkpoint age s', 'checkpoints MB'], periods),
    renderTable(['build', 'links', 'creates/s', 'catch-up s', 'CPU µs', 'checkpoint B/link', 'chunk B/link'], totals),
  ];
}

// SPDX-License-Identifier: Apache-2.0
// Measures the time, CPU time and memory of bulk work. With `--release`, that release takes turns with the checkout.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { assert, defined } from '@shortlink/common/assert.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { peakResidentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import type { Build } from '../shortlink/build.ts';
import { bulkLoad } from '../shortlink/bulk-load.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { bulkSteps, variedCsv } from './bulk-work.ts';
import type { FinishedCommand } from './bulk-work.ts';
import type { BenchPlan } from './plan.ts';

interface ImportPlan extends BenchPlan {
  readonly links: number;
  readonly nodes: number;
  readonly settings: readonly string[];
}

interface Usage {
  readonly step: string;
  readonly seconds: number;
  readonly nodeCpuSeconds: number;
  readonly commandCpuSeconds: number;
  /** The highest resident memory of any node since it started. */
  readonly nodePeakBytes: number;
  readonly commandPeakBytes: number;
}

/** Code that makes the command report its own peak resident size in KiB, and its CPU time in microseconds. */
const peakProbe = `process.on('exit',()=>{const u=process.resourceUsage();console.error('peak',u.maxRSS,u.userCPUTime+u.systemCPUTime)})`;
const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(peakProbe)}` };

const head = ['step', 'links/s', 'node CPU s', 'CLI CPU s', 'CPU µs per link', 'node peak MB', 'CLI peak MB'];

export async function benchImport(plan: ImportPlan, processes: Processes): Promise<{ readonly text: string }> {
  const parts = [
    ...(plan.isSelected('import --into') ? [await measureInto(plan)] : []),
    ...(plan.isSelected('cluster') ? [await compareClusters(plan, processes)] : []),
  ];
  return { text: parts.join('\n\n') };
}

async function measureInto({ directory, settings, links }: ImportPlan): Promise<string> {
  const into = pathToFileURL(join(directory, 'objects')).href;
  const loaded = await bulkLoad({ into, csv: variedCsv(links), settings });
  assert(loaded.created === links, `only ${loaded.created} of ${links} links were created`);
  const figures = [links / loaded.seconds, loaded.cpuSeconds, loaded.peakBytes / 1e6, loaded.chunkBytes / links];
  const row = ['import --into', ...figures.map((value) => value.toFixed(0))];
  return renderTable([`${links} links`, 'links/s', 'CPU s', 'peak MB', 'bytes per link'], [row]);
}

async function compareClusters(plan: ImportPlan, processes: Processes): Promise<string> {
  const builds = [defaultBuild(), ...(plan.release === undefined ? [] : [await releaseBuild(plan.release)])];
  const runs = builds.map((build) => async () => measureCluster(plan, build, processes));
  const [ours = [], theirs] = await interleave(runs, plan.rounds);
  const rows = defined(ours[0], 'a round').map(({ step }, i) => {
    const usageIn = (round: readonly Usage[] | undefined): Usage => defined(round?.[i], 'the usage of a step');
    const typical = (of: (usage: Usage) => number): number => median(ours.map((round) => of(usageIn(round))));
    const ratios = theirs?.map((round, n) => totalCpu(usageIn(ours[n])) / totalCpu(usageIn(round)));
    return [
      step,
      typical(({ seconds }) => plan.links / seconds).toFixed(0),
      typical(({ nodeCpuSeconds }) => nodeCpuSeconds).toFixed(2),
      typical(({ commandCpuSeconds }) => commandCpuSeconds).toFixed(2),
      ((typical(totalCpu) * 1e6) / plan.links).toFixed(1),
      typical(({ nodePeakBytes }) => nodePeakBytes / 1e6).toFixed(0),
      typical(({ commandPeakBytes }) => commandPeakBytes / 1e6).toFixed(0),
      ...(ratios === undefined ? [] : [median(ratios).toFixed(2)]),
    ];
  });
  const columns = theirs === undefined ? head : [...head, `CPU ratio to ${plan.release}`];
  return `${plan.links} links, ${plan.nodes} nodes\n${renderTable(columns, rows)}`;
}

const totalCpu = (usage: Usage): number => usage.nodeCpuSeconds + usage.commandCpuSeconds;

/** The CPU time of a step includes the background work that it causes, such as compactions and uploads. */
async function measureCluster(plan: ImportPlan, build: Build, processes: Processes): Promise<Usage[]> {
  const { basePort, nodes, links } = plan;
  const directory = join(plan.directory, 'shortlink');
  // Earlier releases have no audit log by default.
  const settings = [...(plan.release === undefined ? [] : ['events.keepDays=90']), ...plan.settings];
  const cluster = await startCluster(processes, { directory, nodes, basePort, settings, build });
  const pids = cluster.pids();
  const nodeCpu = (): number => cpuSeconds(pids) ?? Number.NaN;
  const usages: Usage[] = [];
  for (const { name, run } of await bulkSteps({ node: cluster.node(0), directory, links, env })) {
    plan.progress(`${name}, ${build.name}`);
    const startCpu = nodeCpu();
    const startMs = performance.now();
    const command = await run();
    const seconds = (performance.now() - startMs) / 1000;
    await untilQuiet(pids, 500);
    const nodePeakBytes = Math.max(...pids.map(peakResidentBytesOf));
    usages.push({ step: name, seconds, nodeCpuSeconds: nodeCpu() - startCpu, nodePeakBytes, ...usageOf(command) });
  }
  await processes.stopAll();
  rmSync(directory, { recursive: true });
  return usages;
}

function usageOf(command: FinishedCommand | undefined): Pick<Usage, 'commandCpuSeconds' | 'commandPeakBytes'> {
  if (command === undefined) return { commandCpuSeconds: 0, commandPeakBytes: 0 };
  const [, kib, micros] = defined(/peak (\d+) (\d+)\n$/.exec(command.stderr) ?? undefined, "the probe's output");
  return { commandCpuSeconds: Number(micros) / 1e6, commandPeakBytes: Number(kib) * 1024 };
}

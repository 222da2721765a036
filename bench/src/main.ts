// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isReleased } from '../../compat/tools/releases.ts';
import { describeMachine, isInMemory } from './machine/machine.ts';
import { Processes } from './machine/processes.ts';
import { parseCommandLine, usage } from './options.ts';
import type { Invocation } from './options.ts';
import { cpuRatioOf, ratioOf, typicalRound } from './report/comparison.ts';
import type { Comparison } from './report/comparison.ts';
import { Progress } from './report/progress.ts';
import { renderComparisons } from './report/text.ts';
import { benchAge } from './workloads/age.ts';
import { benchAnalytics } from './workloads/analytics.ts';
import { benchBackup } from './workloads/backup.ts';
import { benchCaches } from './workloads/caches.ts';
import { benchCampaign } from './workloads/campaign.ts';
import { benchChunk } from './workloads/chunk.ts';
import { benchClickEvents } from './workloads/click-events.ts';
import { benchClickStorage } from './workloads/click-storage.ts';
import { benchCosts } from './workloads/costs.ts';
import { benchEventReads, benchEventSize } from './workloads/events.ts';
import { benchEveryday } from './workloads/everyday.ts';
import { benchFailover } from './workloads/failover.ts';
import { benchIdle } from './workloads/idle.ts';
import { benchImport } from './workloads/import.ts';
import { benchLoad } from './workloads/load.ts';
import type { BenchPlan } from './workloads/plan.ts';
import { benchPlanners } from './workloads/planners.ts';
import { profileNode } from './workloads/profile.ts';
import { benchRedirects } from './workloads/redirects.ts';
import { benchRegions } from './workloads/regions.ts';
import { benchRelease } from './workloads/release.ts';
import { benchRestart } from './workloads/restart.ts';
import { benchRooms } from './workloads/rooms.ts';
import { benchScale } from './workloads/scale.ts';
import { benchScreens } from './workloads/screens.ts';
import { benchSearch } from './workloads/search.ts';
import { benchShorteners } from './workloads/shorteners.ts';
import { benchSize } from './workloads/size.ts';
import type { SizePlan } from './workloads/size.ts';
import { benchSoak } from './workloads/soak.ts';
import { benchSplit } from './workloads/split.ts';
import { benchStreams } from './workloads/streams.ts';
import { benchSustained } from './workloads/sustained.ts';
import { benchWatchers } from './workloads/watchers.ts';
import { benchWebhooks } from './workloads/webhooks.ts';
import { benchWrites } from './workloads/writes.ts';

const exitUsage = 2;
const exitFailure = 1;

function planOf({ flags }: Invocation, directory: string, progress: Progress): BenchPlan {
  return {
    directory,
    basePort: flags['base-port'],
    clients: flags.clients.map(Number),
    connections: flags.connections,
    threads: flags.threads,
    codes: flags.codes,
    warmUpMs: flags['warm-up'] * 1000,
    firstWarmUpMs: flags['first-warm-up'] * 1000,
    measureMs: flags.seconds * 1000,
    rounds: flags.rounds,
    warmUpWrites: flags['warm-up-writes'],
    release: isReleased(flags.release) ? flags.release : undefined,
    isSelected: (row) => flags.rows.split('|').some((text) => row.toLowerCase().includes(text.toLowerCase())),
    progress: (text) => progress.step(text),
    note: (text) => progress.note(text),
  };
}

const compared = ['all', 'writes', 'redirects', 'streams', 'release'] as const;
/** Workloads that are compared with other systems. */
type Compared = (typeof compared)[number];

function isCompared(workload: Invocation['workload']): workload is Compared {
  return compared.some((name) => name === workload);
}

interface Report {
  readonly text: string;
}
type Reported = Exclude<Invocation['workload'], Compared>;
type Outcome = Promise<Report | undefined>;

/**
 * Runs a workload that renders its own report. A workload that cannot run prints the reason, and the result is then
 * undefined.
 */
async function runOne(workload: Reported, { flags, urls }: Invocation, plan: BenchPlan, processes: Processes): Outcome {
  const sized = { ...plan, links: flags.links, urls };
  const served = { ...sized, loaded: flags.loaded, settings: flags.set, loadShare: flags['load-percent'] / 100 };
  const runners: Readonly<Record<Reported, () => Outcome>> = {
    profile: async () => profileNode(plan, processes),
    costs: async () => costs({ ...plan, shouldRecord: flags.record }, processes),
    shorteners: async () => benchShorteners({ ...served, kutt: flags.kutt }, processes),
    chunk: async () => benchChunk(sized, processes),
    sustained: async () => benchSustained({ ...plan, durationMs: flags.duration, settings: flags.set }, processes),
    caches: async () => benchCaches(plan, processes),
    backup: async () => benchBackup({ ...sized, settings: flags.set }, processes),
    failover: async () => benchFailover(plan, processes),
    load: async () => benchLoad({ ...sized, loaded: flags.loaded, settings: flags.set }),
    scale: async () => scale(served, processes),
    screens: async () => benchScreens(served, processes),
    size: async () => size(sized, flags, processes),
    search: async () => benchSearch({ ...sized, settings: flags.set }, processes),
    age: async () => benchAge(plan),
    planners: async () => benchPlanners(plan),
    import: async () => benchImport({ ...sized, nodes: flags.nodes, settings: flags.set }, processes),
    split: async () => benchSplit({ ...served, nodes: flags.nodes }, processes),
    regions: async () => benchRegions({ ...plan, roundTripMs: flags['round-trip'] }, processes),
    'event-reads': async () => benchEventReads({ ...sized, nodes: flags.nodes }, processes),
    'event-size': async () => benchEventSize({ ...sized, nodes: 1 }, processes),
    'click-events': async () => benchClickEvents({ ...sized, nodes: flags.nodes }, processes),
    webhooks: async () => benchWebhooks({ ...sized, nodes: flags.nodes }, processes),
    'click-storage': async () => benchClickStorage(flags.links),
    analytics: async () => exactly(await benchAnalytics({ ...served, scale: flags['scale-percent'] / 100 }, processes)),
    campaign: async () => exactly(await benchCampaign(served, processes)),
    everyday: async () => benchEveryday({ ...sized, loaded: flags.loaded }, processes),
    idle: async () => benchIdle(plan, processes),
    restart: async () => benchRestart(plan, processes),
    watchers: async () => benchWatchers({ ...plan, watchers: flags.watchers }, processes),
    rooms: async () => benchRooms(plan, processes),
    soak: async () => soak({ ...plan, minutes: flags.minutes, perSecond: flags.rate }, processes),
  };
  return runners[workload]();
}

async function costs(...args: Parameters<typeof benchCosts>): Promise<Report> {
  const report = await benchCosts(...args);
  if (report.regressions.length > 0) process.exitCode = exitFailure;
  return report;
}

function exactly(report: (Report & { readonly isExact: boolean }) | undefined): Report | undefined {
  if (report?.isExact === false) process.exitCode = exitFailure;
  return report;
}

async function soak(...args: Parameters<typeof benchSoak>): Promise<Report> {
  const report = await benchSoak(...args);
  if (Object.values(report.growth).some(({ hasGrown }) => hasGrown)) process.exitCode = exitFailure;
  return report;
}

async function scale(...args: Parameters<typeof benchScale>): Promise<Report> {
  const report = await benchScale(...args);
  if (report.failed.length > 0) process.exitCode = exitFailure;
  return report;
}

async function size(
  plan: Omit<SizePlan, 'sealBytes'>,
  flags: Invocation['flags'],
  processes: Processes,
): Promise<Report> {
  const urls = flags['real-urls'] || flags.urls !== '' ? plan.urls : undefined;
  const report = await benchSize({ ...plan, urls, sealBytes: flags['seal-bytes'] }, processes);
  if (report.unbounded.length > 0) process.exitCode = exitFailure;
  return report;
}

/** Runs one comparison workload or, for `all`, both redirects and writes. */
async function compare(
  workload: Compared,
  { flags }: Invocation,
  plan: BenchPlan,
  processes: Processes,
): Promise<Report> {
  const { directory, note } = plan;
  const machine = describeMachine(directory);
  if (isInMemory(machine.fileSystem)) note(`${directory} is in memory, so write results are meaningless; see --data`);
  const below = (name: string): BenchPlan => {
    const own = join(directory, name);
    mkdirSync(own);
    return { ...plan, directory: own };
  };
  const sizes = { nodes: flags.nodes, links: flags.links, loaded: flags.loaded };
  const comparisons = [
    ...(workload === 'redirects' || workload === 'all' ? await benchRedirects(below('redirects'), processes) : []),
    ...(workload === 'writes' || workload === 'all' ? await benchWrites(below('writes'), processes) : []),
    ...(workload === 'release' ? await benchRelease({ ...below('release'), ...sizes }, processes) : []),
    ...(workload === 'streams' ? await benchStreams(below('streams'), processes) : []),
  ];
  const text = renderComparisons(comparisons, machine);
  const report = { machine, comparisons: comparisons.map(withMedians), text };
  return report;
}

async function run(invocation: Invocation): Promise<void> {
  const { workload, flags } = invocation;
  const directory = join(resolve(flags.data), `run-${process.pid}`);
  mkdirSync(directory, { recursive: true });
  const processes = new Processes();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(name, () => void processes.stopAll().then(() => process.exit(1)));
  }
  const progress = new Progress(process.stderr, `running ${workload}`);
  const plan = planOf(invocation, directory, progress);
  try {
    const report = isCompared(workload)
      ? await compare(workload, invocation, plan, processes)
      : await runOne(workload, invocation, plan, processes);
    progress.stop();
    if (report === undefined) return;
    const setups = [...processes.setups];
    const text = [...setups, report.text].join('\n');
    console.log(flags.output === 'json' ? JSON.stringify({ setups, ...report, text }, undefined, 2) : text);
  } finally {
    progress.stop();
    await processes.stopAll();
    if (!flags.keep) rmSync(directory, { recursive: true, force: true });
  }
}

function withMedians(comparison: Comparison): object {
  const { ours, peer } = comparison;
  return {
    ...comparison,
    ratio: ratioOf(comparison),
    cpuRatio: cpuRatioOf(comparison),
    ours: { ...ours, median: typicalRound(ours.rounds) },
    peer: peer === undefined ? undefined : { ...peer, median: typicalRound(peer.rounds) },
  };
}

const invocation = parseCommandLine(process.argv.slice(2));
if (typeof invocation === 'string') {
  console.error(`${invocation}\n\n${usage()}`);
  process.exitCode = exitUsage;
} else if (invocation.flags.help) {
  console.log(usage());
} else {
  await run(invocation);
}

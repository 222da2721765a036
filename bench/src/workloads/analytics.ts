// SPDX-License-Identifier: Apache-2.0
// Measures the console's reports over a year of clicks, and compares their times and results with those of PostgreSQL.
// With `--release`, a node of that release loads the same year, and the two nodes are measured alternately.
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { differences } from '../analytics/compare-reports.ts';
import type { Statistics } from '../analytics/compare-reports.ts';
import { loadYear } from '../analytics/load-year.ts';
import type { LoadedYear } from '../analytics/load-year.ts';
import { startBaseline } from '../analytics/postgres-reports.ts';
import type { Baseline } from '../analytics/postgres-reports.ts';
import { browsers, dayMs, linkOf } from '../analytics/year-of-clicks.ts';
import type { Year } from '../analytics/year-of-clicks.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { memoryOf, peakResidentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { interleave, median } from '../report/rounds.ts';
import { describeSetup } from '../report/setup.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import type { Build } from '../shortlink/build.ts';
import { gauge } from '../shortlink/uploads.ts';
import { secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface AnalyticsPlan extends BenchPlan {
  /** 1 stands for 5,000 links and a million visits. */
  readonly scale: number;
  readonly loaded: string;
}

interface Report {
  readonly name: string;
  readonly days: number;
  readonly parameters: Readonly<Record<string, string>>;
  /** The same selection in SQL. */
  readonly condition: string;
  readonly top?: number;
  readonly people?: number;
}

interface Loaded {
  readonly build: Build;
  readonly data: string;
  readonly year: LoadedYear;
}

interface Served {
  readonly node: TestNode;
  readonly year: Year;
}

interface Systems {
  readonly own: Served;
  readonly released: Served | undefined;
  readonly baseline: Baseline;
}

const allLinks = { name: 'all links', parameters: {}, condition: 'true', top: 100 };
const selections: readonly Omit<Report, 'days'>[] = [
  allLinks,
  { name: 'one country', parameters: { country: 'DE' }, condition: "country = 'DE'", top: 100 },
  { name: 'one team', parameters: { creatorId: 'team0', currentLinks: 'true' }, condition: "team = 'team0'", top: 100 },
  { name: 'one tag', parameters: { tag: 't1' }, condition: "tag = 't1'", top: 100 },
  { name: 'one campaign', parameters: { utmCampaign: 'c2' }, condition: "campaign = 'c2'", top: 100 },
  { name: 'the busiest link', parameters: { code: 'link0' }, condition: 'link = 0' },
];
const reports: readonly Report[] = [
  ...[30, 365].flatMap((days) => selections.map((one) => ({ ...one, days, name: `${days} days, ${one.name}` }))),
  { ...allLinks, days: 30, people: 4, name: '30 days, four people at once' },
];

const head = ['report', 'ms', 'node CPU ms', 'PostgreSQL ms', 'ratio'];
const buildTimeoutMs = 900_000;
const redirectEveryMs = 1000;

export async function benchAnalytics(
  plan: AnalyticsPlan,
  processes: Processes,
): Promise<{ readonly text: string; readonly isExact: boolean } | undefined> {
  const [loaded, loadedRelease] = await loadAll(plan, processes);
  const { year } = loaded;
  plan.note('loading PostgreSQL');
  const started = await startBaseline(processes, year);
  if (typeof started === 'string') {
    plan.note(started);
    return undefined;
  }
  await using baseline = started;
  plan.note('building the indexes');
  const own = await serve(loaded, processes);
  const released = loadedRelease && (await serve(loadedRelease, processes));
  const rows: string[][] = [];
  for (const report of reports.filter((one) => plan.isSelected(one.name))) {
    const row = await measure({ own, released, baseline }, report, plan.rounds);
    plan.note(row.join(' | '));
    rows.push(row);
  }
  for (const one of [own, released]) clearInterval(one?.visitors);
  const { node } = own;
  const anonymous = megabytes(memoryOf(node.pid())?.anonymousBytes ?? Number.NaN);
  const releaseHead = plan.release === undefined ? [] : [`${plan.release} ms`, `ratio to ${plan.release}`];
  const lines = [
    `${year.links} links, ${year.visits} visits; ${baseline.version}`,
    renderTable([...head, ...releaseHead, 'result'], rows),
    `Node: ${anonymous} of anonymous memory, ${megabytes(peakResidentBytesOf(node.pid()))} peak RSS`,
    `Click index: ${megabytes(await gauge(node, 'shortlink_node_click_index_bytes'))}, built in ${own.built}`,
  ];
  plan.note('restarting the node');
  await node.terminate();
  await node.startUntilReady();
  lines.push(`After a restart, it is ready in ${await untilIndexed(own)}`);
  return { text: lines.join('\n'), isExact: rows.every((row) => row.at(-1) === 'exact') };
}

/** Each build loads its own data, so that the comparison includes any change in how clicks are stored. */
async function loadAll(plan: AnalyticsPlan, processes: Processes): Promise<readonly [Loaded, Loaded | undefined]> {
  const size = { links: Math.round(5000 * plan.scale), visits: Math.round(1_000_000 * plan.scale) };
  const load = async (build: Build, suffix: string, basePort: number): Promise<Loaded> => {
    const data = resolve(plan.loaded || plan.directory, `clicks-${size.visits}${suffix}`);
    const year = await loadYear({ ...plan, ...size, program: build.program, data, basePort }, processes);
    return { build, data, year };
  };
  const { release, basePort } = plan;
  const builds = { own: defaultBuild(), released: release && (await releaseBuild(release)) };
  const [own, released] = await Promise.all([
    load(builds.own, '', basePort),
    builds.released && load(builds.released, `-${release}`, basePort + secondPorts),
  ]);
  if (released !== undefined && released.year.endMs !== own.year.endMs)
    throw new Error(`${own.data} and ${released.data} were loaded on different days; delete both`);
  return [own, released];
}

/** Starts a node without a click index, waits until it has built one, and then visits its links. */
async function serve(
  { build: { program, name }, data, year }: Loaded,
  processes: Processes,
): Promise<Served & { readonly built: string; readonly visitors: NodeJS.Timeout }> {
  processes.setups.add(describeSetup(name, [], process.env));
  rmSync(join(new TestNode(data, 0, year.basePort).folder, 'click-index'), { recursive: true, force: true });
  const cluster = await TestCluster.open({ data, nodes: 1, basePort: year.basePort, program, isDetached: true });
  processes.add(async () => cluster.stop());
  const served = { node: cluster.node(0), year };
  const built = await untilIndexed(served);
  return { ...served, built, visitors: setInterval(() => void visit(served), redirectEveryMs).unref() };
}

/** Returns the time from a first report until the search and click indexes are complete. */
async function untilIndexed(served: Served): Promise<string> {
  const { node } = served;
  const isSet = async (name: string): Promise<boolean> => (await gauge(node, `shortlink_node_${name}`)) > 0;
  const isOver = async (): Promise<boolean> =>
    (await isSet('search_index_complete')) &&
    ((await isSet('click_index_ready')) || (await isSet('click_index_discards_total')));
  const { ms, cpuMs } = await timed(node, async () => {
    await request(served, { ...allLinks, days: 1 });
    await eventually('the indexes to be complete', isOver, buildTimeoutMs);
  });
  return `${(ms / 1000).toFixed(1)} s (${(cpuMs / 1000).toFixed(1)} CPU s)`;
}

/** Keeps the shard changing, so that reports must update the index. These visits follow the year. */
async function visit({ node, year }: Served): Promise<void> {
  const { code } = linkOf(Math.floor(Math.random() * year.links));
  const headers = { 'user-agent': browsers[0].userAgent };
  await (await fetch(`${node.redirect}/${code}`, { headers, redirect: 'manual' })).text();
}

/** The first round is checked, but not timed. */
async function measure({ own, released, baseline }: Systems, report: Report, count: number): Promise<string[]> {
  const { name, days, condition, top, people = 1 } = report;
  const atOnce = async <T>({ node }: Served, send: () => Promise<T>) =>
    timed(node, async () => Promise.all(Array.from({ length: people }, send)));
  const faults = new Set<string>();
  const round = async (served: Served): Promise<Record<'ms' | 'cpuMs' | 'baselineMs' | 'ratio', number>> => {
    const { result, ms, cpuMs } = await atOnce(served, async () => request(served, report));
    const expected = await atOnce(served, async () => baseline.report(served.year.endMs - days * dayMs, condition));
    const [rows = []] = expected.result;
    for (const stats of result)
      for (const fault of typeof stats === 'string' ? [stats] : differences(stats, rows, top))
        faults.add(served === own ? fault : `${fault} in the release`);
    return { ms, cpuMs, baselineMs: expected.ms, ratio: ms / expected.ms };
  };
  const contenders = [own, released].flatMap((served) => (served === undefined ? [] : [async () => round(served)]));
  const [rounds = [], releaseRounds] = (await interleave(contenders, count + 1)).map((all) => all.slice(1));
  const cells = (['ms', 'cpuMs', 'baselineMs', 'ratio'] as const).map((column) =>
    median(rounds.map((one) => one[column])).toFixed(column === 'ratio' ? 2 : 0),
  );
  if (releaseRounds !== undefined) {
    const ratios = releaseRounds.map(({ ms }, i) => defined(rounds[i], 'the same round').ms / ms);
    cells.push(median(releaseRounds.map(({ ms }) => ms)).toFixed(0), median(ratios).toFixed(2));
  }
  return [name, ...cells, faults.size === 0 ? 'exact' : `differs: ${[...faults].join(', ')}`];
}

/** Returns the status as text if the request fails. */
async function request({ node, year }: Served, { days, parameters, top }: Report): Promise<Statistics | string> {
  const date = (daysAgo: number): string => new Date(year.endMs - daysAgo * dayMs).toISOString().slice(0, 10);
  const query = new URLSearchParams({ from: date(days), to: date(1), includePrevious: 'true', ...parameters });
  if (top !== undefined) query.set('top', String(top));
  const response = await fetch(`${node.api}/api/v1/clicks?${query.toString()}`);
  const body = await response.json();
  return response.ok ? (body as Statistics) : `status ${response.status}`;
}

export async function timed<T>(
  node: TestNode,
  work: () => Promise<T>,
): Promise<{ result: T; ms: number; cpuMs: number }> {
  const cpuMs = (): number => (cpuSeconds([node.pid()]) ?? Number.NaN) * 1000;
  const startCpuMs = cpuMs();
  const startMs = performance.now();
  const result = await work();
  return { result, ms: performance.now() - startMs, cpuMs: cpuMs() - startCpuMs };
}

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(0)} MB`;
}

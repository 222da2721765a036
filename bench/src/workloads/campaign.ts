// SPDX-License-Identifier: Apache-2.0
// Measures the reports of a campaign that has a link for each recipient, on a node with little memory. Every link has its
// own destination and one visit. The reports are timed before the visits are folded, afterwards, and after a restart.
import { cpSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { connect } from '@shortlink/client';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { post } from '../analytics/load-year.ts';
import { memoryOf, peakResidentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { median } from '../report/rounds.ts';
import { describeSetup } from '../report/setup.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild } from '../shortlink/build.ts';
import { gauge } from '../shortlink/uploads.ts';
import { megabytes, timed } from './analytics.ts';
import type { BenchPlan } from './plan.ts';

interface CampaignPlan extends BenchPlan {
  readonly links: number;
  /** If not empty, this directory keeps the visited links and their search index for later runs. */
  readonly loaded: string;
}

type Query = Readonly<Record<string, string>>;

const memoryLimit = '512MiB';
const batchSize = 1000;
const queuedMax = 4000;
const waitMs = 1_800_000;
const foldStartMs = 30_000;
const parts = 100;
/** Each query, and the number of equal parts of the campaign that it covers. */
const reports: readonly (readonly [name: string, query: Query, parts: number])[] = [
  ['the tag of all links', { tag: 'mailing' }, parts],
  ['their owner', { creatorId: 'marketing' }, parts],
  ['their UTM campaign', { utmCampaign: 'spring' }, parts],
  ['a tag of 1% of them', { tag: 'part-0' }, 1],
];

export async function benchCampaign(
  plan: CampaignPlan,
  processes: Processes,
): Promise<{ readonly text: string; readonly isExact: boolean }> {
  const { program, name } = defaultBuild();
  const links = plan.links - (plan.links % parts);
  const cluster = { nodes: 1, data: join(plan.directory, 'campaign'), basePort: plan.basePort, program };
  const start = async (how: 'start' | 'open', foldMs: string): Promise<TestCluster> => {
    const env = { SHORTLINK_NODE_MEMORY_BYTES: memoryLimit, SHORTLINK_CLICKS_FOLD_MS: foldMs };
    const started = await TestCluster[how]({ ...cluster, env, isDetached: true });
    processes.add(async () => started.stop());
    return started;
  };
  processes.setups.add(describeSetup(name, [`node.memoryBytes=${memoryLimit}`], process.env));
  const rows: string[][] = [];
  const lines: string[] = [];
  const record = (step: string, node: TestNode, { ms, cpuMs }: Record<'ms' | 'cpuMs', number>): void => {
    const time = `${(ms / 1000).toFixed(0)} s (${(cpuMs / 1000).toFixed(0)} CPU s)`;
    const { residentBytes = 0, anonymousBytes = 0 } = memoryOf(node.pid()) ?? {};
    const mapped = `${megabytes(residentBytes - anonymousBytes)} are now mapped files`;
    const line = `${step}: ${time}; ${megabytes(peakResidentBytesOf(node.pid()))} peak RSS; ${mapped}`;
    lines.push(line);
    plan.note(line);
  };
  const measure = async (node: TestNode, phase: string): Promise<void> => {
    plan.progress(`waiting for the indexes, ${phase}`);
    const indexing = await timed(node, async () => untilIndexed(node));
    const size = megabytes(await gauge(node, 'shortlink_node_click_index_bytes'));
    record(`${phase}, updating the click index of ${size}`, node, indexing);
    const reporting = await timed(node, async () => {
      for (const report of reports) rows.push([phase, ...(await timeReport(node, report, links, plan.rounds))]);
    });
    for (const row of rows.slice(-reports.length)) plan.note(row.join(' | '));
    record(`${phase}, all reports`, node, reporting);
  };
  // The configuration of the node has its ports.
  const kept = plan.loaded === '' ? undefined : resolve(plan.loaded, `campaign-${links}-${plan.basePort}`);
  const isLoaded = kept !== undefined && existsSync(kept);
  if (isLoaded) cpSync(kept, cluster.data, { recursive: true });
  let unfolded = await start(isLoaded ? 'open' : 'start', '1h');
  if (!isLoaded) {
    const node = unfolded.node(0);
    record('visiting the links', node, await timed(node, async () => load(node, links, plan)));
    record('building the search index', node, await timed(node, async () => untilSearchable(node)));
  }
  if (!isLoaded && kept !== undefined) {
    await unfolded.stop();
    cpSync(cluster.data, kept, { recursive: true });
    unfolded = await start('open', '1h');
  }
  await measure(unfolded.node(0), 'before the folds');
  await unfolded.stop();
  // By default, these folds would be spread over 25 minutes.
  const folded = await start('open', '1s');
  plan.progress('waiting for the folds');
  record('folding', folded.node(0), await timed(folded.node(0), async () => untilFolded(folded.node(0))));
  await measure(folded.node(0), 'after the folds');
  await folded.stop();
  await measure((await start('open', '1h')).node(0), 'after a restart');
  const table = renderTable(['phase', 'report', 'ms', 'node CPU ms', 'result'], rows);
  return {
    text: [`${links} visited links`, table, ...lines].join('\n'),
    isExact: rows.every((row) => row.at(-1) === 'exact'),
  };
}

async function load(node: TestNode, links: number, plan: CampaignPlan): Promise<void> {
  using pool = await BrowserPool.open(node.redirect, 64);
  for (let first = 0; first < links; first += batchSize) {
    plan.progress(`creating and visiting link ${first} of ${links}`);
    const batch = Array.from({ length: Math.min(batchSize, links - first) }, (_, i) => ({
      // Like generated codes, these are not in the order of their creation.
      code: `r${(Math.imul(first + i, 0x9e_37_79_b1) >>> 0).toString(36)}`,
      url: `https://shop.example/offer?recipient=${first + i}&utm_source=mail&utm_campaign=spring`,
      tags: ['mailing', `part-${(first + i) % parts}`],
      creatorId: 'marketing',
    }));
    await post(node, 'links:batch', { links: batch });
    await Promise.all(batch.map(async ({ code }, i) => pool.visit(code, i)));
    // A full queue would drop visits.
    const hasRoom = async (): Promise<boolean> =>
      (await gauge(node, 'shortlink_node_visits_total')) >= first - queuedMax;
    await eventually('the visits to be classified', hasRoom, waitMs);
  }
  const { api } = connect({ nodes: [node.api] });
  const isCounted = async (): Promise<boolean> => (await api.getClicks({ includeImported: false })).total === links;
  await eventually('all visits to be counted', isCounted, waitMs);
}

async function untilFolded(node: TestNode): Promise<void> {
  const lag = async (): Promise<number> => gauge(node, 'shortlink_node_click_fold_lag_seconds');
  // The gauge is absent until the folds have started, and stays 0 if the previous run has folded all visits.
  const startedMs = performance.now() + foldStartMs;
  await eventually('the first fold', async () => (await lag()) > 0 || performance.now() > startedMs, waitMs);
  await eventually('the last fold', async () => (await lag()) === 0, waitMs);
}

async function untilSet(node: TestNode, name: string): Promise<void> {
  await eventually(name, async () => (await gauge(node, `shortlink_node_${name}`)) > 0, waitMs);
}

async function untilSearchable(node: TestNode): Promise<void> {
  // The first search starts the index.
  await (await fetch(`${node.api}/api/v1/tags`)).arrayBuffer();
  await untilSet(node, 'search_index_complete');
}

async function untilIndexed(node: TestNode): Promise<void> {
  await untilSearchable(node);
  // A report of many links starts the index.
  await request(node, { tag: 'mailing' });
  await untilSet(node, 'click_index_ready');
}

async function timeReport(
  node: TestNode,
  [name, query, covered]: (typeof reports)[number],
  links: number,
  count: number,
): Promise<string[]> {
  const expected = (links / parts) * covered;
  const rounds: { result: number | string; ms: number; cpuMs: number }[] = [];
  while (rounds.length < count) rounds.push(await timed(node, async () => request(node, query)));
  const fault = rounds.find(({ result }) => result !== expected);
  const medians = (['ms', 'cpuMs'] as const).map((column) => median(rounds.map((one) => one[column])).toFixed(0));
  return [name, ...medians, fault === undefined ? 'exact' : `differs: ${fault.result} instead of ${expected}`];
}

/** Returns the clicks, or why the response is not whole. */
async function request(node: TestNode, query: Query): Promise<number | string> {
  const parameters = new URLSearchParams({ top: '100', includePrevious: 'true', ...query });
  const response = await fetch(`${node.api}/api/v1/clicks?${parameters.toString()}`);
  const { period, caveats = [] } = (await response.json()) as { period: { clicks: number }; caveats?: string[] };
  if (!response.ok) return `status ${response.status}`;
  return caveats.length === 0 ? period.clicks : caveats.join();
}

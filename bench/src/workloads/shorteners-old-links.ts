// SPDX-License-Identifier: Apache-2.0
// Compares uniform redirects of links in chunks with a query to PostgreSQL. A second node has memory for only half of
// its filters and indexes.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import type { TailSizes } from '../../../node/src/engine/cold/read/tail-cache.ts';
import type { Processes } from '../machine/processes.ts';
import { checkRedirects } from '../redirects/check-redirects.ts';
import { writeSamplingScript } from '../redirects/wrk.ts';
import { median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { startPostgresBaseline } from '../shorteners/postgres-baseline.ts';
import type { Redirector } from '../shorteners/shortener.ts';
import { clickCounts, metricsMs, untilCounted } from '../shortlink/click-counts.ts';
import { hasAllCopies, openRebuilt, rebuildFrom } from '../shortlink/loaded-store.ts';
import type { LoadedStore, RebuildPlan } from '../shortlink/loaded-store.ts';
import { codeOf, urlOf } from '../shortlink/numbered-links.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';
import { writeUniformCodes } from '../shortlink/uniform-codes.ts';
import { gauge } from '../shortlink/uploads.ts';
import { numberedStore } from './load.ts';
import type { LoadPlan } from './load.ts';
import { secondPorts } from './plan.ts';
import { rowsOf, runRounds } from './shorteners-rounds.ts';
import type { Rounds } from './shorteners-rounds.ts';

interface LoadedNode extends Redirector {
  readonly node: TestNode;
}

const copiesTimeoutMs = 600_000;
const tailCacheMinBytes = 2 ** 20;
const numberedSample = Array.from({ length: 200 }, (_, number) => ({ code: codeOf(number), url: urlOf(number) }));

export async function compareOldLinks(plan: LoadPlan, processes: Processes): Promise<string> {
  const { directory, links, basePort } = plan;
  plan.progress(`loading ${links} links`);
  const baseline = await startPostgresBaseline(processes, plan);
  await checkRedirects(baseline.redirect.url, numberedSample);
  const store = await numberedStore(plan);
  const full = await startLoadedNode(processes, store, 'shortlink', {
    directory: join(directory, 'full'),
    basePort,
    settings: [],
  });
  const sizes = await tailSizesOf(full.node);
  const neededBytes = sizes.index + sizes.pages + sizes.filter;
  const cacheBytes = Math.max(tailCacheMinBytes, Math.floor(neededBytes / 2));
  const half = await startLoadedNode(processes, store, `with ${percent(cacheBytes, neededBytes)}% of that memory`, {
    directory: join(directory, 'half'),
    basePort: basePort + secondPorts,
    settings: [`chunks.tailCacheBytes=${cacheBytes}`],
  });

  const all = [full, half, baseline];
  const files = writeSamplingScript(directory, await writeUniformCodes(directory, links));
  const rounds = await runRounds(plan, all, ({ redirect }) => ({ ...files, url: redirect.url }));
  const rows = [
    ...rowsOf('redirects', rounds),
    ['ratio to PostgreSQL', ...rounds.map((one) => ratioOf(one, defined(rounds.at(-1), 'the baseline')))],
    ...(await readRowsOf([full.node, half.node])).map((row) => [...row, '']),
  ];
  return [
    describeRounds(plan),
    describeTails(sizes, links),
    '',
    renderTable(['', ...all.map(({ name }) => name)], rows),
  ].join('\n');
}

export async function startLoadedNode(
  processes: Processes,
  store: LoadedStore,
  name: string,
  { sample = numberedSample, ...plan }: Omit<RebuildPlan, 'nodes'> & { readonly sample?: readonly SeededLink[] },
): Promise<LoadedNode> {
  await rebuildFrom(store, { ...plan, nodes: 1 });
  const cluster = await openRebuilt(processes, { ...plan, nodes: 1 });
  await eventually('the chunk copies', async () => hasAllCopies(cluster), copiesTimeoutMs);
  const node = cluster.node(0);
  await checkRedirects(node.redirect, sample);
  await sleep(metricsMs);
  return { name, node, pids: cluster.pids(), redirect: { url: node.redirect, status: 302 } };
}

export function describeRounds({ links, connections, rounds, measureMs }: LoadPlan): string {
  return `${links} old links, ${connections} connections, medians of ${rounds} rounds of ${measureMs / 1000} s`;
}

export async function tailSizesOf(node: TestNode): Promise<TailSizes> {
  const needed = async (part: keyof TailSizes): Promise<number> =>
    gauge(node, 'shortlink_node_chunk_tail_needed_bytes', `part="${part}"`);
  return { index: await needed('index'), pages: await needed('pages'), filter: await needed('filter') };
}

export function describeTails({ index, pages, filter }: TailSizes, links: number): string {
  const perLink = (bytes: number): string => (bytes / links).toFixed(3);
  return `bytes of memory per link: ${perLink(index)} required, ${perLink(pages)} for pages and ${perLink(filter)} for filters`;
}

export async function readRowsOf(nodes: readonly TestNode[]): Promise<string[][]> {
  const shares = await Promise.all(nodes.map(sharesOf));
  return [
    ['chunk reads per 100 redirects', ...shares.map(({ reads }) => reads)],
    ['synchronous chunk reads, %', ...shares.map(({ synchronous }) => synchronous)],
    ['clicks counted, %', ...shares.map(({ counted }) => counted)],
  ];
}

/** Returns percentages since the node started. */
async function sharesOf(node: TestNode): Promise<Record<'reads' | 'synchronous' | 'counted', string>> {
  await untilCounted([node]);
  const { redirects, committed } = await clickCounts([node]);
  const reads = await gauge(node, 'shortlink_node_chunk_reads_total');
  const synchronous = await gauge(node, 'shortlink_node_chunk_synchronous_reads_total');
  return {
    reads: percent(reads, redirects),
    synchronous: percent(synchronous, reads),
    counted: percent(committed, redirects),
  };
}

export function ratioOf({ measured }: Rounds, baseline: Rounds): string {
  const ratios = measured.map(
    (round, i) => round.requestsPerSecond / defined(baseline.measured[i], 'a round').requestsPerSecond,
  );
  return median(ratios).toFixed(2);
}

function percent(part: number, total: number): string {
  return ((100 * part) / total).toFixed(1);
}

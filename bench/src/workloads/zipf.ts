// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { zipfRanks } from '../load/zipf.ts';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import type { WrkPlan, WrkResult } from '../redirects/wrk.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { sendJson } from '../shortlink/http-api.ts';
import { rolesOf } from '../shortlink/leadership.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { gauge } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

interface ZipfRound extends WrkResult {
  /** The fraction of redirects served from memory. */
  readonly hitRate: number;
  readonly changeP99Ms: number;
}

export interface ZipfReport {
  readonly results: readonly { readonly changesPerSecond: number; readonly rounds: readonly ZipfRound[] }[];
  readonly text: string;
}

const seed = 10_000_000;
const updateRates = [0, 100];
/** The size of a cached link. The cache is sized for a tenth of the links. */
const linkBytes = 140;
/**
 * wrk's request list has this many entries per link. The list is therefore long enough that rarely requested links are
 * evicted from the cache well before it repeats.
 */
const requestsPerLink = 5;
/** Threads report their metrics once a second. */
const metricsMs = 1200;

/** Measures redirects with Zipf-distributed popularity, with and without concurrent updates. */
export async function benchZipf(plan: BenchPlan, processes: Processes): Promise<ZipfReport | undefined> {
  const command = findProgram('wrk');
  if (command === undefined) {
    plan.note('wrk is not in PATH: redirects are not measured');
    return undefined;
  }
  const cluster = await startCluster(processes, {
    directory: join(plan.directory, 'shortlink'),
    nodes: 3,
    basePort: plan.basePort,
    settings: [`redirect.cacheBytes=${Math.round((plan.codes * linkBytes) / 10)}`],
  });
  const node = defined((await rolesOf(cluster)).followers[0], 'a follower');
  plan.progress(`creating ${plan.codes} links`);
  const links = await seedLinks(node, plan.codes, seed);
  const nextRank = zipfRanks(links.length, seed);
  const nextCode = (): string => defined(links[nextRank()], 'a link').code;
  const files = writeWrkFiles(plan.directory, Array.from({ length: links.length * requestsPerLink }, nextCode));
  const load = { command, ...files, url: node.redirect, connections: plan.connections };
  const run = async (changesPerSecond: number, ms: number): Promise<ZipfRound> => {
    plan.progress(`${changesPerSecond} updates per second`);
    return measureRound(node, { ...load, seconds: Math.max(1, ms / 1000) }, changesPerSecond, nextCode);
  };
  await run(Math.max(...updateRates), plan.firstWarmUpMs);
  const rounds = await interleave(
    updateRates.map((rate) => async () => run(rate, plan.measureMs)),
    plan.rounds,
  );
  const results = updateRates.map((changesPerSecond, i) => ({ changesPerSecond, rounds: rounds[i] ?? [] }));
  return { results, text: render(plan, results) };
}

async function measureRound(
  node: TestNode,
  load: WrkPlan,
  perSecond: number,
  nextCode: () => string,
): Promise<ZipfRound> {
  const hits = async (): Promise<number> => gauge(node, 'shortlink_node_link_cache_lookups_total', 'result="hit"');
  const update = async (number: number): Promise<void> => {
    const isDone = await sendJson(node, 'PATCH', `links/${nextCode()}`, { url: `https://example.com/${number}` });
    if (!isDone) throw new Error('an update was rejected');
  };
  const hitsBefore = await hits();
  const [redirects, updates] = await Promise.all([
    runWrk(load),
    runOpenLoop(update, { perSecond, warmUpMs: 0, measureMs: load.seconds * 1000 }),
  ]);
  await sleep(metricsMs);
  return {
    ...redirects,
    failures: [...updates.failures.values()].reduce((sum, count) => sum + count, redirects.failures),
    hitRate: ((await hits()) - hitsBefore) / redirects.requests,
    changeP99Ms: updates.latency.percentileMs(99),
  };
}

function render({ codes, connections }: BenchPlan, results: ZipfReport['results']): string {
  const of = (rounds: readonly ZipfRound[], figure: keyof ZipfRound): number =>
    median(rounds.map((one) => one[figure]));
  const alone = of(results[0]?.rounds ?? [], 'requestsPerSecond');
  const rows = results.map(({ changesPerSecond, rounds }) => [
    String(changesPerSecond),
    Math.round(of(rounds, 'requestsPerSecond')).toLocaleString('en-US'),
    (of(rounds, 'requestsPerSecond') / alone).toFixed(2),
    (of(rounds, 'hitRate') * 100).toFixed(1),
    of(rounds, 'p50Ms').toFixed(2),
    of(rounds, 'p99Ms').toFixed(2),
    changesPerSecond === 0 ? '-' : of(rounds, 'changeP99Ms').toFixed(1),
    String(rounds.reduce((sum, { failures }) => sum + failures, 0)),
  ]);
  const titles = ['updates/s', 'redirects/s', 'ratio', '% from memory', 'p50 ms', 'p99 ms', 'update p99 ms', 'failed'];
  return [
    `${codes.toLocaleString('en-US')} links, visited and updated with a Zipf distribution; a tenth of the links fit in memory; ${connections} connections to one thread of a follower`,
    renderTable(titles, rows),
  ].join('\n\n');
}

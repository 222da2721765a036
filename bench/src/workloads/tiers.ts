// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { checkRedirects } from '../redirects/check-redirects.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { rolesOf } from '../shortlink/leadership.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { uploadOnce } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

interface Tier {
  readonly links: 'in memory' | 'in RocksDB' | 'in a chunk on this node';
  /** The target rate, as a fraction of the in-memory rate. */
  readonly aim: number | undefined;
  readonly url: string;
  readonly script: string;
  readonly codes: string;
}

export interface TierResult extends Pick<Tier, 'links' | 'aim'> {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
  readonly ratio: number;
}

export interface TiersReport {
  readonly results: readonly TierResult[];
  readonly text: string;
}

const seed = 8_000_000;
/** Limits the link cache to a few hundred links, so that nearly every redirect reads from the next tier. */
const noMemory = 'redirect.cacheBytes=100KiB';
/**
 * Port offset between clusters. Within a cluster, the listeners of a node are 100 ports apart, and nodes use
 * consecutive ports.
 */
const clusterPorts = 10;

/** Compares redirects from three tiers: the serving thread's cache, RocksDB and a local chunk. */
export async function benchTiers(plan: BenchPlan, processes: Processes): Promise<TiersReport | undefined> {
  const wrk = findProgram('wrk');
  if (wrk === undefined) {
    plan.note('wrk is not in PATH: redirects are not measured');
    return undefined;
  }
  const tiers = [
    await startTier(plan, processes, { links: 'in memory', aim: undefined, settings: [] }),
    await startTier(plan, processes, { links: 'in RocksDB', aim: 0.5, settings: [noMemory] }),
    await startTier(plan, processes, { links: 'in a chunk on this node', aim: 0.15, settings: [noMemory] }),
  ];
  const run = async ({ url, script, codes, links }: Tier, seconds: number) => {
    plan.progress(`links ${links}`);
    return runWrk({ command: wrk, script, codes, url, connections: plan.connections, seconds });
  };
  for (const tier of tiers) await run(tier, Math.max(1, plan.firstWarmUpMs / 1000));
  const rounds = await interleave(
    tiers.map((tier) => async () => {
      await run(tier, plan.warmUpMs / 1000);
      return run(tier, plan.measureMs / 1000);
    }),
    plan.rounds,
  );
  await processes.stopAll();
  const results = tiers.map(({ links, aim }, i): TierResult => {
    const own = rounds[i] ?? [];
    const perSecond = median(own.map((round) => round.requestsPerSecond));
    const inMemory = median((rounds[0] ?? []).map((round) => round.requestsPerSecond));
    return {
      links,
      aim,
      perSecond,
      p50Ms: median(own.map((round) => round.p50Ms)),
      p99Ms: median(own.map((round) => round.p99Ms)),
      failures: own.reduce((sum, round) => sum + round.failures, 0),
      ratio: perSecond / inMemory,
    };
  });
  return { results, text: render(plan, results) };
}

async function startTier(
  plan: BenchPlan,
  processes: Processes,
  { links, aim, settings }: Pick<Tier, 'links' | 'aim'> & { readonly settings: readonly string[] },
): Promise<Tier> {
  const index = { 'in memory': 0, 'in RocksDB': 1, 'in a chunk on this node': 2 }[links];
  const directory = join(plan.directory, `nodes-${index}`);
  const inChunks = index === 2;
  const cluster = await startCluster(processes, {
    directory,
    nodes: 3,
    basePort: plan.basePort + index * clusterPorts,
    // Disable click counting, because its deferred commits would slow down the measurement of the next tier.
    settings: ['clicks.enabled=false', ...settings],
  });
  const { leader } = await rolesOf(cluster);
  plan.progress(`creating ${plan.codes} links`);
  const created: readonly SeededLink[] = await seedLinks(leader, plan.codes, seed + index);
  if (inChunks) await uploadOnce(leader);
  const url = leader.redirect;
  await checkRedirects(url, created);
  return {
    links,
    aim,
    url,
    ...writeWrkFiles(
      directory,
      created.map(({ code }) => code),
    ),
  };
}

function render({ codes, connections }: BenchPlan, results: readonly TierResult[]): string {
  const rows = results.map(({ links, perSecond, p50Ms, p99Ms, failures, ratio, aim }) => [
    links,
    Math.round(perSecond).toLocaleString('en-US'),
    p50Ms.toFixed(2),
    p99Ms.toFixed(2),
    String(failures),
    ratio.toFixed(2),
    aim === undefined ? '' : `≥ ${aim}`,
  ]);
  return [
    `${codes.toLocaleString('en-US')} links visited round-robin, ${connections} connections, one redirect thread on the leader of three nodes`,
    renderTable(['links', 'redirects/s', 'p50 ms', 'p99 ms', 'failed', 'ratio', 'target'], rows),
  ].join('\n\n');
}

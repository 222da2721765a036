// SPDX-License-Identifier: Apache-2.0
// Compares the link cache and redirects from local chunks with the latest release. The two versions run in alternating rounds.
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { releasedTree } from '../../../compat/tools/released-tree.ts';
import { commitOf } from '../../../compat/tools/releases.ts';
import { LinkCache } from '../../../node/src/engine/client/link-cache/link-cache.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { missRateOf, zipfCacheBytes, zipfLinks } from '../redirects/cache-misses.ts';
import { checkRedirects } from '../redirects/check-redirects.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, latestRelease, releaseBuild } from '../shortlink/build.ts';
import type { Build } from '../shortlink/build.ts';
import { createLinks } from '../shortlink/seed-links.ts';
import type { LinkRow } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { uploadOnce } from '../shortlink/uploads.ts';
import { firstUrls } from '../urls/url-source.ts';
import type { UrlSource } from '../urls/url-source.ts';
import { secondPorts, smallCaches } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface LinkReadsPlan extends BenchPlan {
  readonly urls: UrlSource;
}

interface Round {
  readonly perSecond: number;
  readonly cpuMicros: number;
}

interface Scenario {
  readonly name: string;
  readonly isCold: boolean;
}

const creators = 10_000;
const scenarios: readonly Scenario[] = [
  { name: 'cached', isCold: false },
  { name: 'local chunk', isCold: true },
];

export async function benchLinkReads(plan: LinkReadsPlan, processes: Processes): Promise<{ text: string } | undefined> {
  const wrk = findProgram('wrk');
  if (wrk === undefined) {
    plan.note('wrk is not in PATH: redirects are not measured');
    return undefined;
  }
  const released = await releaseBuild();
  const urls = firstUrls(plan.urls, plan.codes);
  const links = urls.map((url, i): LinkRow => ({ url, creatorId: `creator-${i % creators}` }));
  const rows: string[][] = [];
  for (const scenario of scenarios.filter(({ name }) => plan.isSelected(name))) {
    const runs = await Promise.all(
      [defaultBuild(), released].map(async (build, side) =>
        start(plan, processes, { scenario, build, side, links, wrk }),
      ),
    );
    for (const run of runs) await run(plan.firstWarmUpMs);
    const [ours = [], theirs = []] = await interleave(
      runs.map((run) => async () => run(plan.measureMs)),
      plan.rounds,
    );
    await processes.stopAll();
    const figure = (key: keyof Round): string[] => [
      ...[ours, theirs].map((rounds) => Math.round(median(rounds.map((one) => one[key]))).toLocaleString('en-US')),
      median(ours.map((one, i) => one[key] / defined(theirs[i], 'a round')[key])).toFixed(2),
    ];
    rows.push([`${scenario.name}: redirects/s`, ...figure('perSecond')]);
    rows.push([`${scenario.name}: CPU µs per redirect`, ...figure('cpuMicros')]);
  }
  if (plan.isSelected('misses')) rows.push(await missesRow());
  const title = `${links.length.toLocaleString('en-US')} links on one node, visited round-robin over ${plan.connections} connections`;
  return { text: [title, renderTable(['', 'this checkout', `release ${latestRelease}`, 'ratio'], rows)].join('\n\n') };
}

interface Side {
  readonly scenario: Scenario;
  readonly build: Build;
  readonly side: number;
  readonly links: readonly LinkRow[];
  readonly wrk: string;
}

/** Starts and loads a node, and returns a function that runs one round against it. */
async function start(plan: BenchPlan, processes: Processes, { scenario, build, side, links, wrk }: Side) {
  plan.progress(`${scenario.name}: creating ${links.length} links`);
  const directory = join(plan.directory, `${scenario.name}-${side}`.replace(' ', '-'));
  const settings = ['clicks.enabled=false', ...(scenario.isCold ? smallCaches : [])];
  const basePort = plan.basePort + side * secondPorts;
  const { nodes, pids } = await startCluster(processes, { directory, nodes: 1, basePort, settings, build });
  const node = defined(nodes[0], 'the node');
  const created = await createLinks(node, links);
  if (scenario.isCold) await uploadOnce(node);
  await checkRedirects(node.redirect, created);
  await untilQuiet(pids());
  const files = writeWrkFiles(
    directory,
    created.map(({ code }) => code),
  );
  return async (ms: number): Promise<Round> => {
    const before = cpuSeconds(pids()) ?? Number.NaN;
    const load = { command: wrk, ...files, url: node.redirect, connections: plan.connections };
    const { requests, requestsPerSecond, failures } = await runWrk({ ...load, seconds: Math.max(1, ms / 1000) });
    if (failures > 0) throw new Error(`${failures} of ${requests} redirects failed in the ${build.name}`);
    const usedSeconds = (cpuSeconds(pids()) ?? Number.NaN) - before;
    return { perSecond: requestsPerSecond, cpuMicros: (usedSeconds * 1e6) / requests };
  };
}

async function missesRow(): Promise<string[]> {
  const tree = await releasedTree(commitOf(latestRelease));
  if ('missing' in tree) throw new Error(tree.missing);
  const path = join(tree.path, 'node/src/engine/client/link-cache/link-cache.ts');
  const released = (await import(path)) as { readonly LinkCache: typeof LinkCache };
  const ours = missRateOf(LinkCache);
  const theirs = missRateOf(released.LinkCache);
  const title = `cache misses, %: Zipf over ${zipfLinks.toLocaleString('en-US')} links, ${zipfCacheBytes / 2 ** 20} MiB`;
  return [title, (100 * ours).toFixed(1), (100 * theirs).toFixed(1), (ours / theirs).toFixed(2)];
}

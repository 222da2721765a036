// SPDX-License-Identifier: Apache-2.0
// Compares this checkout with a release to find regressions. Both versions use the default settings and run in
// alternating rounds.
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { ReleasedVersion } from '../../../compat/tools/releases.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { measure } from '../load/measure.ts';
import type { Target } from '../load/target.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import type { Comparison, Round } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { latestRelease, releaseBuild } from '../shortlink/build.ts';
import { untilCounted } from '../shortlink/click-counts.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpBatchTarget, httpCreateTarget } from '../shortlink/request-targets.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { secondPorts } from './plan.ts';
import { compareOldLinks, oldLinksRow } from './release-old-links.ts';
import type { OldLinksPlan } from './release-old-links.ts';

const seed = 38;
/**
 * With so few links, both versions commit their clicks every two seconds. The `clicks` workload measures traffic that
 * is spread over many links.
 */
const visitedLinks = 100;
/** No workload should be more than 5% slower. */
const targetRatio = 0.95;

/**
 * Rounds are short, so the two versions are measured at nearly the same time. Changes in the machine's speed therefore
 * cancel out in the ratio. The warm-up opens the connections.
 */
const shortRound = { warmUpMs: 200, measureMs: 300 };

interface ReleasePlan extends OldLinksPlan {
  readonly nodes: number;
}

interface Workload {
  readonly workload: string;
  readonly clients: number;
  readonly targetOf: (cluster: TestCluster) => Promise<Target>;
  /**
   * Whether the workload generates clicks. Clicks are committed seconds later, so such a workload uses long rounds and
   * waits for the commits after each round.
   */
  readonly countsClicks?: boolean;
  /** Replaces `targetRatio`. */
  readonly aim?: number;
}

const streamTarget = async (cluster: TestCluster): Promise<Target> => createTarget(cluster, seed);
const httpTarget = async (cluster: TestCluster): Promise<Target> => httpCreateTarget(cluster, seed);
const keyedTarget = async (cluster: TestCluster): Promise<Target> => httpCreateTarget(cluster, seed, { hasKeys: true });
/** The batches of all clients together must take much less time than a round. */
const batchTarget =
  (size: number, hasCodes = false) =>
  async (cluster: TestCluster) =>
    httpBatchTarget(cluster, seed, size, { hasCodes });

const workloads: readonly Workload[] = [
  { workload: 'redirect', clients: 64, targetOf: redirectTarget, countsClicks: true },
  { workload: 'unknown code', clients: 64, targetOf: unknownTarget, countsClicks: true, aim: 0.9 },
  { workload: 'create, HTTP with key', clients: 1, targetOf: keyedTarget },
  { workload: 'create, HTTP', clients: 1, targetOf: httpTarget },
  // Workloads with many clients run last, because they cause background work that continues after they finish.
  { workload: 'create, HTTP with key', clients: 256, targetOf: keyedTarget },
  { workload: 'create, HTTP', clients: 256, targetOf: httpTarget },
  { workload: 'create, gRPC stream', clients: 256, targetOf: streamTarget },
  { workload: 'batch of 250, HTTP', clients: 1, targetOf: batchTarget(250), aim: 0.9 },
  { workload: 'batch of 250 with codes, HTTP', clients: 1, targetOf: batchTarget(250, true), aim: 0.9 },
  { workload: 'batch of 20, HTTP', clients: 64, targetOf: batchTarget(20), aim: 0.9 },
];

export async function benchRelease(plan: ReleasePlan, processes: Processes): Promise<Comparison[]> {
  const { release = latestRelease } = plan;
  const selected = workloads.filter(
    ({ workload, clients }) => plan.isSelected(workload) && plan.clients.includes(clients),
  );
  // These nodes stop before the clusters start, so that their background work does not affect the other rows.
  const oldLinks = plan.isSelected(oldLinksRow) ? [await compareOldLinks(plan, release, processes)] : [];
  if (selected.length > 0) return [...oldLinks, ...(await compareClusters(plan, release, selected, processes))];
  if (oldLinks.length === 0)
    plan.note('--rows matches no row of the release workload; try redirect, unknown, old links, HTTP, batch or gRPC');
  return oldLinks;
}

async function compareClusters(
  plan: ReleasePlan,
  release: ReleasedVersion,
  selected: readonly Workload[],
  processes: Processes,
): Promise<Comparison[]> {
  const build = await releaseBuild(release);
  const location = (i: number) => ({
    directory: join(plan.directory, String(i)),
    basePort: plan.basePort + i * secondPorts,
  });
  const clusters = [
    await startCluster(processes, { ...location(0), nodes: plan.nodes, settings: [] }),
    await startCluster(processes, { ...location(1), nodes: plan.nodes, settings: [], build }),
  ];
  await Promise.all(clusters.map(putLeaderFirst));
  const comparisons: Comparison[] = [];
  for (const { workload, clients, targetOf, countsClicks = false, aim = targetRatio } of selected) {
    plan.progress(`${workload}, ${clients} clients`);
    const sides = await Promise.all(clusters.map(async (cluster) => ({ cluster, target: await targetOf(cluster) })));
    const runs = sides.map(({ cluster, target }) => async (warmUpMs: number, measureMs: number): Promise<Round> => {
      const round = await measure(target, { clients, warmUpMs, measureMs });
      if (countsClicks) await untilCounted(cluster.nodes);
      return round;
    });
    await Promise.all(runs.map(async (run) => run(plan.firstWarmUpMs, shortRound.measureMs)));
    const { warmUpMs, measureMs } = countsClicks ? plan : shortRound;
    const rounds = await interleave(
      runs.map((run) => async () => run(warmUpMs, measureMs)),
      // Choose the number of short rounds so that the measurement times of the two clusters add up to `plan.rounds *
      // plan.measureMs`.
      countsClicks ? plan.rounds : Math.ceil((plan.rounds * plan.measureMs) / (2 * measureMs)),
    );
    const [ours, peer] = sides.map(({ target }, i) => ({
      ...target,
      name: i === 0 ? 'this checkout' : `release ${release}`,
      rounds: rounds[i] ?? [],
    }));
    comparisons.push({ workload, clients, ours: defined(ours, 'a result'), peer, aim });
  }
  return comparisons;
}

async function redirectTarget(cluster: TestCluster): Promise<Target> {
  const node = defined(cluster.nodes[0], 'a node');
  const links = await seedLinks(node, visitedLinks, seed);
  return {
    name: 'shortlink',
    durable: '',
    clients: 'requests with browser headers to the leader',
    pids: cluster.pids,
    open: async () => {
      const pool = await BrowserPool.open(node.redirect, 64);
      let next = 0;
      return {
        operate: async (client) => pool.visit(links[next++ % visitedLinks]?.code ?? '', client),
        close: async () => pool[Symbol.dispose](),
      };
    },
  };
}

/** Every code is new, except for a misprint that has 1% of the requests. */
async function unknownTarget(cluster: TestCluster): Promise<Target> {
  let next = 0;
  return {
    name: 'shortlink',
    durable: '',
    clients: 'requests with browser headers to the leader',
    pids: cluster.pids,
    open: async () => {
      const pool = await BrowserPool.open(defined(cluster.nodes[0], 'a node').redirect, 64, 404);
      return {
        operate: async (client) => pool.visit(next++ % 100 === 0 ? 'misprint' : `unknown-${next}`, client),
        close: async () => pool[Symbol.dispose](),
      };
    },
  };
}

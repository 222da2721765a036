// SPDX-License-Identifier: Apache-2.0
// Compares this checkout with the latest release in alternating rounds, to find regressions and the cost of new features.
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { releasedTree } from '../../../compat/tools/released-tree.ts';
import { commitOf } from '../../../compat/tools/releases.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { measure } from '../load/measure.ts';
import type { Target } from '../load/target.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import type { Comparison } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpCreateTarget } from '../shortlink/request-targets.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import type { BenchPlan } from './plan.ts';

const release = '0.2.0';
const seed = 38;
const visitedLinks = 10_000;
/** With search and click counting off, no workload should be more than 5 % slower. */
const aim = 0.95;
const portsPerCluster = 20;

const workloads: readonly (readonly [name: string, clients: number, (cluster: TestCluster) => Promise<Target>])[] = [
  ['redirect', 64, redirectTarget],
  ['create, gRPC stream', 256, async (cluster) => createTarget(cluster, seed)],
  ['create, HTTP', 256, async (cluster) => httpCreateTarget(cluster, seed)],
  ['create, HTTP', 1, async (cluster) => httpCreateTarget(cluster, seed)],
];

export async function benchRelease(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const tree = await releasedTree(commitOf(release));
  if ('missing' in tree) throw new Error(tree.missing);
  const setups = [
    { name: `release ${release}`, settings: [], program: join(tree.path, 'node', 'bin', 'shortlink') },
    { name: 'search and clicks off', settings: ['search.enabled=false'] },
    // The search index starts with the first search, and has a benchmark of its own.
    { name: 'defaults', settings: ['clicks.enabled=true'] },
  ];
  const clusters: TestCluster[] = [];
  for (const [i, { name: _, ...setup }] of setups.entries()) {
    const place = { folder: join(plan.folder, String(i)), basePort: plan.basePort + i * portsPerCluster };
    clusters.push(await startCluster(processes, { ...setup, ...place, nodes: 3 }));
  }
  await Promise.all(clusters.map(putLeaderFirst));
  const comparisons: Comparison[] = [];
  for (const [workload, clients, targetOf] of workloads) {
    plan.progress(`${workload}, ${clients} clients`);
    const targets = await Promise.all(clusters.map(targetOf));
    for (const target of targets)
      await measure(target, { clients, warmUpMs: plan.firstWarmUpMs, measureMs: plan.warmUpMs });
    const load = { clients, warmUpMs: plan.warmUpMs, measureMs: plan.measureMs };
    const rounds = await interleave(
      targets.map((target) => async () => measure(target, load)),
      plan.rounds,
    );
    const [peer, ...ours] = setups.map(({ name }, i) => ({
      ...defined(targets[i], name),
      name,
      rounds: rounds[i] ?? [],
    }));
    comparisons.push(...ours.map((one, i) => ({ workload, clients, ours: one, peer, aim: i === 0 ? aim : undefined })));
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

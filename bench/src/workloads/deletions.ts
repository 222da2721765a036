// SPDX-License-Identifier: Apache-2.0
// Compares the CPU time of deletions and creates with a release, on clusters that have many links and have never
// searched. A round lasts until the nodes are idle again, so it includes the background work that it causes.
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { runFixedCount } from '../load/fixed-count.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, latestRelease, releaseBuild } from '../shortlink/build.ts';
import { sendJson } from '../shortlink/http-api.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface DeletionPlan extends BenchPlan {
  readonly links: number;
  readonly nodes: number;
  readonly settings: readonly string[];
}

interface Side {
  readonly node: TestNode;
  readonly pids: readonly number[];
  /** The links that have not been deleted yet. */
  readonly codes: string[];
}

const shards = 4;
const requestsPerRound = 1000;
/** One in this many links has an alias, up to `aliasesMax`. */
const aliasEvery = 100;
const aliasesMax = 1000;
const quietMs = 300;

const rows = [
  { name: 'deletion', clients: 1, operate: deleteLink },
  { name: 'deletion', clients: 32, operate: deleteLink },
  { name: 'create', clients: 1, operate: createLink },
  { name: 'create', clients: 32, operate: createLink },
];

export async function benchDeletions(plan: DeletionPlan, processes: Processes): Promise<{ readonly text: string }> {
  const { release = latestRelease, nodes, settings } = plan;
  if (plan.links < 2 * (plan.rounds + 1) * requestsPerRound) throw new Error('--links is too low for so many --rounds');
  const builds = [defaultBuild(), await releaseBuild(release)];
  plan.progress(`creating ${plan.links} links`);
  const sides = await Promise.all(
    builds.map(async (build, i): Promise<Side> => {
      const location = { directory: join(plan.directory, String(i)), basePort: plan.basePort + i * secondPorts };
      const cluster = await startCluster(processes, { ...location, nodes, shards, settings, build });
      await putLeaderFirst(cluster);
      return { node: cluster.node(0), pids: cluster.pids(), codes: await addLinks(cluster.node(0), plan.links) };
    }),
  );
  await untilQuiet(sides.flatMap(({ pids }) => pids));
  const table: string[][] = [];
  for (const { name, clients, operate } of rows.filter((row) => plan.isSelected(row.name))) {
    plan.progress(`${name}, ${clients} clients`);
    const rounds: number[][] = [];
    for (let round = 0; round <= plan.rounds; round++) {
      const micros: number[] = [];
      for (const side of sides) micros.push(await cpuMicrosOf(side, async () => operate(side), clients));
      rounds.push(micros);
    }
    plan.note(
      `${name}, ${clients} clients, CPU µs in each round: ${rounds.map((both) => both.map(Math.round).join(' : ')).join(', ')}`,
    );
    // The first round includes compilation, and any index that the first request starts.
    const first = rounds.splice(0, 1);
    table.push(
      [`${name}, first round`, String(clients), ...cellsOf(first)],
      [name, String(clients), ...cellsOf(rounds)],
    );
  }
  const heading = [
    `CPU µs per request (${plan.links} links)`,
    'clients',
    'this checkout',
    `release ${release}`,
    'ratio',
  ];
  return { text: renderTable(heading, table) };
}

async function addLinks(node: TestNode, count: number): Promise<string[]> {
  const codes = (await seedLinks(node, count, 1)).map(({ code }) => code);
  // Deletions take links from the end.
  const targets = codes.slice(-aliasEvery * aliasesMax).filter((_, i) => i % aliasEvery === 0);
  const links = targets.map((code) => ({ code: `alias-${code}`, url: `alias-of:${code}` }));
  if (!(await sendJson(node, 'POST', 'links:batch', { links }))) throw new Error('the aliases were rejected');
  return codes;
}

async function deleteLink({ node, codes }: Side): Promise<void> {
  const response = await fetch(`${node.api}/api/v1/links/${defined(codes.pop(), 'a link')}`, { method: 'DELETE' });
  if (!response.ok) throw new Error(`a deletion failed: ${await response.text()}`);
}

async function createLink({ node }: Side): Promise<void> {
  if (!(await sendJson(node, 'POST', 'links', { url: 'https://example.com/' }))) throw new Error('a create failed');
}

async function cpuMicrosOf({ pids }: Side, operate: () => Promise<void>, clients: number): Promise<number> {
  const before = defined(cpuSeconds(pids), 'CPU time in /proc');
  await runFixedCount(operate, requestsPerRound, clients);
  await untilQuiet(pids, quietMs);
  return ((defined(cpuSeconds(pids), 'CPU time in /proc') - before) * 1e6) / requestsPerRound;
}

/** Returns the median of each side, and the median ratio. */
function cellsOf(rounds: readonly (readonly number[])[]): string[] {
  const of = (side: number): number[] => rounds.map((round) => defined(round[side], 'a result'));
  const ratios = of(0).map((ours, i) => ours / defined(of(1)[i], 'a result'));
  return [median(of(0)).toFixed(0), median(of(1)).toFixed(0), median(ratios).toFixed(2)];
}

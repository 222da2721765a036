// SPDX-License-Identifier: Apache-2.0
// Measures the time from the start of a single node until its first redirect, for this checkout and for a release.
import { join } from 'node:path';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import type { Processes } from '../machine/processes.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

export async function benchRestart(plan: BenchPlan, processes: Processes): Promise<{ readonly text: string }> {
  const builds = [defaultBuild(), await releaseBuild(plan.release)];
  const restarts: (() => Promise<number>)[] = [];
  for (const [i, build] of builds.entries()) {
    const location = { directory: join(plan.directory, String(i)), basePort: plan.basePort + i * secondPorts };
    const node = (await startCluster(processes, { ...location, nodes: 1, settings: [], build })).node(0);
    const [link] = await seedLinks(node, 1000, 1);
    await node.terminate();
    restarts.push(async () => msUntilRedirect(node, link?.code ?? ''));
  }
  plan.progress('restarting the nodes in turn');
  const times = await interleave(restarts, plan.rounds);
  const rows = times.map((rounds, i) => [
    builds[i]?.name ?? '',
    ...[median(rounds), Math.min(...rounds), Math.max(...rounds)].map((ms) => ms.toFixed(0)),
  ]);
  return { text: renderTable(['build', 'median ms', 'minimum', 'maximum'], rows) };
}

async function msUntilRedirect(node: TestNode, code: string): Promise<number> {
  const startMs = performance.now();
  node.start();
  await eventually('the first redirect', async () => {
    const response = await fetch(`${node.redirect}/${code}`, { redirect: 'manual' }).catch(() => undefined);
    return response?.status === 302;
  });
  const ms = performance.now() - startMs;
  await node.terminate();
  return ms;
}

// SPDX-License-Identifier: Apache-2.0
// Measures the Needs attention list and the searches by last click on one node. Every link has a click. Of each 200
// links, one is disabled and still visited, one has a dead destination, and one is about to expire.
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { LatencyHistogram } from '../load/latency.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { renderTable } from '../report/text.ts';
import { untilCounted } from '../shortlink/click-counts.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import type { BenchPlan } from './plan.ts';

const clients = 50;
const misprints = 50;
const repetitions = 10;
const dayMs = 86_400_000;
const buildTimeoutMs = 600_000;

export async function benchAttention(
  plan: BenchPlan & { readonly links: number },
  processes: Processes,
): Promise<{ readonly text: string }> {
  const directory = join(plan.directory, 'shortlink');
  const node = (await startCluster(processes, { directory, nodes: 1, basePort: plan.basePort, settings: [] })).node(0);
  const { api } = connect({ nodes: [node.api] });
  plan.progress('creating and visiting links');
  await addProblems(node, api, await seedLinks(node, plan.links, 1));
  const unusedSince = new Date(Date.now() - 30 * dayMs).toISOString();
  const queries: Record<string, () => Promise<{ readonly complete: boolean }>> = {
    'needs attention': async () => api.listAttention({ view: 'all' }),
    'sort by last click': async () => api.searchLinks({ sort: 'lastClick' }),
    'unused links': async () => api.searchLinks({ unusedSince, omitNew: false }),
  };
  const rows: string[][] = [];
  for (const [name, query] of Object.entries(queries)) {
    const firstMs = await elapsedMs(async () => eventually(name, async () => (await query()).complete, buildTimeoutMs));
    const latency = new LatencyHistogram();
    for (let i = 0; i < repetitions; i++) latency.record(await elapsedMs(query));
    rows.push([name, ...[firstMs, latency.percentileMs(50), latency.percentileMs(100)].map((ms) => ms.toFixed(0))]);
  }
  const suggested = (await api.listAttention({ view: 'all' })).entries.filter(
    ({ suggestion }) => suggestion !== undefined,
  );
  if (suggested.length < Math.min(misprints, plan.links))
    throw new Error(`only ${suggested.length} misprints have a suggestion`);
  return { text: renderTable([`query (${plan.links} links)`, 'indexing ms', 'p50 ms', 'max ms'], rows) };
}

async function addProblems(node: TestNode, api: Api.Methods, links: readonly SeededLink[]): Promise<void> {
  const share = (number: number): SeededLink[] => links.filter((_, i) => i % 200 === number);
  const expiresAt = new Date(Date.now() + dayMs).toISOString();
  await visit(node, links, 302);
  for (const { code } of share(0)) await api.updateLink({ code, body: { disabled: true } });
  const mistyped = links.slice(0, misprints).map(({ code }) => ({ code: `${code}x` }));
  // More than 200 requests for unknown codes in one second would be sampled.
  const misses = [...share(0), ...Array.from({ length: 4 }, () => mistyped).flat()];
  await visit(node, misses, 404);
  for (const { code } of share(1)) await api.updateLink({ code, body: { expiresAt } });
  for (const { code, url } of share(2)) await api.reportLinkChecks({ body: { links: [{ code, deadUrls: [url] }] } });
  await untilCounted([node], ({ committed, dropped }) => committed + dropped >= links.length + share(0).length);
}

async function visit(node: TestNode, links: readonly Pick<SeededLink, 'code'>[], status: number): Promise<void> {
  using pool = await BrowserPool.open(node.redirect, clients, status);
  for (let at = 0; at < links.length; at += clients)
    await Promise.all(links.slice(at, at + clients).map(async ({ code }, i) => pool.visit(code, i)));
}

async function elapsedMs(run: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await run();
  return performance.now() - startedMs;
}

// SPDX-License-Identifier: Apache-2.0
// Measures how long the statistics of a popular link take to load.
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { userAgents } from '../../../e2e/harness/user-agents.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { sendJson } from './http-api.ts';

export const historyDays = 730;
export const breakdownSize = 50;
const dayMs = 86_400_000;
const daysPerRequest = 20;
const agents = [userAgents.chrome, userAgents.android, userAgents.iPad, userAgents.firefox];

/** Returns `historyDays` days of clicks, spread over all hours and over many countries and referrers. */
export function historyVisits(firstMs: number) {
  return Array.from({ length: historyDays * breakdownSize }, (_, i) => {
    const [day, n] = [Math.floor(i / breakdownSize), i % breakdownSize];
    return {
      atMs: firstMs + day * dayMs + (n % 24) * 3_600_000,
      count: 1 + n,
      userAgent: agents[n % agents.length] ?? '',
      country: String.fromCharCode(65 + (n % 26), 65 + Math.floor(n / 26)),
      referrer: `https://site-${(n + day) % 200}.example/`,
    };
  });
}

/**
 * Imports the clicks of `historyVisits` for a link, reads the link's statistics `reads` times, and returns the duration
 * of each read.
 */
export async function timeHistoryReads(node: TestNode, code: string, reads: number): Promise<readonly number[]> {
  const firstMs = (Math.floor(Date.now() / dayMs) - historyDays) * dayMs;
  const visits = historyVisits(firstMs).map(({ atMs, ...visit }) => ({ at: new Date(atMs).toISOString(), ...visit }));
  for (let i = 0; i < visits.length; i += daysPerRequest * breakdownSize) {
    const body = { code, visits: visits.slice(i, i + daysPerRequest * breakdownSize) };
    if (!(await sendJson(node, 'POST', 'clicks:import', body))) throw new Error('the import of clicks failed');
  }
  const from = new Date(firstMs).toISOString();
  const expected = visits.reduce((sum, { count }) => sum + count, 0);
  await eventually('the import to be committed', async () => (await clicksSince(node, { code, from })) === expected);
  const durationsMs = [];
  while (durationsMs.length < reads) {
    const startMs = performance.now();
    await clicksSince(node, { code, from });
    durationsMs.push(performance.now() - startMs);
  }
  return durationsMs;
}

/** Returns the number of clicks on the link `code` since `from`. Without `code`, counts the clicks on all links. */
export async function clicksSince(node: TestNode, query: { code?: string; from?: string }): Promise<number> {
  const response = await fetch(`${node.api}/api/v1/clicks?${new URLSearchParams(query).toString()}`);
  if (!response.ok) throw new Error(`reading clicks failed: ${await response.text()}`);
  return ((await response.json()) as { period: { clicks: number } }).period.clicks;
}

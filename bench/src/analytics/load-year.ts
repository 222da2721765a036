// SPDX-License-Identifier: Apache-2.0
// Creates the data directory of a node that has a year of clicks in chunks, or reuses that of an earlier run.
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { foldRoundMinMs } from '../../../node/src/services/analytics/clicks/fold/click-folder.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import type { Processes } from '../machine/processes.ts';
import { callJson } from '../shorteners/shortener.ts';
import { gauge, uploadOnce } from '../shortlink/uploads.ts';
import { browsers, dayMs, linkOf, visitsOf } from './year-of-clicks.ts';
import type { Year } from './year-of-clicks.ts';

interface LoadPlan extends Omit<Year, 'endMs'> {
  readonly program: string;
  readonly data: string;
  readonly basePort: number;
  readonly note: (text: string) => void;
}

export interface LoadedYear extends Year {
  readonly basePort: number;
}

const batchSize = 1000;
const clients = 8;
const attemptsMax = 30;
const foldTimeoutMs = 3_600_000;

export async function loadYear(plan: LoadPlan, processes: Processes): Promise<LoadedYear> {
  const { program, data, basePort, links, visits, note } = plan;
  const manifest = join(data, 'year.json');
  if (existsSync(manifest)) {
    note(`reusing ${data}`);
    return JSON.parse(readFileSync(manifest, 'utf8')) as LoadedYear;
  }
  if (existsSync(data)) throw new Error(`${data} has an incomplete load; delete it`);
  const year = { links, visits, basePort, endMs: Math.floor(Date.now() / dayMs) * dayMs };
  const cluster = await TestCluster.start({ nodes: 1, data, basePort, program, isDetached: true });
  processes.add(async () => cluster.stop());
  const node = cluster.node(0);
  note(`creating ${links} links`);
  await createLinks(node, links);
  // A query starts the clicks thread. Until then, nothing is folded, and the gauge of the lag is absent.
  await callJson(`${node.api}/api/v1/clicks`, {});
  await importVisits(node, year, note);
  note('waiting for the last folds');
  // The gauge is set once per round.
  await sleep(1.2 * foldRoundMinMs);
  const isFolded = async (): Promise<boolean> => (await gauge(node, 'shortlink_node_click_fold_lag_seconds')) === 0;
  await eventually('all clicks to be folded', isFolded, foldTimeoutMs);
  note(`importing and folding took ${cpuSeconds(cluster.pids())?.toFixed(0)} CPU seconds; uploading`);
  await uploadOnce(node);
  await cluster.stop();
  writeFileSync(manifest, JSON.stringify(year));
  return year;
}

async function createLinks(node: TestNode, count: number): Promise<void> {
  const links = Array.from({ length: count }, (_, id) => {
    const { code, team, tag, campaign } = linkOf(id);
    return { code, url: `https://example.com/${id}?utm_campaign=${campaign}`, tags: [tag], creatorId: team };
  });
  while (links.length > 0) await post(node, 'links:batch', { links: links.splice(0, batchSize) });
}

async function importVisits(node: TestNode, year: Year, note: LoadPlan['note']): Promise<void> {
  const visitAt = visitsOf(year);
  const numbers = Array.from({ length: year.visits }, (_, number) => number);
  const queue = Map.groupBy(numbers, (number) => visitAt(number).link).entries();
  let imported = 0;
  const timer = setInterval(() => note(`imported ${imported} of ${year.visits} visits`), 10_000);
  const send = async (): Promise<void> => {
    for (const [link, rest] of queue)
      while (rest.length > 0) {
        const visits = rest.splice(0, batchSize).map((number) => {
          const { at, country, browser, referrer } = visitAt(number);
          return { at, country, userAgent: browsers[browser]?.userAgent, referrer: `https://${referrer}/` };
        });
        await post(node, 'clicks:import', { code: linkOf(link).code, visits });
        imported += visits.length;
      }
  };
  await Promise.all(Array.from({ length: clients }, send)).finally(() => clearInterval(timer));
}

export async function post(node: TestNode, path: string, body: object): Promise<void> {
  const headers = { 'content-type': 'application/json', 'idempotency-key': randomUUID() };
  for (let attempt = 1; ; attempt++) {
    const response = await fetch(`${node.api}/api/v1/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
    const text = await response.text();
    if (response.ok) return;
    if (response.status < 429 || attempt === attemptsMax)
      throw new Error(`${path} returned ${response.status}: ${text}`);
    await sleep(100 * attempt);
  }
}

// SPDX-License-Identifier: Apache-2.0
// Compares one node with other URL shorteners.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { rowSource } from '../load/rows.ts';
import { zipfRanks } from '../load/zipf.ts';
import { describeMachine } from '../machine/machine.ts';
import { memoryOf } from '../machine/memory.ts';
import { withDescendants } from '../machine/process-tree.ts';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { checkRedirects } from '../redirects/check-redirects.ts';
import { writePostFiles, writeSamplingScript, writeWrkFiles } from '../redirects/wrk.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { startChhotoUrl } from '../shorteners/chhoto-url.ts';
import { startKutt } from '../shorteners/kutt.ts';
import type { Shortener } from '../shorteners/shortener.ts';
import { startSingleNode } from '../shorteners/single-node.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';
import type { LoadPlan } from './load.ts';
import { compareOldLinks } from './shorteners-old-links.ts';
import { rowsOf, runRounds } from './shorteners-rounds.ts';

interface ShortenersPlan extends LoadPlan {
  /** The directory in which Kutt is installed, or an empty string. */
  readonly kutt: string;
}

const seed = 86;
const listedVisits = 1_000_000;
const listedCreates = 10_000;
/** How long after the last redirect the clicks are read. */
const settleMs = 30_000;

export async function benchShorteners(plan: ShortenersPlan, processes: Processes): Promise<{ readonly text: string }> {
  const parts = [renderMachine(describeMachine(plan.directory))];
  if (plan.isSelected('new links')) parts.push(await compareNewLinks(plan, processes));
  await processes.stopAll();
  if (plan.isSelected('old links')) parts.push(await compareOldLinks(plan, processes));
  return { text: parts.join('\n\n') };
}

async function compareNewLinks(plan: ShortenersPlan, processes: Processes): Promise<string> {
  const links = Array.from({ length: plan.codes }, rowSource(seed)).map(({ code, url }) => ({ code, url }));
  const all = await startAll(plan, processes, links);
  const loadedMemory = all.map(megabytesOf);

  const nextRow = rowSource(seed + 1);
  const creates = await runRounds(plan, all, ({ create: { url, headers, field } }) => {
    const bodies = Array.from({ length: listedCreates }, () => ({ [field]: nextRow().url }));
    return { ...writePostFiles(plan.directory, headers, bodies), url };
  });
  const nextRank = zipfRanks(links.length, seed);
  const visits = Array.from({ length: listedVisits }, () => defined(links[nextRank()], 'a link').code);
  // This script starts at once, so a resumed system has no idle time in which to catch up.
  const files = writeSamplingScript(plan.directory, writeWrkFiles(plan.directory, visits).codes);
  const redirects = await runRounds(plan, all, ({ redirect }) => ({ ...files, url: redirect.url }));
  const finalMemory = all.map(megabytesOf);

  await sleep(settleMs);
  const shares = all.map(async (shortener, i) => {
    const { warmUp, measured } = defined(redirects[i], 'the rounds');
    const served = measured.reduce((sum, { requests }) => sum + requests, warmUp.requests);
    return ((100 * (await shortener.clicks())) / served).toFixed(1);
  });
  const rows = [
    ...rowsOf('creates', creates),
    ...rowsOf('redirects', redirects),
    ['PSS after loading, MB', ...loadedMemory],
    ['PSS after the last round, MB', ...finalMemory],
    [`clicks counted after ${settleMs / 1000} s, %`, ...(await Promise.all(shares))],
  ];
  // These visits come last, so that they are not among the counted clicks.
  for (const { redirect } of all) await checkRedirects(redirect.url, links, redirect.status);
  const method = `${links.length} new links, ${plan.connections} connections, medians of ${plan.rounds} rounds of ${plan.measureMs / 1000} s`;
  return [method, '', renderTable(['', ...all.map(({ name }) => name)], rows)].join('\n');
}

async function startAll(
  plan: ShortenersPlan,
  processes: Processes,
  links: readonly SeededLink[],
): Promise<Shortener[]> {
  plan.progress(`loading ${links.length} links`);
  const chhotoUrl = findProgram('chhoto-url');
  const loaded = { ...plan, links };
  const others: Shortener[] = [];
  if (chhotoUrl === undefined) plan.note('chhoto-url is not in PATH, so it is not measured');
  else others.push(await startChhotoUrl(processes, loaded, chhotoUrl));
  if (plan.kutt === '') plan.note('--kutt is not set, so Kutt is not measured');
  else others.push(await startKutt(processes, loaded, plan.kutt));
  return [await startSingleNode(processes, loaded), ...others];
}

function megabytesOf({ pids }: Shortener): string {
  const bytes = withDescendants(pids).reduce((sum, pid) => sum + (memoryOf(pid)?.proportionalBytes ?? 0), 0);
  return (bytes / 1e6).toFixed(0);
}

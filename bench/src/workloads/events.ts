// SPDX-License-Identifier: Apache-2.0
// Measures the cost of the audit log: the size of an event, and the time to read old events, in pages or through a
// webhook.
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild, releaseBuild } from '../shortlink/build.ts';
import type { Build } from '../shortlink/build.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { gauge, storeBytes, uploadOnce } from '../shortlink/uploads.ts';
import { startReceiver } from '../shortlink/webhook-receiver.ts';
import { smallCaches } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface EventsPlan extends BenchPlan {
  readonly nodes: number;
  readonly links: number;
}

const seed = 50;
const keepDays = { off: 0, on: 30 };
const warmUpRounds = 1;

type EventQuery = NonNullable<Parameters<Api.Methods['listEvents']>[0]>;

/** A node whose links and events are all in chunks. `code` is one of its links. */
interface OldLog {
  readonly cluster: TestCluster;
  readonly api: Api.Methods;
  readonly code: string;
  /** A webhook that was paused before the first link was created. */
  readonly webhook: { readonly id: string; readonly received: ReadonlySet<unknown> };
}

type Round = () => Promise<Record<'elapsedMs' | 'cpuMs', number>>;

/** Each round continues where the previous one ended, so that no page is cached. */
const readQueries: Readonly<Record<string, (log: OldLog) => EventQuery>> = {
  '100, oldest first': () => ({}),
  '100, newest first': () => ({ order: 'newest' }),
  '1,000, oldest first': () => ({ limit: 1000 }),
  'one link': ({ code }) => ({ code }),
  'a filter without matches': () => ({ actor: 'nobody' }),
};
const eventsPerRound = 4000;
const catchUpMaxMs = 120_000;

export async function benchEventReads(plan: EventsPlan, processes: Processes): Promise<{ readonly text: string }> {
  const builds = [defaultBuild(), ...(plan.release === undefined ? [] : [await releaseBuild(plan.release)])];
  const logs: OldLog[] = [];
  for (const [i, build] of builds.entries()) {
    plan.progress(`creating links in the ${build.name}`);
    const settings = [...smallCaches, 'webhooks.allowedNetworks=127.0.0.1'];
    const cluster = await start(plan, processes, keepDays.on, { index: i, build, settings });
    const node = cluster.node(0);
    const { api } = connect({ nodes: [node.api] });
    const { url, ids: received } = await startReceiver(processes, 0);
    const { id } = await api.createWebhook({ body: { url } });
    await api.updateWebhook({ id, body: { paused: true } });
    const [link] = await seedLinks(node, plan.links, seed);
    await uploadOnce(node);
    logs.push({ cluster, api, code: defined(link, 'a link').code, webhook: { id, received } });
  }
  await untilQuiet(logs.flatMap(({ cluster }) => cluster.pids()));
  const rows: string[][] = [];
  const readers = Object.entries(readQueries).map(([name, queryOf]) => ({
    name,
    contenders: logs.map((log) => pageReader(log, queryOf(log))),
  }));
  // A webhook continues until it notices its pause, so half of the events are left as a margin.
  const perRound = Math.min(eventsPerRound, plan.links / 2 / (warmUpRounds + plan.rounds));
  readers.push({ name: '1,000 to a webhook', contenders: logs.map((log) => webhookReader(log, perRound)) });
  for (const { name, contenders } of readers.filter((reader) => plan.isSelected(reader.name))) {
    plan.progress(name);
    await interleave(contenders, warmUpRounds);
    for (const [i, rounds] of (await interleave(contenders, plan.rounds)).entries()) {
      const medians = (['elapsedMs', 'cpuMs'] as const).map((figure) => median(rounds.map((round) => round[figure])));
      rows.push([name, defined(builds[i], 'a build').name, ...medians.map((ms) => ms.toFixed(1))]);
    }
  }
  return { text: renderTable(['page', 'program', 'ms', 'ms of CPU time in all nodes'], rows) };
}

/** Returns a function that reads one round of pages, and returns the average cost of a page. */
function pageReader({ cluster, api }: OldLog, query: EventQuery): Round {
  const pages = query.actor === undefined ? eventsPerRound / (query.limit ?? 100) : 4;
  let cursor: string | undefined;
  return async () => {
    const [startMs, startCpuMs] = [performance.now(), cpuMsOf(cluster)];
    for (let i = 0; i < pages; i++) {
      const page = await api.listEvents({ ...query, cursor });
      cursor = page.more ? page.cursor : undefined;
    }
    return { elapsedMs: (performance.now() - startMs) / pages, cpuMs: (cpuMsOf(cluster) - startCpuMs) / pages };
  };
}

/** Returns a function that lets the webhook catch up by `events`, and returns the cost of 1,000 deliveries. */
function webhookReader({ cluster, api, webhook: { id, received } }: OldLog, events: number): Round {
  return async () => {
    const paused = received.size;
    await api.updateWebhook({ id, body: { paused: false } });
    await eventually('the first delivery', () => received.size > paused);
    const [startMs, startCpuMs, before] = [performance.now(), cpuMsOf(cluster), received.size];
    await eventually('the deliveries', () => received.size >= paused + events, catchUpMaxMs);
    const thousands = (received.size - before) / 1000;
    const cost = {
      elapsedMs: (performance.now() - startMs) / thousands,
      cpuMs: (cpuMsOf(cluster) - startCpuMs) / thousands,
    };
    await api.updateWebhook({ id, body: { paused: true } });
    await untilQuiet(cluster.pids());
    return cost;
  };
}

function cpuMsOf(cluster: TestCluster): number {
  return 1000 * defined(cpuSeconds(cluster.pids()), 'the CPU time from /proc');
}

export async function benchEventSize(plan: EventsPlan, processes: Processes): Promise<{ readonly text: string }> {
  const off = await storedBytes(plan, await start(plan, processes, keepDays.off, { index: 0 }));
  const on = await storedBytes(plan, await start(plan, processes, keepDays.on, { index: 1 }));
  const rows = (['volume', 'chunks'] as const).map((place) => [
    place,
    (off[place] / plan.links).toFixed(1),
    ((on[place] - off[place]) / plan.links).toFixed(1),
  ]);
  return { text: renderTable(['stored in', 'bytes per link', 'bytes per event'], rows) };
}

/** Creates the links, and returns the size of their rows before and after an upload. */
async function storedBytes(plan: EventsPlan, cluster: TestCluster): Promise<Record<'volume' | 'chunks', number>> {
  const node = cluster.node(0);
  await seedLinks(node, plan.links, seed);
  // A clean stop flushes the memtables.
  await node.terminate();
  const volume = storeBytes(node).tables;
  await node.startUntilReady();
  await uploadOnce(node);
  return { volume, chunks: await gauge(node, 'shortlink_node_chunk_bytes_total', 'event="exported"') };
}

async function start(
  plan: EventsPlan,
  processes: Processes,
  days: number,
  {
    index,
    build = defaultBuild(),
    settings = [],
  }: { readonly index: number; readonly build?: Build; readonly settings?: readonly string[] },
): Promise<TestCluster> {
  const location = { directory: join(plan.directory, String(index)), basePort: plan.basePort + 20 * index };
  return startCluster(processes, {
    ...location,
    nodes: plan.nodes,
    build,
    settings: [`events.keepDays=${days}`, ...settings],
  });
}

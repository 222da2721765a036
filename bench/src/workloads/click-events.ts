// SPDX-License-Identifier: Apache-2.0
// Measures how long a click takes to reach a webhook's receiver while every visited link reports its clicks, and what
// that costs the redirects of other links. The same load on links that report nothing is the control.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { zipfRanks } from '../load/zipf.ts';
import { describeMachine } from '../machine/machine.ts';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { openCreates } from './everyday-load.ts';
import { everydayRates } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface ClickEventsPlan extends BenchPlan {
  readonly nodes: number;
  readonly links: number;
}

interface Load {
  readonly createsPerSecond: number;
  readonly redirectsPerSecond: number;
  readonly measureMs: number;
  /** Whether the visited links report their clicks. */
  readonly reports: boolean;
}

/** What the receiver has got since the last reset. */
interface Received {
  readonly ids: Set<string>;
  readonly delays: LatencyHistogram;
  /** How long the receiver takes to respond. */
  readonly respondMs: number;
  clicks: number;
}

const seed = 59;
const batchLinks = 1000;
const otherCodes = Array.from({ length: batchLinks }, (_, i) => `other-${i}`);
const probesPerSecond = 100;
const drainMaxMs = 30_000;
const team = { createsPerSecond: 1, redirectsPerSecond: 20, measureMs: 10_000 };

export async function benchClickEvents(
  plan: ClickEventsPlan,
  processes: Processes,
): Promise<{ readonly text: string }> {
  const { directory, basePort, nodes, measureMs } = plan;
  const settings = ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'];
  const cluster = await startCluster(processes, { directory, basePort, nodes, settings });
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
  plan.progress('creating links');
  await createLinks(api, otherCodes, false);
  for (const reports of [false, true])
    await createLinks(
      api,
      Array.from({ length: plan.links }, (_, rank) => codeOf(rank, reports)),
      reports,
    );
  let received = nothingReceived(0);
  await api.createWebhook({ body: { url: await startReceiver(processes, () => received), types: ['link.clicked'] } });
  plan.progress('warming up');
  await runLoad(cluster, plan, { ...team, redirectsPerSecond: 100, measureMs: 3000, reports: false });

  const rows: string[][] = [];
  for (const [name, load, respondMs] of [
    ['small team, reporting', { ...team, reports: true }, 50],
    ['design load, control', { ...everydayRates, measureMs, reports: false }, 0],
    ['design load, reporting', { ...everydayRates, measureMs, reports: true }, 0],
  ] as const) {
    plan.progress(name);
    received = nothingReceived(respondMs);
    const [redirects, others] = await Promise.all([runLoad(cluster, plan, load), probe(cluster, load.measureMs)]);
    const expected = load.reports ? redirects : 0;
    const endMs = performance.now() + drainMaxMs;
    while (received.clicks < expected && performance.now() < endMs) await sleep(100);
    const { ids, clicks, delays } = received;
    const seconds = [50, 99, 100].map((share) =>
      ids.size === 0 ? '-' : (delays.percentileMs(share) / 1000).toFixed(1),
    );
    const latencies = [50, 99].map((share) => others.percentileMs(share).toFixed(2));
    rows.push([name, ...[redirects, clicks, ids.size].map(String), seconds.join(' / '), latencies.join(' / ')]);
  }
  const head = [
    'load',
    'redirects',
    'clicks received',
    'events',
    'delay p50 / p99 / max s',
    'other links p50 / p99 ms',
  ];
  const text = [renderMachine(describeMachine(directory)), renderTable(head, rows), await saturate(cluster, plan)];
  return { text: text.join('\n\n') };
}

/** Requests the other links as fast as one node serves them, beside the design load. */
async function saturate(cluster: TestCluster, plan: ClickEventsPlan): Promise<string> {
  const command = findProgram('wrk');
  if (command === undefined) return 'wrk is not on the PATH, so the rate of other links was not measured';
  // Includes the delivery of the events that are committed after `clicks.maxFlushMs`.
  const seconds = plan.measureMs / 1000 + 5;
  const files = writeWrkFiles(plan.directory, otherCodes);
  const wrk = { ...files, command, url: cluster.node(0).redirect, connections: plan.connections };
  const rows: string[][] = [];
  for (const reports of [false, true]) {
    const name = reports ? 'reporting' : 'control';
    plan.progress(`other links at full speed, ${name}`);
    const [{ requestsPerSecond, failures }] = await Promise.all([
      runWrk({ ...wrk, seconds }),
      runLoad(cluster, plan, { ...everydayRates, measureMs: seconds * 1000, reports }),
    ]);
    rows.push([name, requestsPerSecond.toFixed(0), String(failures)]);
  }
  return renderTable(['beside the design load', 'redirects of other links per second', 'failed'], rows);
}

function codeOf(rank: number, reports: boolean): string {
  return `${rank.toString(36)}-${reports ? 'reporting' : 'control'}`;
}

async function createLinks(api: Api.Methods, codes: readonly string[], reportClicks: boolean): Promise<void> {
  for (let at = 0; at < codes.length; at += batchLinks) {
    const links = codes
      .slice(at, at + batchLinks)
      .map((code) => ({ code, url: `https://example.com/${code}`, externalId: `id-${code}`, reportClicks }));
    await api.createLinks({ body: { links } });
  }
}

/** Returns the number of successful redirects. */
async function runLoad(cluster: TestCluster, plan: ClickEventsPlan, load: Load): Promise<number> {
  const { measureMs, reports } = load;
  const creates = await openCreates(cluster);
  const pools = await Promise.all(
    cluster.nodes.map(async ({ redirect }) => BrowserPool.open(redirect, plan.connections)),
  );
  const nextRank = zipfRanks(plan.links, seed);
  const visit = async (number: number): Promise<void> =>
    defined(pools[number % pools.length], 'a pool').visit(
      codeOf(nextRank(), reports),
      Math.floor(number / pools.length),
    );
  const results = await Promise.all([
    runOpenLoop(visit, { perSecond: load.redirectsPerSecond, warmUpMs: 0, measureMs }),
    runOpenLoop(creates.operate, { perSecond: load.createsPerSecond, warmUpMs: 0, measureMs }),
  ]);
  for (const [message, count] of results.flatMap(({ failures }) => [...failures])) plan.note(`${count} × ${message}`);
  for (const pool of pools) pool[Symbol.dispose]();
  await creates.close();
  return results[0].operations;
}

/** Returns the latency of links that report nothing. */
async function probe(cluster: TestCluster, measureMs: number): Promise<LatencyHistogram> {
  using pool = await BrowserPool.open(cluster.node(0).redirect, 4);
  const visit = async (number: number): Promise<void> => pool.visit(defined(otherCodes[number % 20], 'a code'), number);
  return (await runOpenLoop(visit, { perSecond: probesPerSecond, warmUpMs: 0, measureMs })).latency;
}

function nothingReceived(respondMs: number): Received {
  return { ids: new Set(), delays: new LatencyHistogram(), respondMs, clicks: 0 };
}

/** Returns the URL of a loopback server that records the time from each event's first click to its arrival. */
async function startReceiver(processes: Processes, current: () => Received): Promise<string> {
  const server = createServer((request, response) => {
    const receive = async (): Promise<void> => {
      const { id, clicks = 0, clickedAt = '' } = ((await json(request)) as { data: Api.AuditEvent }).data;
      const received = current();
      if (!received.ids.has(id)) {
        received.ids.add(id);
        received.clicks += clicks;
        received.delays.record(Date.now() - Date.parse(clickedAt));
      }
      if (received.respondMs > 0) await sleep(received.respondMs);
      response.writeHead(204).end();
    };
    receive().catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  processes.add(async () => {
    server.close().closeAllConnections();
    await once(server, 'close');
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

// SPDX-License-Identifier: Apache-2.0
// Measures how fast a webhook delivers a backlog to a receiver that takes 50 ms, and the nodes' CPU time per event.
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { cpuSeconds, threadCpuSeconds } from '../load/cpu-time.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Processes } from '../machine/processes.ts';
import { untilQuiet } from '../machine/until-quiet.ts';
import { renderMachine, renderTable } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { startReceiver } from '../shortlink/webhook-receiver.ts';
import type { BenchPlan } from './plan.ts';

interface WebhooksPlan extends BenchPlan {
  readonly nodes: number;
  readonly links: number;
}

const respondMs = 50;
const batchLinks = 1000;
const drainMaxMs = 600_000;

export async function benchWebhooks(plan: WebhooksPlan, processes: Processes): Promise<{ readonly text: string }> {
  const { directory, basePort, nodes, links } = plan;
  const settings = ['webhooks.allowedNetworks=127.0.0.1'];
  const cluster = await startCluster(processes, { directory, basePort, nodes, settings });
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
  const received = await startReceiver(processes, respondMs);
  const { id } = await api.createWebhook({ body: { url: received.url } });
  await api.updateWebhook({ id, body: { paused: true } });
  plan.progress('creating links');
  for (let at = 0; at < links; at += batchLinks) {
    const length = Math.min(batchLinks, links - at);
    const batch = Array.from({ length }, (_, i) => ({ url: `https://example.com/${at + i}` }));
    await api.createLinks({ body: { links: batch } });
  }
  await untilQuiet(cluster.pids());

  plan.progress('delivering');
  const seconds = (): number => defined(cpuSeconds(cluster.pids()), 'the CPU time from /proc');
  const mainSeconds = (): number =>
    cluster.pids().reduce((sum, pid) => sum + (threadCpuSeconds(pid).get('main') ?? 0), 0);
  const [before, mainBefore] = [seconds(), mainSeconds()];
  await api.updateWebhook({ id, body: { paused: false } });
  await eventually('all events', () => received.ids.size >= links, drainMaxMs);
  const cpuUs = [seconds() - before, mainSeconds() - mainBefore].map((used) => (used * 1e6) / links);
  const elapsedMs = received.lastAtMs + respondMs - defined(received.firstAtMs, 'the first request');
  const row = [links, received.requests, (links * 1000) / elapsedMs, ...cpuUs].map((value) => value.toFixed(0));
  const table = renderTable(
    ['events', 'requests', 'events per second', 'CPU µs per event', 'of which main threads'],
    [row],
  );
  return { text: `${renderMachine(describeMachine(directory))}\n\n${table}` };
}

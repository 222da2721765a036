// SPDX-License-Identifier: Apache-2.0
// Measures two workloads. In the first, many consumers read many streams. In the second, links are created while a
// large message is uploaded.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { residentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { appendTarget, untilStreamsWork } from '../streams/append-target.ts';
import { measureConsumers } from '../streams/stream-consumers.ts';
import type { BenchPlan } from './plan.ts';

const mib = 2 ** 20;
const value = Buffer.alloc(200, 'message ');
const streamCount = 1000;
const messagesPerSecond = 10_000;
const messagesPerAppend = 10;
const uploadBytes = 100 * mib;
const createsPerSecond = 200;

export async function benchStreamClients(
  plan: BenchPlan & { readonly consumers: number },
  processes: Processes,
): Promise<{ readonly text: string }> {
  const directory = join(plan.directory, 'shortlink');
  const cluster = await startCluster(processes, { directory, nodes: 3, basePort: plan.basePort, settings: [] });
  await putLeaderFirst(cluster);
  await untilStreamsWork(appendTarget(cluster, 'first', value));
  // The uploads run last, because RocksDB continues to compact after they finish.
  const consumers = await manyConsumers(plan, cluster);
  return { text: `${consumers}\n\n${await createsDuringUploads(plan, cluster)}` };
}

async function manyConsumers(plan: BenchPlan & { readonly consumers: number }, cluster: TestCluster): Promise<string> {
  plan.progress(`${plan.consumers} consumers`);
  const memory = (): number => Math.max(...cluster.pids().map(residentBytesOf)) / mib;
  const idleMib = memory();
  let peakMib = idleMib;
  const timer = setInterval(() => (peakMib = Math.max(peakMib, memory())), 500);
  const {
    opsPerSecond,
    p50Ms,
    p99Ms,
    failures,
    serverCores = 0,
    loadCores = 0,
  } = await measureConsumers(cluster, {
    streams: Array.from({ length: streamCount }, (_, i) => `many-${i}`),
    consumers: plan.consumers,
    batchesPerSecond: messagesPerSecond / messagesPerAppend,
    values: Array.from({ length: messagesPerAppend }, () => value),
    warmUpMs: plan.firstWarmUpMs,
    measureMs: plan.measureMs,
  }).finally(() => clearInterval(timer));
  const whole = [opsPerSecond, p50Ms, p99Ms, failures, idleMib, peakMib].map((n) => n.toFixed(0));
  const head = [
    'deliveries/s',
    'p50 ms',
    'p99 ms',
    'missing or rejected',
    'MiB/node before',
    'peak',
    'node cores',
    'load cores',
  ];
  const table = renderTable(head, [[...whole, serverCores.toFixed(2), loadCores.toFixed(2)]]);
  return `${plan.consumers} consumers of ${streamCount} streams, ${messagesPerSecond} messages/s in appends of ${messagesPerAppend}\n${table}`;
}

async function createsDuringUploads(plan: BenchPlan, cluster: TestCluster): Promise<string> {
  const session = await createTarget(cluster, 0).open();
  let id = 0;
  const creates = async (measureMs: number): Promise<LatencyHistogram> => {
    const load = { perSecond: createsPerSecond, warmUpMs: 0, measureMs };
    const { latency, failures } = await runOpenLoop(async () => session.operate(id++), load);
    if (failures.size > 0) throw new Error(`creates failed: ${[...failures.keys()].join('; ')}`);
    return latency;
  };
  await creates(plan.firstWarmUpMs);
  const alone = await creates(plan.measureMs);
  const during = new LatencyHistogram();
  const body = randomBytes(uploadBytes);
  const startMs = performance.now();
  for (let round = 0; round < plan.rounds; round++) {
    plan.progress('creates during an upload');
    const done = new AbortController();
    const uploaded = upload(`${cluster.node(1).live}/streams/upload-${round}`, body).finally(() => done.abort());
    const sending = async (): Promise<void> => {
      while (!done.signal.aborted) during.add(await creates(250));
    };
    await Promise.all([uploaded, sending()]);
  }
  const rate = (plan.rounds * uploadBytes) / mib / ((performance.now() - startMs) / 1000);
  await session.close();
  const row = (name: string, latency: LatencyHistogram): string[] => [
    name,
    ...[50, 99].map((p) => latency.percentileMs(p).toFixed(1)),
  ];
  return renderTable(
    [`${createsPerSecond} creates/s`, 'p50 ms', 'p99 ms'],
    [row('alone', alone), row(`during uploads of ${uploadBytes / mib} MiB at ${rate.toFixed(0)} MiB/s`, during)],
  );
}

async function upload(url: string, body: Uint8Array<ArrayBuffer>): Promise<void> {
  const headers = { 'content-type': 'application/octet-stream' };
  for (const request of [{ method: 'PUT' }, { method: 'POST', body }]) {
    const response = await fetch(url, { ...request, headers });
    if (!response.ok) throw new Error(`${request.method} ${url} returned ${response.status}: ${await response.text()}`);
  }
}

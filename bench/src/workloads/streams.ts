// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { measure } from '../load/measure.ts';
import type { Processes } from '../machine/processes.ts';
import type { Comparison, Round } from '../report/comparison.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { appendTarget, untilStreamsWork } from '../streams/append-target.ts';
import { measureConsumers } from '../streams/stream-consumers.ts';
import type { BenchPlan } from './plan.ts';

const value = Buffer.alloc(200, 'message ');
const consumers = 100;
const batchesPerSecond = 1000;
const messagesOfBatch = 10;

/** Measures durable appends, and delivery latency to many consumers. */
export async function benchStreams(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const directory = join(plan.directory, 'shortlink');
  const ours = await startCluster(processes, { directory, nodes: 3, basePort: plan.basePort, settings: [] });
  await putLeaderFirst(ours);
  const target = appendTarget(ours, 'bench', value);
  await untilStreamsWork(target);
  const load = { warmUpMs: plan.warmUpMs, measureMs: plan.measureMs };
  const comparisons: Comparison[] = [];
  // Run the single-client case last, because a single client would need a minute to warm up a newly started server.
  for (const clients of plan.clients.toSorted((a, b) => b - a)) {
    await measure(target, { clients, warmUpMs: plan.firstWarmUpMs, measureMs: plan.warmUpMs });
    const rounds: Round[] = [];
    while (rounds.length < plan.rounds) {
      plan.progress(`${target.name}, ${clients} clients`);
      rounds.push(await measure(target, { ...load, clients }));
    }
    comparisons.push({
      workload: 'durable append',
      clients,
      ours: { ...target, rounds },
      peer: undefined,
      aim: undefined,
    });
  }
  const followed = await measureDelivery(plan, ours);
  await processes.stopAll();
  return [...comparisons, followed];
}

async function measureDelivery(plan: BenchPlan, cluster: TestCluster): Promise<Comparison> {
  const values = Array.from({ length: messagesOfBatch }, () => value);
  const rounds: Round[] = [];
  while (rounds.length < plan.rounds) {
    plan.progress(`${consumers} consumers`);
    const stream = `followed-${rounds.length}`;
    const { measureMs } = plan;
    const warmUpMs = plan.warmUpMs + (rounds.length === 0 ? plan.firstWarmUpMs : 0);
    rounds.push(await measureConsumers(cluster, { stream, consumers, batchesPerSecond, values, warmUpMs, measureMs }));
  }
  const clients = `${messagesOfBatch} messages per append, ${batchesPerSecond} appends per second; latency from the append to each consumer`;
  return {
    workload: 'message delivery',
    clients: consumers,
    ours: { name: 'shortlink', durable: 'fsync of the log on 2 of 3 nodes', clients, rounds },
    peer: undefined,
    aim: undefined,
  };
}

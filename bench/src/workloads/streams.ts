// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { measure } from '../load/measure.ts';
import type { Target } from '../load/target.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { startNats } from '../nats/nats-cluster.ts';
import { natsAppendTarget } from '../nats/nats-target.ts';
import type { Comparison, Round } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { appendTarget, untilStreamsWork } from '../streams/append-target.ts';
import { measureConsumers } from '../streams/stream-consumers.ts';
import { peerPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

const value = Buffer.alloc(200, 'message ');
/** The target throughput relative to JetStream, keyed by the number of clients. */
const targetRatios: Readonly<Record<number, number>> = { 1: 1, 64: 2, 256: 2 };
const consumers = 100;
const batchesPerSecond = 1000;
const messagesOfBatch = 10;

/** Compares durable appends with NATS JetStream, and measures delivery latency to many consumers. */
export async function benchStreams(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const directory = join(plan.directory, 'shortlink');
  const ours = await startCluster(processes, { directory, nodes: 3, basePort: plan.basePort, settings: [] });
  await putLeaderFirst(ours);
  const target = appendTarget(ours, 'bench', value);
  await untilStreamsWork(target);
  const peer = await startPeer(plan, processes);
  const targets = [target, ...(peer === undefined ? [] : [peer])];
  const load = { warmUpMs: plan.warmUpMs, measureMs: plan.measureMs };
  const comparisons: Comparison[] = [];
  // Run the single-client case last, because a single client would need a minute to warm up a newly started server.
  for (const clients of plan.clients.toSorted((a, b) => b - a)) {
    for (const one of targets) await measure(one, { clients, warmUpMs: plan.firstWarmUpMs, measureMs: plan.warmUpMs });
    const runs = targets.map((one) => async (): Promise<Round> => {
      plan.progress(`${one.name}, ${clients} clients`);
      return measure(one, { ...load, clients });
    });
    const [rounds = [], peerRounds = []] = await interleave(runs, plan.rounds);
    comparisons.push({
      workload: 'durable append',
      clients,
      ours: { ...target, rounds },
      peer: peer && { ...peer, rounds: peerRounds },
      aim: targetRatios[clients],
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
    const streams = [`followed-${rounds.length}`];
    const { measureMs } = plan;
    const warmUpMs = plan.warmUpMs + (rounds.length === 0 ? plan.firstWarmUpMs : 0);
    rounds.push(await measureConsumers(cluster, { streams, consumers, batchesPerSecond, values, warmUpMs, measureMs }));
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

async function startPeer(plan: BenchPlan, processes: Processes): Promise<Target | undefined> {
  const command = findProgram('nats-server');
  if (command === undefined) {
    plan.note(
      'nats-server is not in PATH (go install github.com/nats-io/nats-server/v2@v2.14.5): appends are measured without a comparison',
    );
    return undefined;
  }
  const directory = join(plan.directory, 'nats');
  const cluster = await startNats(processes, { command, directory, basePort: plan.basePort + peerPorts.nats });
  return natsAppendTarget(cluster, programVersion(command, '--version'), value);
}

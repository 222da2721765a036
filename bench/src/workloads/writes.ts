// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { startBareReplicas } from '../bare/bare-target.ts';
import { startEtcd } from '../etcd/etcd-cluster.ts';
import { etcdPutTarget } from '../etcd/etcd-target.ts';
import { measure } from '../load/measure.ts';
import type { Target } from '../load/target.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import type { Comparison, Contender, Round } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget, putTarget } from '../shortlink/targets.ts';
import { peerPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

const seeds = { create: 1_000_000, put: 2_000_000, etcd: 3_000_000, bare: 4_000_000 };
/** The ratios to etcd that the project aims for, by the number of clients. */
const createAims: Readonly<Record<number, number>> = { 1: 1, 64: 2, 256: 3 };
const putAims: Readonly<Record<number, number>> = { 256: 3 };

/** Measures durable creates of links and puts of pairs, and compares them with puts to three etcd members. So it does with bare replicas, as a limit. */
export async function benchWrites(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const ours = await startCluster(processes, {
    folder: join(plan.folder, 'shortlink'),
    nodes: 3,
    basePort: plan.basePort,
    settings: [],
  });
  const etcd = await startPeer(plan, processes);
  const port = plan.basePort + peerPorts.bareReplicas;
  const replicas = await startBareReplicas(processes, { folder: plan.folder, port, seed: seeds.bare });
  // The first clients use the leader, as all clients of etcd do.
  await putLeaderFirst(ours);
  const targets = [
    createTarget(ours, seeds.create),
    putTarget(ours, seeds.put),
    replicas,
    ...(etcd === undefined ? [] : [etcd]),
  ];
  const most = Math.max(...plan.clients);
  for (const target of targets) {
    plan.progress(`${target.name} warms up`);
    await measure(target, { clients: most, warmUpMs: plan.firstWarmUpMs, measureMs: plan.warmUpMs });
  }
  const comparisons: Comparison[] = [];
  for (const clients of plan.clients) {
    const load = { clients, warmUpMs: plan.warmUpMs, measureMs: plan.measureMs };
    const rounds = await interleave(
      targets.map((target) => async () => {
        plan.progress(`${target.name}, ${clients} clients`);
        return measure(target, load);
      }),
      plan.rounds,
    );
    const [create, put, bare, peer] = targets.map((target, i) => contender(target, rounds[i] ?? []));
    if (create === undefined || put === undefined || bare === undefined) continue;
    comparisons.push(
      { workload: 'durable create', clients, ours: create, peer, aim: createAims[clients] },
      { workload: 'durable put', clients, ours: put, peer, aim: putAims[clients] },
      { workload: 'bare put', clients, ours: bare, peer, aim: undefined },
    );
  }
  await processes.stopAll();
  return comparisons;
}

async function startPeer(plan: BenchPlan, processes: Processes): Promise<Target | undefined> {
  const command = findProgram('etcd');
  if (command === undefined) {
    plan.note('etcd is not in PATH: durable writes run without their peer');
    return undefined;
  }
  const folder = join(plan.folder, 'etcd');
  const cluster = await startEtcd(processes, { command, folder, basePort: plan.basePort + peerPorts.etcd });
  return etcdPutTarget(cluster, programVersion(command, '--version'), seeds.etcd);
}

function contender({ name, durable, clients }: Target, rounds: readonly Round[]): Contender {
  return { name, durable, clients, rounds };
}

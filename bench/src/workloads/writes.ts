// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { startBareReplicas } from '../bare/bare-target.ts';
import { startEtcd } from '../etcd/etcd-cluster.ts';
import { etcdPutTarget } from '../etcd/etcd-target.ts';
import type { LoadPlan } from '../load/closed-loop.ts';
import { measure } from '../load/measure.ts';
import type { Target } from '../load/target.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import type { Comparison, Contender, Round } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { httpCreateTarget, unaryCreateTarget } from '../shortlink/request-targets.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget, putTarget } from '../shortlink/targets.ts';
import { peerPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

const seeds = { create: 1_000_000, put: 2_000_000, etcd: 3_000_000, bare: 4_000_000 };

/** The number of writes that a single client sends in a cold-start measurement. */
const coldWrites = 2000;
const warmUpTurnWrites = 1000;
/** The time limit for runs that otherwise end after a fixed number of writes. */
const timeoutMs = 600_000;

interface Protocol {
  readonly workload: string;
  readonly target: (cluster: TestCluster) => Target;
  /** The target throughput relative to etcd's unary puts, keyed by the number of clients. */
  readonly targetRatios?: Readonly<Record<number, number>>;
}

const keyed: Protocol = {
  workload: 'create, HTTP with key',
  target: (cluster) => httpCreateTarget(cluster, seeds.create, { hasKeys: true }),
};
const keyless: Protocol = {
  workload: 'create, HTTP',
  target: (cluster) => httpCreateTarget(cluster, seeds.create),
  targetRatios: { 1: 1, 256: 1.1 },
};
const creates: readonly Protocol[] = [
  keyed,
  keyless,
  {
    workload: 'create, gRPC stream',
    target: (cluster) => createTarget(cluster, seeds.create),
    targetRatios: { 1: 0.8, 64: 1.5, 256: 2 },
  },
  { workload: 'create, unary gRPC', target: (cluster) => unaryCreateTarget(cluster, seeds.create) },
];
const put: Protocol = { workload: 'put, gRPC stream', target: (cluster) => putTarget(cluster, seeds.put) };
/** The baseline row, which shows the highest rate that Node.js, grpc-js and RocksDB allow. */
const barePut = 'bare put, gRPC stream';

/**
 * Compares durable writes with the unary puts of a three-member etcd cluster. Each protocol is measured both after a
 * warm-up and after a cold start.
 */
export async function benchWrites(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const comparisons = await measureWarm(plan, processes);
  const most = Math.max(...plan.clients);
  if (plan.clients.includes(1)) comparisons.push(...(await measureCold(plan, processes, sequential(coldWrites))));
  if (most > 1)
    comparisons.push(
      ...(await measureCold(plan, processes, { clients: most, warmUpMs: 0, measureMs: plan.measureMs })),
    );
  if (comparisons.length === 0) plan.note('--rows matches no row of the writes workload; try HTTP, gRPC or cold');
  return comparisons;
}

function sequential(writes: number): LoadPlan {
  return { clients: 1, warmUpMs: 0, measureMs: timeoutMs, maxOperations: writes };
}

async function measureWarm(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const protocols = [...creates, put].filter(({ workload }) => plan.isSelected(workload));
  if (protocols.length === 0 && !plan.isSelected(barePut)) return [];
  const ours = await startOurs(plan, processes, 'shortlink');
  const etcd = await startPeer(plan, processes, 'etcd');
  const rows = protocols.map((protocol) => ({ ...protocol, target: protocol.target(ours) }));
  if (plan.isSelected(barePut)) {
    const bare = { directory: plan.directory, port: plan.basePort + peerPorts.bareReplicas, seed: seeds.bare };
    rows.push({ workload: barePut, target: await startBareReplicas(processes, bare) });
  }
  const targets = [...rows.map(({ target }) => target), ...(etcd === undefined ? [] : [etcd])];
  const warmUp = async (load: LoadPlan, step = `${load.clients} clients`): Promise<void> => {
    for (const target of targets) {
      plan.progress(`warming up ${target.name}, ${step}`);
      await measure(target, load);
    }
  };
  await warmUp({ clients: Math.max(...plan.clients), warmUpMs: plan.firstWarmUpMs, measureMs: plan.warmUpMs });
  const comparisons: Comparison[] = [];
  for (const clients of plan.clients) {
    // During the concurrent warm-up, writes are batched, so the code that runs once per batch runs too rarely for the
    // JIT compiler to optimize it. Send sequential writes to warm up that code. Alternate between the systems, because
    // a node shrinks its heaps and discards optimized code after 30 idle seconds.
    for (let done = 0; clients === 1 && done < plan.warmUpWrites; done += warmUpTurnWrites)
      await warmUp(
        sequential(Math.min(warmUpTurnWrites, plan.warmUpWrites - done)),
        `${done} of ${plan.warmUpWrites} sequential writes`,
      );
    const rounds = await interleave(
      targets.map((target) => async (round) => {
        plan.progress(`${target.name}, ${clients} clients, round ${round + 1} of ${plan.rounds}`);
        return measure(target, { clients, warmUpMs: plan.warmUpMs, measureMs: plan.measureMs });
      }),
      plan.rounds,
    );
    const peer = etcd && contender(etcd, rounds.at(-1) ?? []);
    const measured = rows.map(({ workload, target, targetRatios }, i) => ({
      workload,
      clients,
      ours: contender(target, rounds[i] ?? []),
      peer,
      aim: targetRatios?.[clients],
    }));
    comparisons.push(...measured, ...costOfKeys(measured));
  }
  await processes.stopAll();
  return comparisons;
}

/** Compares HTTP creates with and without idempotency keys. Returns no rows unless both variants were measured. */
function costOfKeys(rows: readonly Comparison[]): Comparison[] {
  const [withKey, without] = [keyed, keyless].map(({ workload }) => rows.find((row) => row.workload === workload));
  if (withKey === undefined || without === undefined) return [];
  return [{ ...withKey, workload: 'create, HTTP, cost of a key', peer: without.ours }];
}

/**
 * For each protocol, measures the first writes to a new cluster. The JIT compiler has not optimized anything at that
 * point.
 */
async function measureCold(plan: BenchPlan, processes: Processes, load: LoadPlan): Promise<Comparison[]> {
  const protocols = creates.filter(({ workload }) => plan.isSelected(`${workload}, cold`));
  if (protocols.length === 0) return [];
  const { clients } = load;
  const firstRound = async (target: Target): Promise<Contender> => {
    plan.progress(`${target.name}, cold, ${clients} clients`);
    const round = await measure(target, load);
    await processes.stopAll();
    return contender(target, [round]);
  };
  const etcd = await startPeer(plan, processes, `etcd-cold-${clients}`);
  const peer = etcd && (await firstRound(etcd));
  const comparisons: Comparison[] = [];
  for (const [i, { workload, target }] of protocols.entries()) {
    const ours = await firstRound(target(await startOurs(plan, processes, `cold-${clients}-${i}`)));
    comparisons.push({ workload: `${workload}, cold`, clients, ours, peer, aim: undefined });
  }
  return comparisons;
}

async function startOurs({ directory, basePort }: BenchPlan, processes: Processes, name: string): Promise<TestCluster> {
  const cluster = await startCluster(processes, { directory: join(directory, name), nodes: 3, basePort, settings: [] });
  // Clients are assigned to nodes in order, so the first client connects to the leader, as all etcd clients do.
  await putLeaderFirst(cluster);
  return cluster;
}

async function startPeer(plan: BenchPlan, processes: Processes, name: string): Promise<Target | undefined> {
  const command = findProgram('etcd');
  if (command === undefined) {
    plan.note('etcd is not in PATH: durable writes are measured without a comparison');
    return undefined;
  }
  const directory = join(plan.directory, name);
  const cluster = await startEtcd(processes, { command, directory, basePort: plan.basePort + peerPorts.etcd });
  return etcdPutTarget(cluster, programVersion(command, '--version'), seeds.etcd);
}

function contender({ name, durable, clients }: Target, rounds: readonly Round[]): Contender {
  return { name, durable, clients, rounds };
}

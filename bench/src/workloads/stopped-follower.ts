// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import type { Processes } from '../machine/processes.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { sendJson } from '../shortlink/http-api.ts';
import { rolesOf } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget, updateTarget } from '../shortlink/targets.ts';
import { secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface StoppedRound {
  readonly createP50Ms: number;
  readonly createP99Ms: number;
  readonly slowestChangeMs: number;
  readonly failures: number;
}

export interface StoppedFollowerReport {
  readonly withLeases: readonly StoppedRound[];
  readonly without: readonly StoppedRound[];
  readonly text: string;
}

const createsPerSecond = 1000;
const updatesPerSecond = 20;
const code = 'edited';
const seed = 13_000_000;
/** Time for a follower to catch up and reacquire its read lease. */
const settleMs = 3000;

/**
 * Suspends a follower with SIGSTOP, so that link updates must wait until the follower's read lease expires. Measures
 * the latency of creates during this wait. Repeats the measurement on a cluster without read leases.
 */
export async function benchStoppedFollower(plan: BenchPlan, processes: Processes): Promise<StoppedFollowerReport> {
  const start = async (hasLeases: boolean): Promise<TestCluster> => {
    const cluster = await startCluster(processes, {
      directory: join(plan.directory, `leases-${hasLeases}`),
      nodes: 3,
      basePort: plan.basePort + (hasLeases ? 0 : secondPorts),
      settings: hasLeases ? [] : ['redirect.leases=false'],
    });
    const { leader } = await rolesOf(cluster);
    await sendJson(leader, 'POST', 'links', { url: 'https://example.com/', code });
    plan.progress('warming up with creates');
    await load(cluster, leader, plan.firstWarmUpMs);
    return cluster;
  };
  const clusters = [await start(true), await start(false)];
  const [withLeases = [], without = []] = await interleave(
    clusters.map((cluster) => async () => stopOne(cluster, plan)),
    plan.rounds,
  );
  return { withLeases, without, text: render(withLeases, without) };
}

async function stopOne(cluster: TestCluster, plan: BenchPlan): Promise<StoppedRound> {
  await sleep(settleMs);
  const { leader, followers } = await rolesOf(cluster);
  const follower = defined(followers[0], 'a follower');
  plan.progress(`stopping ${follower.name}`);
  await load(cluster, leader, plan.warmUpMs);
  const pid = follower.pid();
  process.kill(pid, 'SIGSTOP');
  try {
    return await load(cluster, leader, plan.measureMs);
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

async function load(cluster: TestCluster, leader: TestNode, measureMs: number): Promise<StoppedRound> {
  const alone = { pids: cluster.pids, nodes: [leader] };
  const rowSeed = seed + Math.floor(performance.now());
  // Use gRPC. Over HTTP, each blocked update would open a connection, which would penalize only the cluster with
  // leases.
  const [creating, updating] = [
    await createTarget(alone, rowSeed).open(),
    await updateTarget(alone, code, rowSeed).open(),
  ];
  const [creates, updates] = await Promise.all([
    runOpenLoop(creating.operate, { perSecond: createsPerSecond, warmUpMs: 0, measureMs }),
    runOpenLoop(updating.operate, { perSecond: updatesPerSecond, warmUpMs: 0, measureMs }),
  ]);
  await Promise.all([creating.close(), updating.close()]);
  return {
    createP50Ms: creates.latency.percentileMs(50),
    createP99Ms: creates.latency.percentileMs(99),
    slowestChangeMs: updates.latency.percentileMs(100),
    failures: [...creates.failures.values(), ...updates.failures.values()].reduce((sum, count) => sum + count, 0),
  };
}

function render(withLeases: readonly StoppedRound[], without: readonly StoppedRound[]): string {
  const times = ['createP50Ms', 'createP99Ms', 'slowestChangeMs'] as const;
  const of = (rounds: readonly StoppedRound[], name: keyof StoppedRound): number =>
    median(rounds.map((one) => one[name]));
  const row = (title: string, rounds: readonly StoppedRound[]): string[] => [
    title,
    ...times.map((name) => of(rounds, name).toFixed(1)),
    String(rounds.reduce((sum, { failures }) => sum + failures, 0)),
  ];
  return [
    `${createsPerSecond} creates and ${updatesPerSecond} updates per second through the leader, after a follower receives SIGSTOP; medians of ${without.length} alternating rounds each`,
    renderTable(
      ['read leases', 'create p50 ms', 'p99 ms', 'slowest update ms', 'failed'],
      [
        row('on', withLeases),
        row('off', without),
        ['ratio', ...times.map((name) => (of(withLeases, name) / of(without, name)).toFixed(2)), ''],
      ],
    ),
  ].join('\n\n');
}

// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { killEtcdLeader } from '../failover/etcd-kills.ts';
import { firstSuccessMs } from '../failover/first-success.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { Visitor } from '../redirects/visitors.ts';
import type { Visits } from '../redirects/visitors.ts';
import { median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { sendJson } from '../shortlink/http-api.ts';
import { rolesOf } from '../shortlink/leadership.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { peerPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

interface Kill {
  readonly createMs: number;
  readonly updateMs: number;
  /** Statistics for the redirects that each of the two surviving nodes served. */
  readonly visits: readonly Visits[];
}

export interface FailoverReport {
  readonly machine: Machine;
  readonly kills: readonly Kill[];
  readonly etcdMs: readonly number[];
  readonly text: string;
}

const popular = 'popular';
const edited = 'edited';
/**
 * Before the benchmark kills a leader, it waits `settleMs` so that the nodes can acquire read leases. It then waits
 * `visitorsFirstMs` so that the visitors can start.
 */
const settleMs = 3000;
const visitorsFirstMs = 300;

/**
 * Repeatedly kills the leader, and measures how long writes are unavailable. Also measures the redirects that are
 * served during each failover.
 */
export async function benchFailover(plan: BenchPlan, processes: Processes): Promise<FailoverReport> {
  const cluster = await startCluster(processes, {
    directory: join(plan.directory, 'shortlink'),
    nodes: 3,
    basePort: plan.basePort,
    settings: ['expiry.collectIntervalMs=1000'],
  });
  for (const code of [popular, edited])
    await sendJson(defined(cluster.nodes[0], 'a node'), 'POST', 'links', { url: 'https://example.com/0', code });
  const etcd = findProgram('etcd');
  if (etcd === undefined) plan.note('etcd is not in PATH: its failover is not measured');
  const kills: Kill[] = [];
  const etcdMs: number[] = [];
  for (let round = 0; round < plan.rounds; round++) {
    plan.progress(`leader ${round + 1} of ${plan.rounds}`);
    kills.push(await killLeader(cluster));
    if (etcd === undefined) continue;
    const peer = { command: etcd, directory: plan.directory, basePort: plan.basePort + peerPorts.etcd };
    etcdMs.push(await killEtcdLeader(processes, peer, round));
  }
  const measured = { machine: describeMachine(plan.directory), kills, etcdMs };
  return { ...measured, text: render(measured, etcd === undefined ? '' : programVersion(etcd, '--version')) };
}

async function killLeader(cluster: TestCluster): Promise<Kill> {
  await sleep(settleMs);
  const { leader, followers } = await rolesOf(cluster);
  const target = defined(followers[0], 'a follower');
  const visitors = await Promise.all(followers.map(async (node) => Visitor.start(`${node.redirect}/${popular}`)));
  await sleep(visitorsFirstMs);
  const killed = leader.kill();
  const url = `https://example.com/${performance.now()}`;
  const [createMs, updateMs] = await Promise.all([
    firstSuccessMs(async () => sendJson(target, 'POST', 'links', { url })),
    firstSuccessMs(async () => sendJson(target, 'PATCH', `links/${edited}`, { url })),
  ]);
  const visits = await Promise.all(visitors.map(async (visitor) => visitor.take()));
  await Promise.all(visitors.map(async (visitor) => visitor.stop()));
  await killed;
  await leader.startUntilReady();
  return { createMs, updateMs, visits };
}

function render({ kills, etcdMs }: Omit<FailoverReport, 'text'>, version: string): string {
  const row = (name: string, timesMs: readonly number[]): string[] => [
    name,
    median(timesMs).toFixed(0),
    Math.max(...timesMs).toFixed(0),
  ];
  const rows = [
    row(
      'next create',
      kills.map(({ createMs }) => createMs),
    ),
    row(
      'next update of an existing link',
      kills.map(({ updateMs }) => updateMs),
    ),
  ];
  if (etcdMs.length > 0) rows.push(row(`next put in etcd ${version}`, etcdMs));
  const visits = kills.flatMap((kill) => kill.visits);
  const sum = (pick: (visit: Visits) => number): number => visits.reduce((total, visit) => total + pick(visit), 0);
  const slowest = visits.map(({ slowestMs }) => slowestMs);
  return [
    `${kills.length} leaders killed with SIGKILL; times are measured from the kill`,
    renderTable(['', 'median ms', 'max ms'], rows),
    `redirects of a known link through the other nodes during failover: ${sum(({ count }) => count)}, of which ${sum(({ failed }) => failed)} failed and ${sum(({ stale }) => stale)} were stale; the slowest redirect per node and failover took ${median(slowest).toFixed(0)} ms (median) and ${Math.max(...slowest).toFixed(0)} ms (maximum)`,
  ].join('\n\n');
}

// SPDX-License-Identifier: Apache-2.0
// Sends the everyday writes to three etcd members and the everyday redirects to nginx. At these rates, much of any
// server's CPU time is spent on waking it, so their sum shows what the load costs on this machine.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startEtcd } from '../etcd/etcd-cluster.ts';
import { etcdPutTarget } from '../etcd/etcd-target.ts';
import type { Operation } from '../load/closed-loop.ts';
import { coresUsedBy } from '../load/measure.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { startNginx } from '../nginx/nginx.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { everydayRates, peerPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

export interface ReferenceUsage {
  readonly name: string;
  readonly cores: number;
}

const seed = 53;

/** Returns an empty list if etcd or nginx is not installed. */
export async function measureReferences(plan: BenchPlan, processes: Processes): Promise<ReferenceUsage[]> {
  const { directory, basePort, firstWarmUpMs: warmUpMs, measureMs } = plan;
  const [etcd, nginx] = ['etcd', 'nginx'].map(findProgram);
  if (etcd === undefined || nginx === undefined) {
    plan.note('etcd or nginx is not in PATH: the everyday load is measured without them');
    return [];
  }
  plan.progress('etcd and nginx');
  const etcdPlan = { command: etcd, directory: join(directory, 'etcd'), basePort: basePort + peerPorts.etcd };
  const puts = etcdPutTarget(await startEtcd(processes, etcdPlan), programVersion(etcd, '--version'), seed);
  const nginxPlan = { command: nginx, directory: join(directory, 'nginx'), port: basePort + peerPorts.nginx };
  const server = await startNginx(processes, nginxPlan);
  const session = await puts.open();
  using pool = await BrowserPool.open(server.url, plan.connections);
  const visit: Operation = async (number) => pool.visit(String(number), number);
  const run = async (
    name: string,
    pids: readonly number[],
    operate: Operation,
    perSecond: number,
  ): Promise<ReferenceUsage> => {
    const [cores, { failures }] = await Promise.all([
      sleep(warmUpMs).then(() => coresUsedBy(pids)),
      runOpenLoop(operate, { perSecond, warmUpMs, measureMs }),
    ]);
    if (failures.size > 0) throw new Error(`requests to ${name} failed: ${[...failures.keys()].join('; ')}`);
    return { name, cores: cores() ?? Number.NaN };
  };
  const usage = await Promise.all([
    run(puts.name, puts.pids(), session.operate, everydayRates.createsPerSecond),
    run(`nginx ${programVersion(nginx, '-v')}`, server.pids, visit, everydayRates.redirectsPerSecond),
  ]);
  await session.close();
  return usage;
}

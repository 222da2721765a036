// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { startEtcd } from '../etcd/etcd-cluster.ts';
import { decodePutRevision, encodePut, etcdPaths } from '../etcd/etcd-wire.ts';
import type { Processes } from '../machine/processes.ts';
import { callUnary } from '../wire/grpc-unary.ts';
import { Http2Connection } from '../wire/http2-connection.ts';
import { firstSuccessMs } from './first-success.ts';

export interface EtcdKillPlan {
  readonly command: string;
  readonly directory: string;
  readonly basePort: number;
}

/** Starts a three-member cluster and kills its leader. Returns the time until another member accepts a put. */
export async function killEtcdLeader(processes: Processes, plan: EtcdKillPlan, round: number): Promise<number> {
  const directory = join(plan.directory, `etcd-${round}`);
  const { addresses, pids } = await startEtcd(processes, { ...plan, directory });
  const leader = defined(addresses[0], 'a leader');
  const other = defined(addresses[1], 'a follower');
  const connection = await Http2Connection.open(other);
  const put = async (): Promise<boolean> =>
    decodePutRevision(await callUnary(connection, etcdPaths.put, encodePut('key', 'value'))) > 0n;
  await put();
  process.kill(defined(pids[Number(leader.split(':')[1]) - plan.basePort], 'the process ID of the leader'), 'SIGKILL');
  const tookMs = await firstSuccessMs(put);
  await connection.close();
  for (const pid of pids) if (isAlive(pid)) process.kill(pid, 'SIGKILL');
  return tookMs;
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Target } from '../load/target.ts';
import { waitUntilReady } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { putTarget } from '../shortlink/targets.ts';

export interface BarePlan {
  readonly directory: string;
  /** The leader's port. The follower listens on the next port. */
  readonly port: number;
  readonly seed: number;
}

const startTimeoutMs = 30_000;

/** Starts a bare leader and its follower, which accept the same put requests as real nodes. */
export async function startBareReplicas(processes: Processes, { directory, port, seed }: BarePlan): Promise<Target> {
  const start = async (name: string, addresses: readonly string[]): Promise<number[]> => {
    const logFile = join(directory, `${name}.log`);
    const script = join(import.meta.dirname, 'bare-replica.ts');
    const args = ['--disable-warning=ExperimentalWarning', script, join(directory, name), ...addresses];
    const program = { command: process.execPath, args, logFile };
    const child = processes.start(program);
    const ready = async (): Promise<boolean> => readFileSync(logFile, 'utf8').startsWith('ready');
    await waitUntilReady(child, program, { timeoutMs: startTimeoutMs, ready });
    return child.pid === undefined ? [] : [child.pid];
  };
  const leader = `127.0.0.1:${port}`;
  const follower = `127.0.0.1:${port + 1}`;
  const pids = [...(await start('bare-follower', [follower])), ...(await start('bare-leader', [leader, follower]))];
  return {
    ...putTarget({ nodes: [{ grpc: leader }], pids: () => pids }, seed),
    name: 'bare replicas',
    durable: 'fsync of a log in RocksDB on 2 of 2 processes, which do nothing else',
    clients: 'one key-value pair per message, over a pipelined grpc-js stream to the leader',
  };
}

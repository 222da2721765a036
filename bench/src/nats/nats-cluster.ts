// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntilReady } from '../machine/processes.ts';
import type { Processes, ProgramToStart } from '../machine/processes.ts';
import { NatsConnection } from './nats-connection.ts';

export interface NatsCluster {
  /** The client address (`host:port`) of the stream's leader. */
  readonly leader: string;
  readonly pids: readonly number[];
}

export interface NatsPlan {
  readonly command: string;
  readonly directory: string;
  readonly basePort: number;
}

const members = [0, 1, 2];
const host = '127.0.0.1';
const routeOffset = 3;
const startTimeoutMs = 30_000;
const retryMs = 200;

/** All workloads use one stream. This is both its name and its subject. */
export const natsStream = 'bench';

/**
 * Starts three servers that fsync before each acknowledgement, and creates a file-backed stream with three replicas.
 */
export async function startNats(processes: Processes, plan: NatsPlan): Promise<NatsCluster> {
  mkdirSync(plan.directory, { recursive: true });
  const address = (i: number): string => `${host}:${plan.basePort + i}`;
  const programs = members.map((i): ProgramToStart => {
    const configFile = join(plan.directory, `nats${i}.conf`);
    writeFileSync(configFile, configOf(i, plan));
    return { command: plan.command, args: ['-c', configFile], logFile: join(plan.directory, `nats${i}.log`) };
  });
  const children = programs.map((program) => processes.start(program));
  for (const [i, program] of programs.entries()) {
    const child = children[i];
    if (child === undefined) continue;
    await waitUntilReady(child, program, { timeoutMs: startTimeoutMs, ready: async () => accepts(address(i)) });
  }
  const leader = await makeStream(address(0));
  return { leader: address(leader), pids: children.flatMap((child) => child.pid ?? []) };
}

function configOf(i: number, { directory, basePort }: NatsPlan): string {
  const routes = members.map((member) => `"nats://${host}:${basePort + routeOffset + member}"`);
  return [
    `server_name: nats${i}`,
    `listen: "${host}:${basePort + i}"`,
    `jetstream { store_dir: ${JSON.stringify(join(directory, `nats${i}`))}, sync_interval: always }`,
    `cluster { name: bench, listen: "${host}:${basePort + routeOffset + i}", routes: [${routes.join(', ')}] }`,
    '',
  ].join('\n');
}

async function accepts(address: string): Promise<boolean> {
  try {
    (await NatsConnection.open(address)).close();
    return true;
  } catch {
    return false;
  }
}

/** Creates the stream and returns the index of its leader. */
async function makeStream(address: string): Promise<number> {
  const connection = await NatsConnection.open(address);
  const deadlineMs = performance.now() + startTimeoutMs;
  const stream = { name: natsStream, subjects: [natsStream], storage: 'file', num_replicas: members.length };
  try {
    for (;;) {
      try {
        await connection.manage(`STREAM.CREATE.${natsStream}`, stream);
        const leader = leaderOf(await connection.manage(`STREAM.INFO.${natsStream}`, {}));
        if (leader !== undefined) return leader;
      } catch (error) {
        if (performance.now() > deadlineMs) throw error;
      }
      await sleep(retryMs);
    }
  } finally {
    connection.close();
  }
}

function leaderOf(info: unknown): number | undefined {
  const [, number] = /"leader":"nats(\d)"/.exec(JSON.stringify(info)) ?? [];
  return number === undefined ? undefined : Number(number);
}

// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { defined } from '@shortlink/common/assert.ts';
import { parse } from 'yaml';
import { waitUntilReady } from '../machine/processes.ts';
import type { Processes, ProgramToStart } from '../machine/processes.ts';

export interface NodeOfCluster {
  readonly name: string;
  readonly folder: string;
  readonly configFile: string;
  /** `host:port` of each listener. */
  readonly redirect: string;
  readonly api: string;
  readonly grpc: string;
  readonly ops: string;
}

export interface DevCluster {
  readonly nodes: readonly NodeOfCluster[];
  /** Process ids of the running nodes. */
  readonly pids: () => readonly number[];
}

export interface DevClusterPlan {
  readonly folder: string;
  readonly nodes: number;
  readonly basePort: number;
  /** `option=value` */
  readonly settings: readonly string[];
  readonly env?: ProgramToStart['env'];
}

const root = fileURLToPath(new URL('../../../', import.meta.url));
export const shortlinkProgram = join(root, 'node', 'bin', 'shortlink');
const startLimitMs = 60_000;
const pollMs = 50;

/** Starts `shortlink dev` with its defaults, as users do. */
export async function startDevCluster(processes: Processes, plan: DevClusterPlan): Promise<DevCluster> {
  const program: ProgramToStart = {
    command: shortlinkProgram,
    args: [
      'dev',
      `--nodes=${plan.nodes}`,
      `--data=${plan.folder}`,
      `--base-port=${plan.basePort}`,
      ...plan.settings.map((setting) => `--set=${setting}`),
    ],
    logFile: `${plan.folder}.log`,
    env: plan.env,
  };
  const child = processes.start(program);
  const ready = async (): Promise<boolean> => /^ready$/m.test(readFileSync(program.logFile, 'utf8'));
  await waitUntilReady(child, program, { limitMs: startLimitMs, ready });
  const nodes = nodesIn(plan.folder);
  return { nodes, pids: () => nodes.flatMap(pidOf) };
}

/** The listener `live` of a node of `shortlink dev` has a port of its own, which config.yaml does not name. */
export function livePortOf({ redirect }: NodeOfCluster): number {
  return Number(redirect.slice(redirect.lastIndexOf(':') + 1)) + 500;
}

function nodesIn(folder: string): NodeOfCluster[] {
  const names = readdirSync(folder).filter((name) => /^node\d+$/.test(name));
  return names
    .toSorted((a, b) => Number(a.slice(4)) - Number(b.slice(4)))
    .map((name) => {
      const configFile = join(folder, name, 'config.yaml');
      const config: unknown = parse(readFileSync(configFile, 'utf8'));
      const address = (listener: string): string => String(at(at(config, listener), 'address'));
      return {
        name,
        folder: join(folder, name),
        configFile,
        redirect: address('redirect'),
        api: address('api'),
        grpc: address('grpc'),
        ops: address('ops'),
      };
    });
}

function at(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}

/** Kills a node with SIGKILL, and waits until the process is gone. */
export async function killNode(node: NodeOfCluster): Promise<void> {
  const pids = pidOf(node);
  for (const pid of pids) process.kill(pid, 'SIGKILL');
  while (pids.some(hasCommandLine)) await sleep(pollMs);
}

/** Makes the folder of one more node, which joins the cluster of `member` when it is started. */
export function addNode(member: NodeOfCluster): NodeOfCluster {
  const folder = dirname(member.folder);
  execFileSync(shortlinkProgram, ['add-node', `--data=${folder}`, `--api=http://${member.api}`], { stdio: 'pipe' });
  return defined(nodesIn(folder).at(-1), 'the new node');
}

/** Starts a node from its folder, and waits until it is ready. */
export async function startNode(processes: Processes, node: NodeOfCluster): Promise<void> {
  const args = ['node', `--config=${node.configFile}`];
  const program = { command: shortlinkProgram, args, logFile: join(node.folder, 'log') };
  const ready = async (): Promise<boolean> => isReady(node);
  await waitUntilReady(processes.start(program), program, { limitMs: startLimitMs, ready });
}

export async function isReady(node: NodeOfCluster): Promise<boolean> {
  try {
    const response = await fetch(`http://${node.ops}/readyz`);
    await response.body?.cancel();
    return response.ok;
  } catch {
    return false;
  }
}

/** A process that has ended keeps its id until its parent collects it, but it has no command line. */
function hasCommandLine(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8') !== '';
  } catch {
    return false;
  }
}

/** Reads the process id that the node has written into its folder. */
export function pidOf(node: NodeOfCluster): number[] {
  try {
    const pid = Number(readFileSync(join(node.folder, 'pid'), 'utf8').trim());
    return Number.isSafeInteger(pid) && pid > 0 ? [pid] : [];
  } catch {
    return [];
  }
}

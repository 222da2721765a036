// SPDX-License-Identifier: Apache-2.0
// Launches local clusters for all scenarios, compatibility tests and benchmarks.
import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freeBasePort } from './ports.ts';
import { shortlink } from './program.ts';
import { hasExited, TestNode } from './test-node.ts';
import type { Launch } from './test-node.ts';
import { eventually } from './wait.ts';

export interface ClusterOptions extends Launch {
  readonly nodes: number;
  readonly shards?: number;
  /** The value of --regions. The node counts of the regions must add up to `nodes`. */
  readonly regions?: string;
  readonly regionDelayMs?: number;
  /** Passes --demo. */
  readonly demo?: boolean;
  readonly replicas?: number;
  /** Node options, as `option=value`. */
  readonly set?: readonly string[];
  /** The data directory. Defaults to a new temporary directory. */
  readonly data?: string;
  /** Defaults to a free range of ports. */
  readonly basePort?: number;
}

/** A cluster whose data directory has the layout that `shortlink dev` creates. */
export interface ExistingCluster extends Launch {
  readonly data: string;
  readonly basePort: number;
  readonly nodes: number;
}

const run = promisify(execFile);
const startTimeoutMs = 120_000;
/** The number of extra nodes for which ports are reserved, so that `addNode` can add nodes later. */
const spareNodes = 2;

/** Real node processes on the loopback interface. */
export class TestCluster implements AsyncDisposable {
  readonly data: string;
  readonly basePort: number;
  readonly nodes: TestNode[];
  readonly #launch: Launch;
  readonly #startTimeoutMs: number;
  #dev: ChildProcess | undefined;
  #output = '';
  #hasStarted = false;
  readonly #killNow = (): void => {
    for (const node of this.nodes) node.stopIfRunning();
    // Also signal `shortlink dev`, so that it stops any nodes that have not yet written their pid files.
    this.#dev?.kill('SIGTERM');
  };

  private constructor({ data, basePort, nodes, ...launch }: ExistingCluster) {
    this.data = data;
    this.basePort = basePort;
    this.#launch = launch;
    this.#startTimeoutMs = launch.startTimeoutMs ?? startTimeoutMs;
    this.nodes = Array.from({ length: nodes }, (_, i) => new TestNode(data, i, basePort, launch));
    process.once('exit', this.#killNow);
  }

  /** Runs `shortlink dev`, and resolves when every node accepts writes. */
  static async start(options: ClusterOptions): Promise<TestCluster> {
    const data = options.data ?? mkdtempSync(join(tmpdir(), 'shortlink-e2e-'));
    const basePort = options.basePort ?? (await freeBasePort(options.nodes + spareNodes));
    const args = ['dev', '--nodes', String(options.nodes), '--data', data, '--base-port', String(basePort)];
    if (options.shards !== undefined) args.push('--shards', String(options.shards));
    if (options.regions !== undefined) args.push('--regions', options.regions);
    if (options.regionDelayMs !== undefined) args.push('--region-delay', `${options.regionDelayMs}ms`);
    if (options.demo === true) args.push('--demo');
    if (options.replicas !== undefined) args.push('--replicas', String(options.replicas));
    if (options.hasResp === true) args.push('--resp');
    for (const setting of new Set(options.set)) args.push('--set', setting);
    const cluster = new TestCluster({ ...options, data, basePort });
    cluster.#spawnDev(args);
    return cluster.#awaitStart();
  }

  /** Runs `shortlink node` on each existing volume, and resolves when every node accepts writes. */
  static async open(existing: ExistingCluster): Promise<TestCluster> {
    return TestCluster.launch(existing).#awaitStart();
  }

  /** Like `open`, but does not wait for the nodes. */
  static launch(existing: ExistingCluster): TestCluster {
    const cluster = new TestCluster(existing);
    for (const node of cluster.nodes) node.start();
    return cluster;
  }

  node(index: number): TestNode {
    const node = this.nodes[index];
    if (node === undefined) throw new Error(`there is no node ${index}`);
    return node;
  }

  /** Output of `shortlink dev` so far. */
  get output(): string {
    return this.#output;
  }

  /** Returns the process IDs of the running nodes. */
  readonly pids = (): number[] => this.nodes.filter((node) => node.isRunning()).map((node) => node.pid());

  /**
   * Waits until the given nodes accept writes.
   * @throws Error if the timeout expires. The message includes the tails of the nodes' logs.
   */
  async ready(nodes: readonly TestNode[] = this.nodes, timeoutMs = this.#startTimeoutMs): Promise<void> {
    const areWritable = async (): Promise<boolean> => {
      // After startup, ignore the exit code of `shortlink dev`. That command exits with an error if a test kills all
      // nodes before the command has seen them become ready.
      if (!this.#hasStarted && (this.#dev?.exitCode ?? 0) !== 0) throw new Error('shortlink dev failed');
      for (const node of nodes) if (!(await node.isReady())) return false;
      return true;
    };
    try {
      await eventually('all nodes to accept writes', areWritable, timeoutMs);
    } catch (cause) {
      throw new Error(['not all nodes accept writes', this.#output, ...nodes.map(tailOf)].join('\n'), { cause });
    }
  }

  /** Creates the volume for an additional node. The node joins the cluster when it is started. */
  async addNode(program = shortlink): Promise<TestNode> {
    await run(program, ['add-node', '--data', this.data, '--api', this.node(0).api]);
    const index = Math.max(...this.nodes.map((node) => node.index)) + 1;
    const node = new TestNode(this.data, index, this.basePort, { ...this.#launch, program });
    this.nodes.push(node);
    return node;
  }

  /** Moves all replicas off a node, removes it from the cluster, and stops it. */
  async removeNode(node: TestNode, program = shortlink): Promise<void> {
    const others = this.nodes.filter((one) => one !== node).map(({ api }) => api);
    await run(program, ['remove-node', node.name, '--api', others.join(',')]);
    await node.terminate();
    this.nodes.splice(this.nodes.indexOf(node), 1);
  }

  /** Returns the node that leads shard 1 according to the cluster's status. */
  async leader(): Promise<TestNode> {
    let found: TestNode | undefined;
    await eventually('a leader', async () => {
      for (const node of this.nodes) {
        const status = await clusterStatus(node);
        const shard = status?.shards.find((s) => s.id === 1);
        const name = status?.nodes.find((n) => n.id === shard?.leaderNodeId)?.name;
        found = this.nodes.find((n) => n.name === name);
        if (found !== undefined) return true;
      }
      return false;
    });
    if (found === undefined) throw new Error('no leader');
    return found;
  }

  /** Shuts all nodes down gracefully, and keeps their data. */
  async stop(): Promise<void> {
    await Promise.allSettled(this.nodes.filter((node) => node.isRunning()).map(async (node) => node.terminate()));
    await this.kill();
  }

  /** Sends SIGINT to `shortlink dev`, as Ctrl-C does, and waits until it has stopped its nodes. */
  async interrupt(): Promise<void> {
    const dev = this.#dev;
    if (dev === undefined) throw new Error('the cluster was not started by shortlink dev');
    dev.kill('SIGINT');
    await eventually('shortlink dev to exit', () => hasExited(dev), startTimeoutMs);
  }

  /** Kills all nodes at once, and keeps their data. */
  async kill(): Promise<void> {
    process.off('exit', this.#killNow);
    this.#killNow();
    const dev = this.#dev;
    const haveExited = (): boolean => (dev === undefined || hasExited(dev)) && this.pids().length === 0;
    await eventually('all processes to exit', haveExited, startTimeoutMs);
  }

  /** Kills all nodes, and deletes their data. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.data, { recursive: true, force: true });
  }

  async #awaitStart(): Promise<this> {
    try {
      await this.ready();
      this.#hasStarted = true;
      return this;
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }

  #spawnDev(args: readonly string[]): void {
    const { program = shortlink, env } = this.#launch;
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, ...env } });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => void (this.#output += chunk.toString()));
    this.#dev = child;
  }
}

export interface ClusterStatus {
  readonly clusterId: string | null;
  readonly nodes: readonly { readonly id: string; readonly name: string; readonly state: string }[];
  /** Replicas of the meta group. */
  readonly meta: readonly ReplicaView[];
  readonly shards: readonly {
    readonly id: number;
    readonly leaderNodeId: string | null;
    readonly replicas: readonly ReplicaView[];
  }[];
}

interface ReplicaView {
  readonly id: number;
  readonly nodeId: string;
  readonly role: string;
}

/** Returns a node's response to GET /api/v1/cluster, or undefined if the request fails. */
export async function clusterStatus(node: { readonly api: string }): Promise<ClusterStatus | undefined> {
  try {
    const response = await fetch(`${node.api}/api/v1/cluster`, { signal: AbortSignal.timeout(5000) });
    return response.ok ? ((await response.json()) as ClusterStatus) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the errors and the last lines of a node's log, for the message of a failed test. */
export function tailOf(node: TestNode): string {
  try {
    const lines = node.log.split('\n');
    // Show all error lines in addition to the tail. The error that caused the exit may not be in the tail, because
    // other threads may log many lines after it.
    const shown = lines.filter((line, i) => i >= lines.length - 15 || /^(?:\{"level":[56]0,|shortlink: )/.test(line));
    return `${node.folder}:\n${shown.slice(-30).join('\n')}`;
  } catch {
    return `${node.folder}: no log`;
  }
}

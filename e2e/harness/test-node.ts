// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shortlink } from './program.ts';
import { eventually } from './wait.ts';

/** How node processes are started. */
export interface Launch {
  /** The `shortlink` executable. Defaults to the executable of this checkout. */
  readonly program?: string;
  /** Environment variables for the nodes, in addition to those of this process. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /**
   * Starts each restarted node in its own process session, as `shortlink dev` does. This affects performance: Linux
   * first divides CPU time equally among sessions, and then divides each session's share among its processes.
   */
  readonly isDetached?: boolean;
  /** Serves Redis clients, as with `shortlink dev --resp`. */
  readonly hasResp?: boolean;
  /** How long a cluster waits for its nodes to accept writes. */
  readonly startTimeoutMs?: number;
}

/**
 * One node of a test cluster, with its directory, addresses and process. The process is identified by the node's pid
 * file.
 */
export class TestNode {
  readonly index: number;
  readonly name: string;
  readonly folder: string;
  readonly configFile: string;
  readonly redirect: string;
  readonly api: string;
  readonly grpc: string;
  readonly peerPort: number;
  readonly ops: string;
  readonly live: string;
  readonly respPort: number;
  /** The executable that `start` runs. */
  program: string;
  readonly #launch: Launch;
  #started: ChildProcess | undefined;

  constructor(data: string, index: number, basePort: number, launch: Launch = {}) {
    this.index = index;
    this.name = `node${index}`;
    this.folder = join(data, this.name);
    this.configFile = join(this.folder, 'config.yaml');
    this.program = launch.program ?? shortlink;
    this.#launch = launch;
    const at = (offset: number): string => `127.0.0.1:${basePort + offset + index}`;
    this.redirect = `http://${at(0)}`;
    this.api = `http://${at(100)}`;
    this.grpc = at(200);
    this.peerPort = basePort + 300 + index;
    this.ops = `http://${at(400)}`;
    this.live = `http://${at(500)}`;
    this.respPort = basePort + 600 + index;
  }

  get log(): string {
    return readFileSync(join(this.folder, 'log'), 'utf8');
  }

  /** Reads the process ID from the node's pid file. */
  pid(): number {
    const pid = Number(readFileSync(join(this.folder, 'pid'), 'utf8'));
    // An empty file would yield process ID 0, and a signal to that ID would reach the whole process group.
    if (!(pid > 0)) throw new Error(`${this.name} has not written its process ID`);
    return pid;
  }

  /** Returns true if the process in the pid file is alive. A node writes that file once its database is open. */
  isRunning(): boolean {
    try {
      return isAlive(this.pid());
    } catch {
      return false;
    }
  }

  signal(name: NodeJS.Signals): void {
    process.kill(this.pid(), name);
  }

  /** Kills the process with SIGKILL and waits until it is gone. */
  async kill(): Promise<void> {
    const pid = this.pid();
    process.kill(pid, 'SIGKILL');
    await eventually(`process ${pid} to exit`, () => !isAlive(pid));
  }

  /** Shuts the node down gracefully and waits until the process has exited. */
  async terminate(): Promise<void> {
    const pid = this.pid();
    process.kill(pid, 'SIGTERM');
    await eventually(`process ${pid} to exit`, () => !isAlive(pid), 30_000);
  }

  /** Starts the node from its configuration file, as a user would. `env` is added to the environment. */
  start(env: Readonly<Record<string, string>> = {}): void {
    const log = openSync(join(this.folder, 'log'), 'a');
    const resp = this.#launch.hasResp === true ? ['--resp.address', `127.0.0.1:${this.respPort}`] : [];
    this.#started = spawn(this.program, ['node', '--config', this.configFile, ...resp], {
      stdio: ['ignore', log, log],
      env: { ...process.env, ...this.#launch.env, ...env },
      detached: this.#launch.isDetached ?? false,
    });
    closeSync(log);
  }

  /** Starts the node and waits until it is ready for reads. */
  async startUntilReady(): Promise<void> {
    this.start();
    await eventually(`${this.name} to be ready`, async () => this.isReady(), 120_000);
  }

  /** Signals the process that `start` spawned. This works even before the process has written its pid file. */
  signalStarted(name: NodeJS.Signals): void {
    this.#started?.kill(name);
  }

  /** Waits until the process spawned by `start` has exited, and returns its exit code. */
  async exitCode(): Promise<number | null> {
    const child = this.#started;
    if (child === undefined) throw new Error('the node was not started by the test');
    if (hasExited(child)) return child.exitCode;
    return new Promise((resolve) => child.once('exit', (code) => resolve(code)));
  }

  async isReady(): Promise<boolean> {
    const health = await this.health();
    return health?.ready === true;
  }

  /** Returns the response of /readyz, or undefined if the node does not respond. */
  async health(): Promise<{ readonly ready: boolean; readonly waitingFor: string | null } | undefined> {
    try {
      const response = await fetch(`${this.ops}/readyz`, { signal: AbortSignal.timeout(2000) });
      const body = (await response.json()) as { ready?: unknown; waitingFor?: unknown };
      return {
        ready: response.ok,
        waitingFor: typeof body.waitingFor === 'string' ? body.waitingFor : null,
      };
    } catch {
      return undefined;
    }
  }

  stopIfRunning(): void {
    this.#started?.kill('SIGKILL');
    try {
      // Send SIGCONT first, in case a test has paused the process.
      this.signal('SIGCONT');
      this.signal('SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}

export function hasExited(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    if (process.platform !== 'linux') return true;
    // A zombie process still has a pid, but does not count as alive. The state is that of the main thread, and the
    // process holds its ports and file locks until its other threads have also exited.
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    return !/^State:\s+Z/m.test(status) || !/^Threads:\s+1$/m.test(status);
  } catch {
    return false;
  }
}

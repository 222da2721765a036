// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { shortlink } from '../../../harness/program.ts';

const pollMs = 500;
const probeTimeoutMs = 2000;
/**
 * How long a pod stays ready while its readiness probe fails, as it may during an election. This matches a kubelet that
 * probes every 5 s and tolerates one failure.
 */
const failingMs = 5000;

export interface PodProcessOptions {
  /** The command prefix that enters the pod's network. If empty, the process shares the network of the tests. */
  readonly enter: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The path of the file that receives stdout and stderr. */
  readonly log: string;
  /** URL of the readiness probe; undefined when there is none. */
  readonly readiness: string | undefined;
}

/** Runs a container as a local process, and polls its readiness probe. */
export class PodProcess {
  readonly #child: ChildProcess;
  readonly #readiness: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isReady = false;
  #lastSuccessAtMs = 0;
  #isTerminating = false;

  constructor(args: readonly string[], { enter, env, log, readiness }: PodProcessOptions) {
    const file = openSync(log, 'a');
    const [program = shortlink, ...rest] = [...enter, shortlink, ...args];
    this.#child = spawn(program, rest, { stdio: ['ignore', file, file], env: { ...process.env, ...env } });
    closeSync(file);
    this.#readiness = readiness;
    if (readiness !== undefined) this.#timer = setInterval(() => void this.#probe(), pollMs);
    this.#child.once('exit', () => clearInterval(this.#timer));
  }

  /** The exit code; undefined while the process runs. */
  get exitCode(): number | undefined {
    const { exitCode, signalCode } = this.#child;
    if (exitCode !== null) return exitCode;
    return signalCode === null ? undefined : 137;
  }

  get isReady(): boolean {
    return this.#isReady && this.exitCode === undefined;
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  /** Sends SIGTERM only once, because a second SIGTERM makes the node exit immediately. */
  terminate(): void {
    if (!this.#isTerminating) this.signal('SIGTERM');
    this.#isTerminating = true;
  }

  async #probe(): Promise<void> {
    const nowMs = performance.now();
    if (await this.#probeSucceeds()) {
      this.#isReady = true;
      this.#lastSuccessAtMs = nowMs;
    } else if (nowMs - this.#lastSuccessAtMs >= failingMs) {
      this.#isReady = false;
    }
  }

  async #probeSucceeds(): Promise<boolean> {
    try {
      const response = await fetch(this.#readiness ?? '', { signal: AbortSignal.timeout(probeTimeoutMs) });
      await response.arrayBuffer();
      return response.ok;
    } catch {
      return false;
    }
  }
}

export function makeDirectory(path: string): string {
  mkdirSync(path, { recursive: true });
  return path;
}

// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { isAlive } from '../../harness/test-node.ts';
import type { TestNode } from '../../harness/test-node.ts';
import { Control } from '../library/control.ts';
import { Disk } from '../library/power-cut.ts';

const restartPauseMs = 300;

/** Maps prlimit resource names to their labels in /proc/PID/limits. */
const limitNames = { nofile: 'Max open files', data: 'Max data size' } as const;

/** A node that runs with the fault library and is restarted whenever it exits, as in Kubernetes. */
export class FaultyNode {
  readonly node: TestNode;
  readonly control: Control;
  readonly disk: Disk;
  readonly #env: Readonly<Record<string, string>>;
  #shouldRun = false;
  #ended: Promise<unknown> = Promise.resolve();

  /** `directory` holds the files through which the tests and the fault library communicate. */
  constructor(node: TestNode, directory: string, library: string) {
    const data = realpathSync(node.folder);
    mkdirSync(directory, { recursive: true });
    this.node = node;
    this.control = new Control(join(directory, 'control'));
    this.disk = new Disk(data, directory);
    this.#env = { LD_PRELOAD: library, FAULTS_FOLDER: directory, FAULTS_DISK: data };
  }

  get name(): string {
    return `node${this.node.index}`;
  }

  /** Starts the node, and restarts it after every exit until `stop` is called. */
  start(): void {
    if (this.#shouldRun) return;
    this.#shouldRun = true;
    this.#ended = this.#run();
  }

  /** Kills the process, which is then restarted automatically. */
  crash(): void {
    this.node.signalStarted('SIGKILL');
  }

  /** Kills the process and does not restart it until `start` is called. */
  async stop(): Promise<void> {
    this.#shouldRun = false;
    this.crash();
    await this.#ended;
  }

  /**
   * Sets a resource limit on the running process. The limit does not survive a restart.
   * @returns a function that restores the previous limit
   */
  limit(resource: keyof typeof limitNames, value: number): () => void {
    const pid = this.node.pid();
    const line = readFileSync(`/proc/${pid}/limits`, 'utf8')
      .split('\n')
      .find((text) => text.startsWith(limitNames[resource]));
    const before = defined(line?.slice(limitNames[resource].length).trim().split(/\s+/)[0], 'the previous limit');
    // Set only the soft limit, which can be raised again without privileges.
    const set = (limit: string): string | undefined => {
      const { status, stderr } = spawnSync('prlimit', ['--pid', String(pid), `--${resource}=${limit}:`]);
      return status === 0 ? undefined : String(stderr);
    };
    const problem = set(String(value));
    if (problem !== undefined) throw new Error(`failed to set a resource limit on ${this.name}: ${problem}`);
    return () => {
      const failure = set(before);
      if (failure !== undefined && isAlive(pid))
        throw new Error(`failed to restore the resource limit of ${this.name}: ${failure}`);
    };
  }

  /** Returns a field of /proc/PID/status, such as VmData, in bytes. */
  memoryBytes(field: string): number {
    const status = readFileSync(`/proc/${this.node.pid()}/status`, 'utf8');
    return 1024 * Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]);
  }

  async #run(): Promise<void> {
    while (this.#shouldRun) {
      this.node.start(this.#env);
      await this.node.exitCode();
      if (this.#shouldRun) await sleep(restartPauseMs);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
// Runs nodes in memory cgroups of their own, as a container runtime does. It needs write access to /sys/fs/cgroup.
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const isV1 = existsSync('/sys/fs/cgroup/memory/memory.limit_in_bytes');

/** With cgroup v2, a group that has processes cannot have limited children, so the new group becomes a sibling. */
function parentDirectory(): string {
  const own = (pattern: RegExp): string => pattern.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '/';
  return isV1
    ? join('/sys/fs/cgroup/memory', own(/^\d+:memory:(.*)$/m))
    : join('/sys/fs/cgroup', dirname(own(/^0::(.*)$/m)));
}

export class Cgroup implements AsyncDisposable {
  readonly #directory: string;

  /** @throws Error if this process may not create a memory cgroup */
  constructor(name: string, limitBytes: number) {
    this.#directory = join(parentDirectory(), `shortlink-${process.pid}-${name}`);
    mkdirSync(this.#directory);
    try {
      this.#write(isV1 ? 'memory.limit_in_bytes' : 'memory.max', limitBytes);
      const swap = isV1 ? 'memory.memsw.limit_in_bytes' : 'memory.swap.max';
      if (existsSync(join(this.#directory, swap))) this.#write(swap, isV1 ? limitBytes : 0);
    } catch (error) {
      rmdirSync(this.#directory);
      throw error;
    }
  }

  /** Makes the node's next process start in this group. */
  confine(node: TestNode): void {
    const script = join(node.folder, 'confined');
    const lines = ['#!/bin/sh -e', `echo $$ > '${this.#directory}/cgroup.procs'`, `exec '${node.program}' "$@"`];
    writeFileSync(script, `${lines.join('\n')}\n`, { mode: 0o755 });
    node.program = script;
  }

  get oomKills(): number {
    return this.#field(isV1 ? 'memory.oom_control' : 'memory.events', 'oom_kill');
  }

  /** The memory that the kernel cannot reclaim. */
  get anonymousBytes(): number {
    return this.#field('memory.stat', isV1 ? 'rss' : 'anon');
  }

  /** Waits for the group's processes to exit, and removes it. */
  async [Symbol.asyncDispose](): Promise<void> {
    await eventually('the cgroup to be empty', () => this.#read('cgroup.procs') === '');
    rmdirSync(this.#directory);
  }

  #field(file: string, name: string): number {
    return Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(this.#read(file))?.[1]);
  }

  #read(file: string): string {
    return readFileSync(join(this.#directory, file), 'utf8');
  }

  #write(file: string, value: number): void {
    writeFileSync(join(this.#directory, file), String(value));
  }
}

/** Returns the reason if this process cannot create memory cgroups. */
export async function cgroupProblem(): Promise<string | undefined> {
  try {
    await new Cgroup('probe', 2 ** 30)[Symbol.asyncDispose]();
    return undefined;
  } catch (error) {
    return `cannot create a memory cgroup: ${String(error)}`;
  }
}

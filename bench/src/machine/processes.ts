// SPDX-License-Identifier: Apache-2.0
import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { closeSync, openSync, readFileSync, accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export interface ProgramToStart {
  readonly command: string;
  readonly args: readonly string[];
  /** File for standard output and standard error. */
  readonly logFile: string;
  /** Environment variables that the program receives in addition to those of the current process. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly options?: Pick<SpawnOptions, 'cwd' | 'uid' | 'gid'>;
}

const stopTimeoutMs = 15_000;
const pollMs = 50;
const tailBytes = 2000;

/** Tracks the programs that the benchmark started, and stops them when the benchmark exits. */
export class Processes {
  /** The builds and settings of the clusters that were started, for the report. */
  readonly setups = new Set<string>();
  readonly #children = new Set<ChildProcess>();
  readonly #others: (() => Promise<void>)[] = [];

  constructor() {
    process.once('exit', () => {
      for (const child of this.#children) child.kill('SIGKILL');
    });
  }

  start(program: ProgramToStart): ChildProcess {
    const log = openSync(program.logFile, 'w');
    // Give each program its own session, as `shortlink dev` does. Linux divides CPU time first among sessions, and then
    // among the processes of each session.
    const child = spawn(program.command, program.args, {
      ...program.options,
      stdio: ['ignore', log, log],
      detached: true,
      env: { ...process.env, ...program.env },
    });
    closeSync(log);
    this.#children.add(child);
    child.once('exit', () => this.#children.delete(child));
    child.once('error', () => this.#children.delete(child));
    return child;
  }

  /** Sends SIGTERM to each program. If a program does not exit in time, sends it SIGKILL. */
  async stop(children: readonly ChildProcess[]): Promise<void> {
    for (const child of children) if (isRunning(child)) child.kill('SIGTERM');
    const deadlineMs = performance.now() + stopTimeoutMs;
    while (children.some(isRunning) && performance.now() < deadlineMs) await sleep(pollMs);
    for (const child of children) if (isRunning(child)) child.kill('SIGKILL');
  }

  /** Registers a cleanup function for `stopAll` to call. */
  add(stop: () => Promise<void>): void {
    this.#others.push(stop);
  }

  async stopAll(): Promise<void> {
    await this.stop([...this.#children]);
    for (const stop of this.#others.splice(0).toReversed()) await stop();
  }
}

export function isRunning(child: ChildProcess): boolean {
  return child.pid !== undefined && child.exitCode === null && child.signalCode === null;
}

/**
 * Waits until `ready` returns true.
 * @throws Error if the program exits or the wait times out. The message includes the end of the program's log.
 */
export async function waitUntilReady(
  child: ChildProcess,
  program: ProgramToStart,
  limits: { readonly timeoutMs: number; readonly ready: () => Promise<boolean> },
): Promise<void> {
  const deadlineMs = performance.now() + limits.timeoutMs;
  for (;;) {
    if (await limits.ready()) return;
    const late = performance.now() > deadlineMs;
    if (late || !isRunning(child)) {
      const log = readFileSync(program.logFile, 'utf8').slice(-tailBytes);
      throw new Error(`${program.command} ${late ? 'timed out during startup' : 'has exited'}:\n${log}`);
    }
    await sleep(pollMs);
  }
}

/** Distributions install servers in these directories, but the PATH of a non-root user often omits them. */
const systemDirectories = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

/** Returns the path of a program; undefined when it is not installed. */
export function findProgram(name: string): string | undefined {
  const directories = [...(process.env['PATH'] ?? '').split(delimiter), ...systemDirectories];
  return directories.map((directory) => join(directory, name)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns the first dotted number in the program's version output. */
export function programVersion(path: string, flag: string): string {
  try {
    const text = execFileSync('/bin/sh', ['-c', '"$0" "$1" 2>&1 || true', path, flag], { encoding: 'utf8' });
    return /\d+(?:\.\d+)+/.exec(text)?.[0] ?? '';
  } catch {
    return '';
  }
}

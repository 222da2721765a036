// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { threadReports } from '../machine/thread-reports.ts';
import type { ThreadReport } from './thread-probe.ts';

/** Counts the allocations, messages and garbage collections of every thread, in nodes of any release. */
export class ThreadCounters {
  /** The environment variables with which the nodes must be started. */
  readonly env: Readonly<Record<string, string>>;
  readonly #directory: string;

  /** Sampling the heap slows the nodes down. Without it, the reports contain no allocations. */
  constructor(directory: string, { samplesHeap }: { readonly samplesHeap: boolean }) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true });
    // A thread that imported TypeScript would load the compiler, which needs megabytes of memory.
    const probe = join(directory, 'thread-probe.mjs');
    writeFileSync(probe, stripTypeScriptTypes(readFileSync(join(import.meta.dirname, 'thread-probe.ts'), 'utf8')));
    this.env = { NODE_OPTIONS: `--import=${pathToFileURL(probe).href}`, BENCH_SAMPLES_HEAP: String(samplesHeap) };
  }

  /** The environment variables of a CLI command. Allocations depend on the version of Node.js, so it uses this one. */
  get commandEnv(): Readonly<Record<string, string>> {
    return { ...this.env, BENCH_IS_COMMAND: 'true', PATH: dirname(process.execPath) + delimiter + process.env['PATH'] };
  }

  /** Returns what a command has counted until it exited. */
  ofCommand(pid: number): ThreadReport[] {
    const folder = join(this.#directory, String(pid));
    return readdirSync(folder).map((thread) => ({
      ...(JSON.parse(readFileSync(join(folder, thread), 'utf8')) as ThreadReport),
      thread: 'command',
    }));
  }

  /** Returns what the threads of the given processes count while `work` runs. */
  async during(pids: readonly number[], work: () => Promise<unknown>): Promise<ThreadReport[]> {
    const collect = async (): Promise<ThreadReport[][]> =>
      Promise.all(pids.map(async (pid) => threadReports<ThreadReport>(this.#directory, pid)));
    await collect();
    await work();
    return (await collect()).flat();
  }
}

// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Bytes in use after a full garbage collection. */
export interface LiveBytes {
  readonly heapBytes: number;
  /**
   * The memory allocated by RocksDB, SQLite, buffers and the runtime. It excludes free memory that the allocator
   * retains.
   */
  readonly mallocBytes: number;
}

/** One thread's report, written by heap-probe.ts. */
interface ThreadReport extends LiveBytes {
  readonly collections: number;
}

const pollMs = 100;
const timeoutMs = 60_000;

/** Measures the nodes' live allocations, so that neither garbage nor fragmentation is mistaken for a leak. */
export class LiveMemory {
  /** The environment variables with which the nodes must be started. */
  readonly env: Readonly<Record<string, string>>;
  readonly #directory: string;

  /** @param directory where the nodes' threads write their reports */
  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true });
    const addon = join(directory, 'malloc-probe.node');
    execFileSync('cc', ['-shared', '-fPIC', '-o', addon, join(import.meta.dirname, 'malloc-probe.c')]);
    const probe = new URL('heap-probe.ts', import.meta.url);
    this.env = { NODE_OPTIONS: `--import=${probe.href}`, SHORTLINK_SOAK_HEAPS: directory };
  }

  /** Returns the total live memory of the given processes. */
  async measure(pids: readonly number[]): Promise<LiveBytes> {
    let heapBytes = 0;
    let mallocBytes = 0;
    for (const pid of pids) {
      const threads = await this.#collect(pid);
      heapBytes += threads.reduce((sum, thread) => sum + thread.heapBytes, 0);
      // Each thread reports the malloc size of the whole process. The lowest value is the one measured after the last
      // thread's garbage collection.
      mallocBytes += Math.min(...threads.map((thread) => thread.mallocBytes));
    }
    return { heapBytes, mallocBytes };
  }

  async #collect(pid: number): Promise<readonly ThreadReport[]> {
    const before = this.#read(pid);
    process.kill(pid, 'SIGUSR2');
    const deadlineMs = performance.now() + timeoutMs;
    while (performance.now() < deadlineMs) {
      await sleep(pollMs);
      const threads = this.#read(pid).slice(0, before.length);
      if (threads.every(({ collections }, i) => collections > (before[i]?.collections ?? 0))) return threads;
    }
    throw new Error(`a thread of process ${pid} did not report a garbage collection in time`);
  }

  #read(pid: number): readonly ThreadReport[] {
    const directory = join(this.#directory, String(pid));
    return readdirSync(directory).map(
      (thread) => JSON.parse(readFileSync(join(directory, thread), 'utf8')) as ThreadReport,
    );
  }
}

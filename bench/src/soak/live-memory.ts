// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { threadReports } from '../machine/thread-reports.ts';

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
  readonly sequence: number;
}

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
      const threads = await threadReports<ThreadReport>(this.#directory, pid);
      heapBytes += threads.reduce((sum, thread) => sum + thread.heapBytes, 0);
      // Each thread reports the malloc size of the whole process. The lowest value is the one measured after the last
      // thread's garbage collection.
      mallocBytes += Math.min(...threads.map((thread) => thread.mallocBytes));
    }
    return { heapBytes, mallocBytes };
  }
}

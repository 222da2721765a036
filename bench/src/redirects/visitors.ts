// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

export interface Visits {
  readonly count: number;
  /** Number of requests that did not return a redirect. */
  readonly failed: number;
  readonly stale: number;
  readonly p99Ms: number;
  readonly slowestMs: number;
}

export const visitorThread = 'visitor';

/**
 * Repeatedly requests one link. It runs on its own thread, so the benchmark's other work does not affect its latencies.
 */
export class Visitor {
  readonly #thread: Worker;

  private constructor(thread: Worker) {
    this.#thread = thread;
  }

  /** Resolves after the warm-up visits, which are not counted. */
  static async start(url: string): Promise<Visitor> {
    const thread = new Worker(new URL('visitor-thread.ts', import.meta.url), { workerData: url, name: visitorThread });
    await once(thread, 'message');
    thread.unref();
    return new Visitor(thread);
  }

  /** Returns statistics for the visits since the previous call, or since the start if this is the first call. */
  async take(): Promise<Visits> {
    this.#thread.postMessage(undefined, []);
    const [visits] = (await once(this.#thread, 'message')) as [Visits];
    return visits;
  }

  async stop(): Promise<void> {
    await this.#thread.terminate();
  }
}

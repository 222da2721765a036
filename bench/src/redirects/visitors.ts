// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

export interface Visits {
  readonly count: number;
  /** Answers other than the redirect. */
  readonly failed: number;
  readonly stale: number;
  readonly p99Ms: number;
  readonly slowestMs: number;
}

export const visitorThread = 'visitor';

/** Follows one link again and again. It has a thread of its own, so that what else the benchmark does is no part of its times. */
export class Visitor {
  readonly #thread: Worker;

  private constructor(thread: Worker) {
    this.#thread = thread;
  }

  /** Resolves after its first visits, which do not count. */
  static async start(url: string): Promise<Visitor> {
    const thread = new Worker(new URL('visitor-thread.ts', import.meta.url), { workerData: url, name: visitorThread });
    await once(thread, 'message');
    thread.unref();
    return new Visitor(thread);
  }

  /** Returns the visits since the start or the last call. */
  async take(): Promise<Visits> {
    this.#thread.postMessage(undefined, []);
    const [visits] = (await once(this.#thread, 'message')) as [Visits];
    return visits;
  }

  async stop(): Promise<void> {
    await this.#thread.terminate();
  }
}

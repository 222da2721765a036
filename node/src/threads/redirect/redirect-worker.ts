// SPDX-License-Identifier: Apache-2.0
import type { Config } from '../../config/options.ts';
import type { DrainThreadCommand, DrainReport, RedirectThreadData } from '../shared/messages.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';

/** The main thread's handle on redirect-thread.ts. */
export class RedirectWorker {
  readonly #thread: WorkerThread<RedirectThreadData | DrainThreadCommand, DrainReport>;
  readonly #drained = Promise.withResolvers<void>();

  /** The thread loads its code, and then waits for `listen`. */
  constructor(config: Config, events: WorkerEvents) {
    const url = new URL('redirect-thread.ts', import.meta.url);
    const onReport = (): void => this.#drained.resolve();
    this.#thread = new WorkerThread({ url, name: 'redirect', data: { config }, onReport }, events);
  }

  /** Resolves once the thread is listening. Call it before any other method. */
  async listen(data: RedirectThreadData): Promise<void> {
    const ports = [data.engine, data.coldTier].filter((port) => port !== undefined);
    this.#thread.send(data, ports);
    return this.#thread.started();
  }

  /** Stops accepting connections, and resolves when the last one has closed. */
  async drain(): Promise<void> {
    this.#thread.send({ type: 'drain' });
    await this.#drained.promise;
  }

  async stop(): Promise<void> {
    return this.#thread.stop();
  }
}

// SPDX-License-Identifier: Apache-2.0
import type { Config } from '../../config/options.ts';
import type { HostTable } from '../../services/links/blocklist/host-table.ts';
import type { BlocklistCommand, DrainThreadCommand, DrainReport, RedirectThreadData } from '../shared/messages.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';

/** The main thread's handle on redirect-thread.ts. */
export class RedirectWorker {
  readonly #thread: WorkerThread<RedirectThreadData | DrainThreadCommand | BlocklistCommand, DrainReport>;
  readonly #drained = Promise.withResolvers<void>();
  /** The newest table that the thread lacks because it is not listening yet. */
  #blocklist: HostTable | undefined;
  #isListening = false;

  /** The thread loads its code, and then waits for `listen`. */
  constructor(config: Config, events: WorkerEvents) {
    const url = new URL('redirect-thread.ts', import.meta.url);
    const onReport = (): void => this.#drained.resolve();
    this.#thread = new WorkerThread({ url, name: 'redirect', data: { config }, onReport }, events);
  }

  /** Resolves once the thread is listening. Call it before `drain` and `stop`. */
  async listen(data: RedirectThreadData): Promise<void> {
    const ports = [data.engine, data.coldTier].filter((port) => port !== undefined);
    this.#thread.send({ ...data, blocklist: this.#blocklist }, ports);
    this.#blocklist = undefined;
    await this.#thread.started();
    this.#isListening = true;
    if (this.#blocklist !== undefined) this.useBlocklist(this.#blocklist);
  }

  useBlocklist(table: HostTable): void {
    this.#blocklist = this.#isListening ? undefined : table;
    if (this.#isListening) this.#thread.send({ type: 'useBlocklist', table });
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

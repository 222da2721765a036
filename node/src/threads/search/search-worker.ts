// SPDX-License-Identifier: Apache-2.0
// Starts the search thread on first use, so that an unused index costs no memory, CPU or disk space.
import { MessageChannel } from 'node:worker_threads';
import type { SearchEndpoint } from '../../ports/search-index.ts';
import type { SearchThreadData } from '../shared/messages.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';
import { connectSearch } from './connect-search.ts';

/** The main thread's handle on search-thread.ts. */
export class SearchWorker {
  readonly #connect: () => Omit<SearchThreadData, 'queries'>;
  readonly #events: WorkerEvents;
  #thread: WorkerThread<never> | undefined;
  #endpoint: SearchEndpoint | undefined;

  constructor(connect: () => Omit<SearchThreadData, 'queries'>, events: WorkerEvents) {
    this.#connect = connect;
    this.#events = events;
  }

  readonly query: SearchEndpoint = async (request, timeoutMs) => {
    this.#endpoint ??= this.#start();
    return this.#endpoint(request, timeoutMs);
  };

  async stop(): Promise<void> {
    // Report the index as unavailable from now on, because other nodes may still forward queries.
    this.#endpoint = async () => undefined;
    await this.#thread?.stop();
  }

  #start(): SearchEndpoint {
    const { port1, port2 } = new MessageChannel();
    const data: SearchThreadData = { ...this.#connect(), queries: port1 };
    const transfer = [data.engine, data.coldTier, data.queries].filter((port) => port !== undefined);
    const url = new URL('search-thread.ts', import.meta.url);
    this.#thread = new WorkerThread({ url, name: 'search', data, transfer }, this.#events);
    return connectSearch(port2);
  }
}

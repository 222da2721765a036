// SPDX-License-Identifier: Apache-2.0
// Starts the search thread on first use, so that an unused index costs no memory, CPU or disk space. A full index is
// opened at once, because only the thread reports its health.
import { existsSync } from 'node:fs';
import { MessageChannel } from 'node:worker_threads';
import { dataDirPaths, removeSearchIndex } from '../../adapters/system/data-dir.ts';
import type { Config } from '../../config/options.ts';
import type { SearchEndpoint } from '../../ports/search-index.ts';
import { measureIndexBudget } from '../shared/index-budget.ts';
import type { SearchThreadData } from '../shared/messages.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';
import { connectSearch } from './connect-search.ts';

const spaceCheckMs = 5000;

/** The main thread's handle on search-thread.ts. */
export class SearchWorker {
  readonly #connect: () => Omit<SearchThreadData, 'queries'>;
  readonly #events: WorkerEvents;
  /** Until the thread starts, nothing else would make the index of an earlier run give way. */
  readonly #spaceCheck: NodeJS.Timeout;
  #thread: WorkerThread<never> | undefined;
  #endpoint: SearchEndpoint | undefined;

  constructor(config: Config, connect: () => Omit<SearchThreadData, 'queries'>, events: WorkerEvents) {
    this.#connect = connect;
    this.#events = events;
    this.#spaceCheck = setInterval(() => {
      if (measureIndexBudget('search', config).mustGiveWay) removeSearchIndex(dataDirPaths(config.data.dir));
    }, spaceCheckMs).unref();
    if (existsSync(dataDirPaths(config.data.dir).searchFullFile)) this.#endpoint = this.#start();
  }

  readonly query: SearchEndpoint = async (request, timeoutMs) => {
    this.#endpoint ??= this.#start();
    return this.#endpoint(request, timeoutMs);
  };

  async stop(): Promise<void> {
    // Report the index as unavailable from now on, because other nodes may still forward queries.
    this.#endpoint = async () => undefined;
    clearInterval(this.#spaceCheck);
    await this.#thread?.stop();
  }

  #start(): SearchEndpoint {
    clearInterval(this.#spaceCheck);
    const { port1, port2 } = new MessageChannel();
    const data: SearchThreadData = { ...this.#connect(), queries: port1 };
    const transfer = [data.engine, data.coldTier, data.queries].filter((port) => port !== undefined);
    const url = new URL('search-thread.ts', import.meta.url);
    this.#thread = new WorkerThread({ url, name: 'search', data, transfer }, this.#events);
    return connectSearch(port2);
  }
}

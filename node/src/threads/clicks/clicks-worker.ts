// SPDX-License-Identifier: Apache-2.0
// Starts the clicks thread at the first visit that must be counted, at the first query, or once a shard that this node
// leads has clicks to fold. Visits wait in their queues until the thread is running.
import { existsSync } from 'node:fs';
import { MessageChannel } from 'node:worker_threads';
import { ServiceError } from '@shortlink/common/errors.ts';
import { dataDirPaths, removeClickIndex } from '../../adapters/system/data-dir.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import type { Config } from '../../config/options.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { connectCalls } from '../../engine/client/calls.ts';
import type { Caller } from '../../engine/client/calls.ts';
import type { Shards } from '../../ports/shards.ts';
import { newVisitMemory, VisitQueue } from '../../servers/redirect/visit-queue.ts';
import { countsClicks } from '../../services/analytics/clicks/click-policy.ts';
import { foldRoundMinMs, needsFolder } from '../../services/analytics/clicks/fold/click-folder.ts';
import type { ClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import type { ShardPorts } from '../shared/connect-shards.ts';
import type { ClicksThreadCommand, ClicksThreadData, EngineShares } from '../shared/messages.ts';
import { callTime, portChannel, soon } from '../shared/port-channel.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';

const callLimit = { name: 'click statistics', maxPending: 256 };

/** The main thread's handle on clicks-thread.ts. */
export class ClicksWorker {
  /** The memory of one VisitQueue per redirect thread. The operating system allocates its pages on first use. */
  readonly visits: readonly SharedArrayBuffer[];
  readonly #config: Config;
  readonly #connect: () => ShardPorts & { readonly shares: EngineShares };
  readonly #events: WorkerEvents;
  readonly #queues: readonly VisitQueue[];
  #thread: WorkerThread<ClicksThreadCommand> | undefined;
  #caller: Caller<ClickReader> | undefined;
  #foldCheck: NodeJS.Timeout | undefined;
  #isCounting = false;
  #isShuttingDown = false;
  #isStopped = false;

  constructor(config: Config, connect: () => ShardPorts & { readonly shares: EngineShares }, events: WorkerEvents) {
    this.visits = Array.from({ length: config.redirect.threads }, () => newVisitMemory(config.clicks.queueBytes));
    this.#config = config;
    this.#connect = connect;
    this.#events = events;
    this.#queues = this.visits.map((memory) => new VisitQueue(memory));
    if (config.clicks.indexBytes === 0) removeClickIndex(dataDirPaths(config.data.dir));
    void Promise.race(this.#queues.map(async (queue) => queue.whenReadable())).then(() => this.#startIfNeeded());
  }

  readonly reader: ClickReader = {
    totals: async (series, options) => this.#start().callBefore(options, 'totals', series, options),
    sum: async (query, options) => this.#start().callBefore(options, 'sum', query, options),
    selection: async (query, options) => this.#start().callBefore(options, 'selection', query, options),
    combinations: async (query, options) => this.#start().callBefore(options, 'combinations', query, options),
    lastVisits: async (query, options) => this.#start().callBefore(options, 'lastVisits', query, options),
    linkSeries: async (query, options) => this.#start().callBefore(options, 'linkSeries', query, options),
  };

  /** Other nodes commit clicks to the shards that this node leads, so it must fold them even if it has no visits. */
  startForFolds(shards: Shards, onError: (error: unknown) => void): void {
    const { foldMs, keepDays } = this.#config.clicks;
    const check = async (): Promise<void> => {
      // An existing click index must erase purged links, even if this node serves no more reports.
      const hasIndex = existsSync(dataDirPaths(this.#config.data.dir).clickIndex);
      const isNeeded = hasIndex || (await needsFolder({ shards, clock: systemClock }, keepDays));
      if (isNeeded && !this.#isShuttingDown && !this.#isStopped) this.#start();
    };
    if (this.#thread !== undefined) return;
    this.#foldCheck = setInterval(() => void check().catch(onError), Math.min(foldMs, foldRoundMinMs)).unref();
  }

  onMap(map: ClusterMap): void {
    this.#isCounting = countsClicks(this.#config.clicks.enabled, map);
    this.#startIfNeeded();
  }

  beginShutdown(): void {
    this.#isShuttingDown = true;
    this.#thread?.send({ type: 'beginShutdown' });
  }

  /** Commits the remaining visits. Call it after the redirect threads have drained, and before the engine stops. */
  async stop(): Promise<void> {
    this.#startIfNeeded();
    this.#isStopped = true;
    clearInterval(this.#foldCheck);
    await this.#thread?.stop();
  }

  #startIfNeeded(): void {
    if (this.#thread !== undefined || this.#isStopped || !this.#isCounting) return;
    // Normally, the thread starts at the first visit. If `redirect.countryFile` is set, start the thread immediately,
    // so that an unusable file is reported at startup.
    if (this.#config.redirect.countryFile !== '' || this.#queues.some((queue) => !queue.isEmpty)) this.#start();
  }

  #start(): Caller<ClickReader> {
    if (this.#isStopped) throw new ServiceError('unavailable', 'the node is shutting down');
    if (this.#caller !== undefined) return this.#caller;
    clearInterval(this.#foldCheck);
    const { port1: queries, port2 } = new MessageChannel();
    const data: ClicksThreadData = { ...this.#connect(), config: this.#config, visits: this.visits, queries };
    const transfer = [data.engine, data.coldTier, queries].filter((port) => port !== undefined);
    const url = new URL('clicks-thread.ts', import.meta.url);
    this.#thread = new WorkerThread({ url, name: 'clicks', data, transfer }, this.#events);
    if (this.#isShuttingDown) this.beginShutdown();
    return (this.#caller = connectCalls<ClickReader>(portChannel(port2), soon, { ...callLimit, ...callTime }));
  }
}

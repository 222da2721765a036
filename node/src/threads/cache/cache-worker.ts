// SPDX-License-Identifier: Apache-2.0
// Starts the cache thread when it is first needed, either to serve Redis clients or because the cluster has a cache.
import { MessageChannel } from 'node:worker_threads';
import { ServiceError } from '@shortlink/common/errors.ts';
import { connectCalls } from '../../engine/client/calls.ts';
import type { Caller } from '../../engine/client/calls.ts';
import type { CacheExecutor } from '../../services/data/caches/cache-node.ts';
import { atOnce, callTime, portChannel } from '../shared/port-channel.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';
import type { CacheThreadCommand, CacheReport, CacheThreadData } from './cache-messages.ts';

const limit = { name: 'cache', maxPending: 4096 };

/** The main thread's handle on cache-thread.ts. */
export class CacheWorker {
  readonly #connect: () => Omit<CacheThreadData, 'calls'>;
  readonly #events: WorkerEvents;
  readonly #handedOver = Promise.withResolvers<void>();
  readonly #drained = Promise.withResolvers<void>();
  #thread: WorkerThread<CacheThreadCommand, CacheReport> | undefined;
  #caller: Caller<{ execute: CacheExecutor }> | undefined;
  #isLeaving = false;

  constructor(connect: () => Omit<CacheThreadData, 'calls'>, events: WorkerEvents) {
    this.#connect = connect;
    this.#events = events;
  }

  /** Resolves once the thread is running. Does nothing if the node is shutting down. */
  async start(): Promise<void> {
    if (this.#thread === undefined && !this.#isLeaving) {
      const { port1, port2 } = new MessageChannel();
      this.#caller = connectCalls(portChannel(port2), atOnce, { ...limit, ...callTime });
      const data: CacheThreadData = { ...this.#connect(), calls: port1 };
      const transfer = [data.engine, data.coldTier, data.channel, data.rooms, port1].filter(
        (port) => port !== undefined,
      );
      const url = new URL('cache-thread.ts', import.meta.url);
      const onReport = (report: CacheReport): void =>
        (report.type === 'drained' ? this.#drained : this.#handedOver).resolve();
      this.#thread = new WorkerThread({ url, name: 'cache', data, transfer, onReport }, this.#events);
    }
    await this.started();
  }

  /** Waits for the thread to finish starting. Resolves immediately if it was never started. */
  async started(): Promise<void> {
    await this.#thread?.started();
  }

  readonly execute: CacheExecutor = async (batch, options) => {
    void this.start();
    if (this.#caller === undefined) throw new ServiceError('unavailable', 'the node is shutting down');
    return this.#caller.callBefore(options, 'execute', batch, options);
  };

  /** Moves this node's caches to other nodes. The thread continues to forward requests. */
  async handOver(timeoutMs: number): Promise<void> {
    this.#isLeaving = true;
    this.#thread?.send({ type: 'handOver', timeoutMs });
    if (this.#thread !== undefined) await this.#handedOver.promise;
  }

  /** Resolves when all Redis clients are disconnected. */
  async drain(): Promise<void> {
    this.#thread?.send({ type: 'drain' });
    if (this.#thread !== undefined) await this.#drained.promise;
  }

  async stop(): Promise<void> {
    this.#isLeaving = true;
    await this.#thread?.stop();
  }
}

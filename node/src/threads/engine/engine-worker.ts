// SPDX-License-Identifier: Apache-2.0
// Starts and stops the engine thread, and detects when it hangs.
import type { MessagePort } from 'node:worker_threads';
import { RocksKeeper } from '../../adapters/rocksdb/rocks-keeper.ts';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import type { Config } from '../../config/options.ts';
import type { EngineHealth } from '../../engine/contract/engine-api.ts';
import type { ChannelService } from '../../ports/node-channel.ts';
import type { EngineThreadCommand, EngineReport, EngineStart, EngineThreadData } from '../shared/messages.ts';
import { WorkerThread } from '../shared/worker-thread.ts';
import type { WorkerEvents } from '../shared/worker-thread.ts';

/**
 * The liveness probe fails if the engine sends no report for this long. The limit exceeds the time needed to open a
 * large database. If a disk hangs for longer, a restart on another machine is justified.
 */
const liveLimitMs = 60_000;
/**
 * The node becomes unready after this long without a report from the engine, which normally reports every second. On a
 * healthy disk no turn takes this long, even if it installs a snapshot.
 */
const readyLimitSeconds = 10;
const hanging: EngineHealth = {
  ready: false,
  waitingFor: 'the stalled storage engine to respond',
};

/** The main thread's handle on the engine thread. */
export class EngineWorker {
  readonly #thread: WorkerThread<EngineThreadCommand, EngineReport>;
  readonly #keeper: RocksKeeper;
  readonly #started = Promise.withResolvers<EngineStart>();
  readonly #drained = Promise.withResolvers<void>();
  #hasStarted = false;
  #health: EngineHealth = { ready: false, waitingFor: 'the store to open' };
  #lastReportAtMs = performance.now();
  #silentSeconds = 0;
  #onHealth: (() => void) | undefined;

  /** @param openFiles the process's open file limit */
  constructor(config: Config, openFiles: number, events: WorkerEvents) {
    const onMetrics: WorkerEvents['onMetrics'] = (metrics) => {
      this.#recordActivity();
      events.onMetrics(metrics);
    };
    this.#keeper = new RocksKeeper(dataDirPaths(config.data.dir).store);
    const data: EngineThreadData = { config, openFiles, keeper: this.#keeper.pointer };
    this.#thread = new WorkerThread<EngineThreadCommand, EngineReport>(
      {
        url: new URL('engine-thread.ts', import.meta.url),
        name: 'engine',
        data,
        onReport: (report) => this.#onReport(report),
      },
      { ...events, onMetrics },
    );
  }

  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** Returns false if the engine thread has been silent for too long, which means it is stuck in a write or a loop. */
  isLive(): boolean {
    return performance.now() - this.#lastReportAtMs < liveLimitMs;
  }

  get health(): EngineHealth {
    return this.#silentSeconds > readyLimitSeconds ? hanging : this.#health;
  }

  /**
   * Call once per second after the engine has started. Silence is measured by counting these calls instead of by clock
   * time, so a stall of the whole process counts as only one second.
   */
  countSecond(): void {
    this.#silentSeconds++;
    this.#onHealth?.();
  }

  /** Sets the function that is called whenever `health` may have changed. */
  onHealth(listener: () => void): void {
    this.#onHealth = listener;
  }

  /** Resolves once RocksDB is open and the peer port is listening. */
  async started(): Promise<EngineStart> {
    return this.#started.promise;
  }

  /** Opens a channel to the engine for another thread. */
  connect(): MessagePort {
    return this.#thread.connect((port) => ({ type: 'serve', port }));
  }

  /** Returns the port on which searches from other nodes arrive. */
  connectSearch(): MessagePort {
    return this.#thread.connect((port) => ({ type: 'search', port }));
  }

  /**
   * Returns the port through which `service` exchanges messages with other nodes (see `NodeChannel`). Call this method
   * once for each service.
   */
  connectChannel(service: ChannelService): MessagePort {
    return this.#thread.connect((port) => ({ type: 'channel', service, port }));
  }

  /** Makes the engine use this port to read rows from chunks. */
  useColdTier(port: MessagePort): void {
    this.#thread.send({ type: 'coldTier', port }, [port]);
  }

  /** Transfers leadership of this node's Raft groups. Gives up after `timeoutMs`. */
  async drain(timeoutMs: number): Promise<void> {
    this.#thread.send({ type: 'drain', timeoutMs });
    await this.#drained.promise;
  }

  /** Flushes and closes RocksDB. All other threads must have stopped using its handle. */
  async stop(): Promise<void> {
    return this.#thread.stop();
  }

  #recordActivity(): void {
    this.#lastReportAtMs = performance.now();
    this.#silentSeconds = 0;
  }

  #onReport(report: EngineReport): void {
    this.#recordActivity();
    switch (report.type) {
      case 'opened':
        this.#hasStarted = true;
        return this.#started.resolve(report.start);
      case 'health':
        this.#health = report.health;
        return this.#onHealth?.();
      case 'drained':
        return this.#drained.resolve();
    }
  }
}

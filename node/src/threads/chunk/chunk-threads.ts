// SPDX-License-Identifier: Apache-2.0
import { MessageChannel } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import type { RocksHandle } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import type { Config } from '../../config/options.ts';
import type { MetricsReport } from '../../telemetry/local-metrics.ts';
import { ColdWorker } from '../cold/cold-worker.ts';
import type { ChunkBuilderData, ChunkThreadCommand, ChunkReport } from '../shared/messages.ts';
import { WorkerThread } from '../shared/worker-thread.ts';

export interface ChunkThreadsOptions {
  readonly config: Config;
  readonly handle: RocksHandle;
  readonly nodeId: string;
  /** Opens a channel to the engine. */
  readonly connectEngine: () => MessagePort;
  readonly onMetrics: (thread: string, metrics: MetricsReport) => void;
  /** Receives warnings for operators about problems that do not stop the node from serving. */
  readonly onNotice: (message: string | undefined) => void;
  readonly onFatal: (message: string) => void;
}

/**
 * The main thread's handle on the two cold-tier threads: the chunk thread builds chunks, and the cold thread reads
 * them. They are separate because building a chunk takes seconds of CPU time, which must not delay reads.
 */
export class ChunkThreads {
  readonly #builder: WorkerThread<ChunkThreadCommand, ChunkReport>;
  readonly #reader: ColdWorker;
  readonly #checkpointed = Promise.withResolvers<string | undefined>();

  constructor({ connectEngine, onMetrics, onNotice, onFatal, ...node }: ChunkThreadsOptions) {
    const { port1, port2 } = new MessageChannel();
    this.#reader = new ColdWorker({ ...node, copies: port1 }, connectEngine, {
      onFatal,
      onMetrics: (metrics) => onMetrics('cold', metrics),
    });
    const data: ChunkBuilderData = { ...node, engine: connectEngine(), copies: port2, coldTier: this.connect() };
    this.#builder = new WorkerThread<ChunkThreadCommand, ChunkReport>(
      {
        url: new URL('chunk-thread.ts', import.meta.url),
        name: 'chunk',
        data,
        transfer: [data.engine, data.copies, data.coldTier],
        onReport: (report) => {
          if (report.type === 'hasChunks') this.#reader.start();
          else if (report.type === 'checkpointed') this.#checkpointed.resolve(report.failure);
          else onNotice(report.message);
        },
      },
      { onFatal, onMetrics: (metrics) => onMetrics('chunk', metrics) },
    );
  }

  async started(): Promise<void> {
    await Promise.all([this.#reader.started(), this.#builder.started()]);
  }

  async preloaded(): Promise<void> {
    await this.#reader.preloaded();
  }

  /** Opens a channel through which another thread can read rows from chunks. */
  connect(): MessagePort {
    return this.#reader.connect();
  }

  /** Opens a channel through which another thread can request garbage collections and scrubs. */
  connectMaintenance(): MessagePort {
    return this.#builder.connect((port) => ({ type: 'maintenance', port }));
  }

  /** Opens a channel through which another thread can request backups. */
  connectBackups(): MessagePort {
    return this.#builder.connect((port) => ({ type: 'backups', port }));
  }

  /** Waits until the object store has this node's writes. Returns the reason if it may not. Call it only once. */
  async finalCheckpoints(timeoutMs: number): Promise<string | undefined> {
    this.#builder.send({ type: 'checkpoint', timeoutMs });
    return this.#checkpointed.promise;
  }

  /** Stops both threads. All other threads must have stopped reading from chunks. */
  async stop(): Promise<void> {
    await Promise.all([this.#builder.stop(), this.#reader.stop()]);
  }
}

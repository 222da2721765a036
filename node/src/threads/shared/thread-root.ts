// SPDX-License-Identifier: Apache-2.0
// Starts and stops the components of a worker thread, and reports its metrics and failures to the main thread.
import { flushCompileCache } from 'node:module';
import { getHeapStatistics } from 'node:v8';
import { parentPort, workerData } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import type { Logger } from 'pino';
import { newLogger } from '../../adapters/system/logger.ts';
import { allowSlowConnections } from '../../config/connection-attempts.ts';
import type { Config } from '../../config/options.ts';
import { StoreCorruptError } from '../../ports/kv-engine.ts';
import { watchEventLoop } from '../../telemetry/event-loop.ts';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import type { ThreadName } from '../../telemetry/metrics.ts';
import { startCollector } from '../memory/collector.ts';
import type { CommonReport, StopThreadCommand } from './messages.ts';
import { startFailure } from './start-failure.ts';

export interface ThreadRootOptions {
  /** Returns true if a fatal error's message is enough for operators, so that its stack trace can be omitted. */
  readonly needsNoStack?: (error: Error) => boolean;
}

const guide = 'see "Replace a lost or corrupt volume" in docs/operations/node-failure.md';
const rejoin = 'If other nodes have a leader for every shard, start this node with an empty volume instead';

/**
 * The shared scaffolding of every worker thread: a logger, metrics, reports to the main thread, and shutdown in reverse
 * start order. `WorkerThread` is its counterpart on the main thread.
 */
export class ThreadRoot<Data extends { readonly config: Config }, Order, Report = never> {
  readonly data: Data;
  readonly logger: Logger;
  readonly metrics: LocalMetrics = new LocalMetrics();
  /** The started components. `stop` disposes them in reverse order. */
  readonly parts: AsyncDisposableStack = new AsyncDisposableStack();
  readonly #main = defined(parentPort, 'the port to the main thread');
  readonly #name: ThreadName;

  readonly #needsNoStack: (error: Error) => boolean;

  constructor(name: ThreadName, { needsNoStack = () => false }: ThreadRootOptions = {}) {
    this.data = workerData as Data;
    const { log, node } = this.data.config;
    startCollector({ thread: name, limitBytes: node.memoryBytes }, this.metrics);
    allowSlowConnections();
    this.#name = name;
    this.#needsNoStack = needsNoStack;
    this.logger = newLogger({ ...log, node: node.name, thread: name });
  }

  /** Waits for data that did not exist yet when the thread was created. Call it before `run`. */
  async firstMessage(): Promise<unknown> {
    return new Promise((resolve) => void this.#main.once('message', resolve));
  }

  /** Sends a thread-specific report to the main thread. */
  report(report: Report): void {
    this.#main.postMessage(report);
  }

  /** Makes the process exit with this error. */
  readonly fatal = (error: unknown): void => {
    this.#send({ type: 'fatal', message: withRecoveryAdvice(this.#textOf(error), error, this.data.config) });
  };

  readonly #startFailed = (error: unknown): void => {
    this.#send({ type: 'fatal', message: withRecoveryAdvice(startFailure(error), error, this.data.config) });
  };

  /** Runs `start`, which returns a command handler. Every command except `stop` is then passed to that handler. */
  run(start: () => Promise<(command: Order) => void>): void {
    start().then((onCommand) => {
      // Node.js saves compiled code only on a clean exit. Without this flush, a node that is always killed would
      // recompile everything on each start.
      flushCompileCache();
      this.#send({ type: 'started' });
      this.#main.on('message', (command: Order | StopThreadCommand) => {
        if (isStop(command)) void this.#stop();
        else onCommand(command);
      });
    }, this.#startFailed);
  }

  /**
   * Reports metrics at this interval, and once more when the thread stops. `collect` updates them before each periodic
   * report.
   */
  reportMetrics(intervalMs: number, collect: () => void = () => {}): void {
    const loop = watchEventLoop(this.#name, this.metrics);
    const report = (): void => {
      this.metrics.set('shortlink_node_heap_bytes', getHeapStatistics().total_physical_size, { thread: this.#name });
      loop.publish();
      collect();
      this.#send({ type: 'metrics', metrics: this.metrics.report() });
    };
    const timer = setInterval(report, intervalMs);
    this.parts.defer(() => {
      clearInterval(timer);
      this.#send({ type: 'metrics', metrics: this.metrics.report() });
    });
  }

  #textOf(error: unknown): string {
    if (!(error instanceof Error)) return String(error);
    return this.#needsNoStack(error) ? error.message : (error.stack ?? error.message);
  }

  async #stop(): Promise<void> {
    try {
      await this.parts.disposeAsync();
      this.#send({ type: 'stopped' });
    } catch (error) {
      this.fatal(error);
    }
  }

  #send(report: CommonReport): void {
    this.#main.postMessage(report);
  }
}

function isStop(command: unknown): command is StopThreadCommand {
  return typeof command === 'object' && command !== null && 'type' in command && command.type === 'stop';
}

/**
 * Adds the recovery that loses the least to the message of a corrupt database. The list of members is in that database,
 * and a cluster may have grown or shrunk since it was configured, so the advice covers both cases.
 */
function withRecoveryAdvice(message: string, error: unknown, { objectStore }: Config): string {
  if (!(error instanceof StoreCorruptError)) return message;
  const restore =
    objectStore.url === ''
      ? 'keep data.dir, which is the only copy because objectStore.url is not set'
      : 'do not delete its data: run "shortlink cluster rebuild-volume --replace" with its configuration, which ' +
        'restores the newest intact data and keeps the damaged files';
  return `${message}. If this is the only node, ${restore}. ${rejoin}; ${guide}`;
}

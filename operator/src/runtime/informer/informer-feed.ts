// SPDX-License-Identifier: Apache-2.0
import type { KubeObject, Resource } from '../../ports/kube-api.ts';
import type { Logger } from '../../ports/logger.ts';
import type { RuntimeMetrics } from '../metrics.ts';
import type { Change } from './object-cache.ts';

/** Receives the keys that a change affects. */
export interface ChangeSink {
  /** Returns the keys that a change of this object affects. It is called with the old and the new state. */
  keysOf(object: KubeObject): readonly string[];
  /** Queues the key for reconciliation. */
  add(key: string): void;
}

/** Observes the changes of a cache in their order, before keys are queued. */
export interface ChangeObserver {
  observe(change: Change): void;
  /** A complete list was read. It contains everything that was written before its number, `startedAt`, was assigned. */
  observeList(startedAt: number): void;
}

/**
 * Passes the changes of cached objects on to the queue of the controller (a sink) and to observers. Errors of a
 * listener are counted, and do not affect the informer.
 */
export class InformerFeed {
  readonly #resource: Resource;
  readonly #metrics: RuntimeMetrics;
  readonly #logger: Logger;
  readonly #sinks: ChangeSink[] = [];
  readonly #observers: ChangeObserver[] = [];
  #lists = 0;

  constructor(resource: Resource, metrics: RuntimeMetrics, logger: Logger) {
    this.#resource = resource;
    this.#metrics = metrics;
    this.#logger = logger;
  }

  /** Adds a queue that receives the keys of every change. Call it before the informer runs. */
  addSink(sink: ChangeSink): void {
    this.#sinks.push(sink);
  }

  addObserver(observer: ChangeObserver): void {
    this.#observers.push(observer);
  }

  /** Number of lists that have begun so far. A list with a higher number begins later than now. */
  get listsStarted(): number {
    return this.#lists;
  }

  /** @returns the number of the list that begins now. */
  listStarts(): number {
    this.#lists++;
    return this.#lists;
  }

  listed(startedAt: number): void {
    for (const observer of this.#observers) this.#guard(() => observer.observeList(startedAt));
  }

  publish(change: Change): void {
    for (const observer of this.#observers) this.#guard(() => observer.observe(change));
    const objects = change.type === 'updated' ? [change.previous, change.object] : [change.object];
    for (const sink of this.#sinks) {
      // Each state is mapped on its own: if the mapping of the old one fails, the new one is still mapped.
      for (const object of objects) {
        this.#guard(() => {
          for (const key of sink.keysOf(object)) sink.add(key);
        });
      }
    }
  }

  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      const resource = this.#resource.plural;
      this.#metrics.add('shortlink_operator_informer_listener_errors_total', 1, { resource });
      this.#logger.error('internal error in an informer event handler', { resource, error });
    }
  }
}

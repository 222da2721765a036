// SPDX-License-Identifier: Apache-2.0
import { AggregatorRegistry, Registry } from 'prom-client';
import { metricsAtZero, snapshotOfReport } from './local-metrics.ts';
import type { LocalMetrics, MetricsReport } from './local-metrics.ts';
import { nodeMetrics } from './metrics.ts';
import { processMetrics } from './process-metrics.ts';
import type { CounterName } from './sink.ts';

/** Merges the metrics of all threads of the process into one page for Prometheus. */
export class MetricsHub {
  readonly #local: LocalMetrics;
  readonly #process = processMetrics();
  readonly #atZero = metricsAtZero();
  readonly #latest = new Map<string, MetricsReport>();
  /** The final metrics of threads that have exited, kept because counters must never decrease. */
  readonly #ended: MetricsReport[] = [];

  constructor(local: LocalMetrics) {
    this.#local = local;
  }

  readonly contentType: string = Registry.PROMETHEUS_CONTENT_TYPE;

  /** Replaces the metrics of a thread. Threads send them about once a second. */
  update(thread: string, report: MetricsReport): void {
    this.#latest.set(thread, report);
  }

  /** Call when a thread has exited. Drops its gauges and keeps its counters. */
  end(thread: string): void {
    const last = this.#latest.get(thread);
    if (last !== undefined) this.#ended.push(last.filter(({ name }) => nodeMetrics[name].type !== 'gauge'));
    this.#latest.delete(thread);
  }

  /** Returns the sum of a counter over all threads and labels. */
  total(counter: CounterName): number {
    return [this.#local.report(), ...this.#latest.values(), ...this.#ended]
      .flatMap((report) => report.find(({ name }) => name === counter)?.series ?? [])
      .reduce((sum, { value }) => sum + value, 0);
  }

  /** Returns all metrics in the Prometheus text format. `readiness` is the current state of `/readyz`. */
  async render(readiness?: { readonly ready: boolean }): Promise<string> {
    if (readiness !== undefined) this.#local.set('shortlink_node_ready', readiness.ready ? 1 : 0);
    const ofWorkers = [...this.#latest.values(), ...this.#ended].map(snapshotOfReport);
    const snapshots = [this.#atZero, this.#local.snapshot(), ...ofWorkers];
    const ofThreads = await AggregatorRegistry.aggregate(snapshots).metrics();
    // Append the process metrics without aggregating them, because aggregation would drop the process start time.
    return `${ofThreads}\n${await this.#process.metrics()}`;
  }
}

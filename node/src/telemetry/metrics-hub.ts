// SPDX-License-Identifier: Apache-2.0
import { AggregatorRegistry, Registry } from 'prom-client';
import { metricsAtZero, snapshotOfReport } from './local-metrics.ts';
import type { LocalMetrics, MetricsReport } from './local-metrics.ts';
import { nodeMetrics } from './metrics.ts';
import { processMetrics } from './process-metrics.ts';

/** Merges the metrics of all threads of the process into one page for Prometheus. */
export class MetricsHub {
  readonly #local: LocalMetrics;
  readonly #process = processMetrics();
  readonly #atZero = metricsAtZero();
  readonly #latest = new Map<string, MetricsReport>();
  /** Last metrics of threads that have ended, because counters must never fall. */
  readonly #ended: MetricsReport[] = [];

  constructor(local: LocalMetrics) {
    this.#local = local;
  }

  readonly contentType: string = Registry.PROMETHEUS_CONTENT_TYPE;

  /** Replaces the metrics of a thread. Threads send them about once a second. */
  update(thread: string, report: MetricsReport): void {
    this.#latest.set(thread, report);
  }

  /** To be called when a thread has ended: drops its gauges and keeps its counters. */
  end(thread: string): void {
    const last = this.#latest.get(thread);
    if (last !== undefined) this.#ended.push(last.filter(({ name }) => nodeMetrics[name].type !== 'gauge'));
    this.#latest.delete(thread);
  }

  /** Returns all metrics in the text format of Prometheus. `readiness` is what /readyz says at this moment. */
  async render(readiness?: { readonly ready: boolean; readonly writable: boolean }): Promise<string> {
    if (readiness !== undefined) {
      this.#local.set('shortlink_node_ready', readiness.ready ? 1 : 0);
      this.#local.set('shortlink_node_writable', readiness.writable ? 1 : 0);
    }
    const ofWorkers = [...this.#latest.values(), ...this.#ended].map(snapshotOfReport);
    const snapshots = [this.#atZero, this.#local.snapshot(), ...ofWorkers];
    const ofThreads = await AggregatorRegistry.aggregate(snapshots).metrics();
    // Metrics of the process are not aggregated, because that would drop its start time.
    return `${ofThreads}\n${await this.#process.metrics()}`;
  }
}

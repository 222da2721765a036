// SPDX-License-Identifier: Apache-2.0
import { labelCombinations } from '@shortlink/common/admin/metric-table.ts';
import type { MetricDefinition } from '@shortlink/common/admin/metric-table.ts';
import { nodeMetrics } from './metrics.ts';
import type { NodeMetrics } from './metrics.ts';
import type { LabelArguments, MetricsSink } from './sink.ts';

/** One value of a time series, in prom-client's JSON format. */
export interface MetricValue {
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
  /** For histograms, the name of the bucket, sum or count series. */
  readonly metricName?: string;
}

/** One metric of one thread, in prom-client's JSON format. */
export interface MetricSnapshot {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly aggregator: 'sum' | 'max';
  readonly values: readonly MetricValue[];
}

export type MetricsSnapshot = readonly MetricSnapshot[];

/**
 * Returns a zero value for every counter and histogram series with a fixed label set. Prometheus detects an increase
 * only if it has already scraped the series.
 */
export function metricsAtZero(): MetricsSnapshot {
  const table = Object.entries<MetricDefinition>(nodeMetrics).filter(([, { type }]) => type !== 'gauge');
  return table.map(([name, definition]) => {
    const series = labelCombinations(definition).map((labels) => ({ labels, value: 0, bucketCounts: [] }));
    return snapshotOf(name, definition, series);
  });
}

type Labels = Readonly<Record<string, string | number>>;

/** All series of one metric on one thread, as plain data for `postMessage`. */
export interface MetricReport {
  readonly name: keyof NodeMetrics;
  readonly series: readonly Series[];
}

/**
 * The metrics that a thread sends to the main thread. Histogram bucket labels (`le`) are omitted and added only at
 * scrape time, because the histograms have about a thousand buckets in total.
 */
export type MetricsReport = readonly MetricReport[];

interface Series {
  readonly labels: Labels;
  /** The value of a counter or gauge, or the sum of a histogram. */
  value: number;
  /** Number of values in each bucket of a histogram; the last bucket has no upper bound. */
  readonly bucketCounts: number[];
}

/** Stores the metrics of one thread. */
export class LocalMetrics implements MetricsSink {
  readonly #series = new Map<keyof NodeMetrics, Map<string, Series>>();

  add<N extends keyof NodeMetrics>(name: N, value: number, ...labels: LabelArguments<N>): void {
    this.#seriesOf(name, labels[0]).value += value;
  }

  set<N extends keyof NodeMetrics>(name: N, value: number, ...labels: LabelArguments<N>): void {
    this.#seriesOf(name, labels[0]).value = value;
  }

  observe<N extends keyof NodeMetrics>(name: N, value: number, ...labels: LabelArguments<N>): void {
    this.observeMany(name, value, 1, ...labels);
  }

  observeMany<N extends keyof NodeMetrics>(name: N, value: number, times: number, ...labels: LabelArguments<N>): void {
    const definition: MetricDefinition = nodeMetrics[name];
    if (definition.type !== 'histogram') return;
    const series = this.#seriesOf(name, labels[0]);
    let bucket = 0;
    while (bucket < definition.buckets.length && value > (definition.buckets[bucket] ?? 0)) bucket++;
    while (series.bucketCounts.length <= definition.buckets.length) series.bucketCounts.push(0);
    series.bucketCounts[bucket] = (series.bucketCounts[bucket] ?? 0) + times;
    series.value += value * times;
  }

  remove<N extends keyof NodeMetrics>(name: N, ...labels: LabelArguments<N>): void {
    this.#series.get(name)?.delete(keyOf(labels[0]));
  }

  /** Returns all metrics. Counters and histograms are cumulative since the thread started. */
  report(): MetricsReport {
    return [...this.#series].map(([name, series]) => ({ name, series: [...series.values()] }));
  }

  /** Returns all metrics in prom-client's format. */
  snapshot(): MetricsSnapshot {
    return snapshotOfReport(this.report());
  }

  #seriesOf(name: keyof NodeMetrics, labels: Labels | undefined): Series {
    let byKey = this.#series.get(name);
    if (byKey === undefined) {
      byKey = new Map();
      this.#series.set(name, byKey);
    }
    const key = keyOf(labels);
    let series = byKey.get(key);
    if (series === undefined) {
      series = { labels: labels ?? {}, value: 0, bucketCounts: [] };
      byKey.set(key, series);
    }
    return series;
  }
}

/**
 * Callers must pass a metric's labels in a consistent order. A different order creates a duplicate series, and the
 * duplicates are merged at scrape time.
 */
function keyOf(labels: Labels | undefined): string {
  return labels === undefined ? '' : Object.values(labels).join('\u0000');
}

export function snapshotOfReport(report: MetricsReport): MetricsSnapshot {
  return report.map(({ name, series }) => snapshotOf(name, nodeMetrics[name], series));
}

function snapshotOf(name: string, definition: MetricDefinition, series: readonly Series[]): MetricSnapshot {
  const { help, type } = definition;
  const aggregator = definition.type === 'gauge' ? definition.merge : 'sum';
  const values =
    definition.type === 'histogram'
      ? series.flatMap((one) => histogramValues(name, definition.buckets, one))
      : series.map(({ labels, value }) => ({ labels, value }));
  return { name, help, type, aggregator, values };
}

function histogramValues(
  name: string,
  buckets: readonly number[],
  { labels, value, bucketCounts }: Series,
): MetricValue[] {
  let count = 0;
  const values: MetricValue[] = [];
  for (const [i, le] of [...buckets, '+Inf'].entries()) {
    count += bucketCounts[i] ?? 0;
    values.push({ labels: { le, ...labels }, value: count, metricName: `${name}_bucket` });
  }
  values.push({ labels, value, metricName: `${name}_sum` }, { labels, value: count, metricName: `${name}_count` });
  return values;
}

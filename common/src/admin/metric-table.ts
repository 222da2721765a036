// SPDX-License-Identifier: Apache-2.0

/**
 * The values that a label may have: either an explicit list, or a keyword that says what limits the number of distinct
 * values.
 * - `shard`, `node`: the size of the cluster.
 * - `cluster`: the number of clusters in Kubernetes (names and namespaces).
 * - `fixed`: values set by the program or its configuration, such as controller names or HTTP status codes.
 * - `capped`: a limit in the code that reports the metric.
 *
 * Free text is not allowed, because a label with a code or URL would create one time series per link.
 */
export type LabelValues = readonly string[] | 'shard' | 'node' | 'cluster' | 'fixed' | 'capped';

interface MetricBase {
  readonly help: string;
  readonly labels?: Readonly<Record<string, LabelValues>>;
}

export interface CounterDefinition extends MetricBase {
  readonly type: 'counter';
}

export interface GaugeDefinition extends MetricBase {
  readonly type: 'gauge';
  /** How the values of several threads are combined. */
  readonly merge: 'sum' | 'max';
}

export interface HistogramDefinition extends MetricBase {
  readonly type: 'histogram';
  /** Ascending upper bounds in the unit of the metric. +Inf is added. */
  readonly buckets: readonly number[];
}

export type MetricDefinition = CounterDefinition | GaugeDefinition | HistogramDefinition;

/** A program's metrics by full name, each with its type, labels and help text. */
export type MetricTable = Readonly<Record<string, MetricDefinition>>;

/** The names of the metrics of one type. */
export type MetricName<T extends MetricTable, Type extends MetricDefinition['type']> = {
  [K in keyof T]: T[K] extends { readonly type: Type } ? K : never;
}[keyof T] &
  string;

type LabelValue<V> = V extends readonly (infer S)[] ? S : string | number;

/** The labels that must be given with each value of a metric. */
export type LabelsOf<D> = D extends { readonly labels: infer L }
  ? { readonly [K in keyof L]: LabelValue<L[K]> }
  : undefined;

/**
 * Returns every combination of a metric's label values. The result is empty if any label lacks an explicit list of
 * values.
 */
export function labelCombinations({ labels = {} }: MetricDefinition): Readonly<Record<string, string>>[] {
  let series: Record<string, string>[] = [{}];
  for (const [label, values] of Object.entries(labels)) {
    if (typeof values === 'string') return [];
    series = series.flatMap((one) => values.map((value) => ({ ...one, [label]: value })));
  }
  return series;
}

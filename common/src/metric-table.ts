// SPDX-License-Identifier: Apache-2.0

/**
 * The values that a label may have: a list where the values are known, or what limits their number. That is the cluster for `shard`
 * and `node`, Kubernetes for `cluster` (names and namespaces of clusters), and the program with its configuration for `fixed`
 * (names of controllers, the host of the API server, HTTP status codes). With `capped`, the code that reports the metric limits them.
 * Free text is not possible: a label with a code or a URL would create one time series for each link.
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

/** The metrics of a program by their full names, each with its type, labels and help. */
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

/** Every combination of label values of a metric; empty where the values of a label are not listed. */
export function closedSeries({ labels = {} }: MetricDefinition): Readonly<Record<string, string>>[] {
  let series: Record<string, string>[] = [{}];
  for (const [label, values] of Object.entries(labels)) {
    if (typeof values === 'string') return [];
    series = series.flatMap((one) => values.map((value) => ({ ...one, [label]: value })));
  }
  return series;
}

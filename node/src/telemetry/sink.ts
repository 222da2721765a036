// SPDX-License-Identifier: Apache-2.0
// Defines the interface through which code records metrics.
import type { LabelsOf, MetricName } from '@shortlink/common/admin/metric-table.ts';
import type { NodeMetrics } from './metrics.ts';

export type CounterName = MetricName<NodeMetrics, 'counter'>;
export type GaugeName = MetricName<NodeMetrics, 'gauge'>;
export type HistogramName = MetricName<NodeMetrics, 'histogram'>;

/** The trailing labels argument, which is present only for metrics that have labels. */
export type LabelArguments<N extends keyof NodeMetrics> =
  LabelsOf<NodeMetrics[N]> extends undefined ? [] : [labels: LabelsOf<NodeMetrics[N]>];

/** Records metrics on any thread. Its methods never throw or block. */
export interface MetricsSink {
  /** Increments a counter by `value`, which must not be negative. */
  add<N extends CounterName>(name: N, value: number, ...labels: LabelArguments<N>): void;
  set<N extends GaugeName>(name: N, value: number, ...labels: LabelArguments<N>): void;
  /** Adds one value to a histogram, in the unit given by the metric name's suffix. */
  observe<N extends HistogramName>(name: N, value: number, ...labels: LabelArguments<N>): void;
  /** Adds a value that was measured `times` times. */
  observeMany<N extends HistogramName>(name: N, value: number, times: number, ...labels: LabelArguments<N>): void;
  /** Removes one series of a gauge, for example when a shard has left this node. */
  remove<N extends GaugeName>(name: N, ...labels: LabelArguments<N>): void;
}

/** Ignores all measurements; for tests and the simulator. */
export const noMetrics: MetricsSink = {
  add() {},
  set() {},
  observe() {},
  observeMany() {},
  remove() {},
};

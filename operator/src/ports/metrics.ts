// SPDX-License-Identifier: Apache-2.0
import type { LabelsOf, MetricName, MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Records the counters, gauges and histograms of one metric table. Its methods never throw or block. */
export interface MetricsSink<T extends MetricTable> {
  /** Increases a counter by `value`, which must not be negative. */
  add<N extends MetricName<T, 'counter'>>(name: N, value: number, labels: LabelsOf<T[N]>): void;
  set<N extends MetricName<T, 'gauge'>>(name: N, value: number, labels: LabelsOf<T[N]>): void;
  /** Removes all series of a gauge, so that deleted objects are no longer reported. */
  clear(name: MetricName<T, 'gauge'>): void;
  /** Adds a value to a histogram, in the unit given by the metric's name. */
  observe<N extends MetricName<T, 'histogram'>>(name: N, value: number, labels: LabelsOf<T[N]>): void;
}

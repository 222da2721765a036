// SPDX-License-Identifier: Apache-2.0
import type { MetricDefinition, MetricTable } from '@shortlink/common/admin/metric-table.ts';
import { entry, listOf } from '../entry.ts';
import type { Entry } from '../entry.ts';

interface Rules {
  readonly groups: readonly {
    readonly rules: readonly {
      readonly alert?: string;
      readonly record?: string;
      readonly labels?: Readonly<Record<string, string>>;
    }[];
  }[];
}

export function metricsEntry(metrics: MetricTable): Entry {
  return listOf(metrics, metricEntry);
}

function metricEntry(metric: MetricDefinition): Entry {
  const { type, labels = {} } = metric;
  const values = listOf(labels, (one) => entry({ values: typeof one === 'string' ? undefined : one }));
  const bounds = metric.type === 'histogram' ? { le: { values: metric.buckets } } : {};
  return { fixed: { type, labels: Object.keys(labels).toSorted() }, parts: { ...values.parts, ...bounds } };
}

/** Describes the alerts and their labels. Recording rules are described by name only. */
export function alertsEntry({ groups }: Rules): Entry {
  const rules = groups.flatMap((group) => group.rules);
  return {
    parts: Object.fromEntries(
      rules.map(({ alert, record, labels = {} }) => [
        alert ?? record,
        alert === undefined ? {} : { fixed: { labels } },
      ]),
    ),
  };
}

// SPDX-License-Identifier: Apache-2.0
import type { LabelValues, MetricDefinition, MetricTable } from '@shortlink/common/admin/metric-table.ts';
import { nodeMetrics } from '../../node/src/telemetry/metrics.ts';
import { operatorMetricTables } from '../../operator/src/metric-tables.ts';
import { code, page, table } from './base/markdown.ts';

const ofNodes = 'Each node exposes these Prometheus metrics at `/metrics` on `ops.address`.';
const ofOperator = [
  'The operator exposes these Prometheus metrics at `/metrics` on `http.address`, along with the standard',
  'Node.js metrics (`process_…`, `nodejs_…`).',
].join('\n');
const operatorParts = {
  clusters: [
    'Clusters',
    'These metrics reflect each cluster’s status. Every operator replica exports them, so aggregate with `max`.',
  ],
  runtime: ['Runtime', 'Names and labels match controller-runtime where it has an equivalent metric.'],
  rest: ['API server', 'The name and labels match client-go.'],
} as const satisfies Readonly<Record<keyof typeof operatorMetricTables, readonly [title: string, text: string]>>;

export function metricsPage(): string {
  return page('Metrics', 'node/src/telemetry/metrics.ts', [ofNodes, metricTable(nodeMetrics)]);
}

export function operatorMetricsPage(): string {
  const parts = Object.entries<MetricTable>(operatorMetricTables).flatMap(([part, metrics]) => {
    const [title, text] = operatorParts[part as keyof typeof operatorParts];
    return [`## ${title}`, text, metricTable(metrics)];
  });
  return page('Operator metrics', 'operator/src/metric-tables.ts', [ofOperator, ...parts]);
}

function metricTable(metrics: MetricTable): string {
  const rows = Object.entries<MetricDefinition>(metrics).map(([name, metric]) => [
    code(name),
    metric.type,
    Object.entries(metric.labels ?? {})
      .map(labelText)
      .join('<br>'),
    metric.type === 'histogram' ? `${metric.help} Buckets: ${metric.buckets.join(', ')}.` : metric.help,
  ]);
  return table(['metric', 'type', 'labels', 'meaning'], rows);
}

const openLabels = {
  shard: 'shard ID',
  node: 'a node',
  cluster: 'identifies the cluster',
  fixed: 'set by the build or configuration',
  capped: 'a limited number of names',
} as const;

function labelText([name, values]: readonly [string, LabelValues]): string {
  return typeof values === 'string' ? `${name}: ${openLabels[values]}` : `${name}: ${values.join(', ')}`;
}

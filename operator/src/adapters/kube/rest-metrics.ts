// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';
import type { MetricsSink } from '../../ports/metrics.ts';

/** Metrics for API server requests. They use client-go's names, so that existing dashboards work. */
export const restMetrics = {
  rest_client_requests_total: {
    type: 'counter',
    labels: { code: 'fixed', method: 'fixed', host: 'fixed' },
    help: 'API server requests by HTTP status, method and host. The code <error> means that no response was received.',
  },
} as const satisfies MetricTable;

export type RestMetrics = MetricsSink<typeof restMetrics>;

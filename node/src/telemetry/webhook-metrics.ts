// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Webhook metrics. */
export const webhookMetrics = {
  shortlink_node_webhook_lag_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { webhook: 'capped' },
    help: 'Age of the oldest event that a webhook has not received. The meta group leader reports it, except for webhooks that an administrator paused.',
  },
} as const satisfies MetricTable;

// SPDX-License-Identifier: Apache-2.0
import { severities } from '@shortlink/common/admin/health-states.ts';
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

export const healthMetrics = {
  shortlink_node_health_problem: {
    type: 'gauge',
    merge: 'max',
    labels: { reason: 'fixed', severity: severities },
    help: '1 while the node is in this health state, otherwise 0. The meta group leader also reports NodeUnknown for other nodes.',
  },
  shortlink_node_job_failures_total: {
    type: 'counter',
    labels: {
      task: [
        'clickFolds',
        'clickFoldLag',
        'clickRetention',
        'linkRetention',
        'linkErasure',
        'coldExpiry',
        'streamRetention',
        'aliasScan',
        'keyMigration',
      ],
    },
    help: 'Rounds of a periodic job that failed in whole or in part. The next round repeats the work.',
  },
} as const satisfies MetricTable;

export type JobName = (typeof healthMetrics.shortlink_node_job_failures_total.labels.task)[number];

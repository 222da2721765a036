// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Metrics for the buffers that hold additions to series. */
export const countMetrics = {
  shortlink_node_counts_committed_total: {
    type: 'counter',
    help: 'Buffered additions to series that this node has committed.',
  },
  shortlink_node_counts_dropped_total: {
    type: 'counter',
    labels: { reason: ['bufferFull', 'unsupported', 'shutdown', 'expired'] },
    help: 'Additions to series that were rejected or discarded: the buffer was full, the node was not ready, the node shut down without a quorum, or a batch was unconfirmed for 29 days.',
  },
  shortlink_node_counts_buffered_bytes: {
    type: 'gauge',
    merge: 'sum',
    help: 'Estimated memory used by uncommitted additions to series, at the last flush.',
  },
  shortlink_node_counts_flush_failures_total: {
    type: 'counter',
    help: 'Batches of additions that a shard rejected or did not confirm. They are retried.',
  },
} as const satisfies MetricTable;

// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Metrics for shard size and load, and for splits and merges. */
export const shardMetrics = {
  shortlink_node_shard_size_bytes: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Size of the shard’s hot rows and chunks, reported by its leader.',
  },
  shortlink_node_shard_writes_per_second: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Writes to the shard, averaged by its leader over balancing.windowMs.',
  },
  shortlink_node_shard_code_share: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Share of all generated link codes in the shard’s key range, reported by its leader.',
  },
  shortlink_node_resharding_progress: {
    type: 'gauge',
    merge: 'max',
    help: 'Estimated progress of the running split or merge, from 0 to 1. Reported by the meta group leader while one runs.',
  },
} as const satisfies MetricTable;

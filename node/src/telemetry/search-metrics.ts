// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Search index metrics. */
export const searchMetrics = {
  shortlink_node_search_index_links: {
    type: 'gauge',
    merge: 'max',
    help: 'Links in the search index of this node. Absent until the first search.',
  },
  shortlink_node_search_index_complete: {
    type: 'gauge',
    merge: 'max',
    help: '0 while the search index is being built, cannot read a shard, lacks disk space or has exceeded its size limit; otherwise 1. Absent until the first search.',
  },
  shortlink_node_search_index_discards_total: {
    type: 'counter',
    help: 'Times the search index was deleted because it was damaged, incompatible or not writable, or to free disk space.',
  },
} as const satisfies MetricTable;

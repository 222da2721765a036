// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Click analytics metrics. */
export const clickMetrics = {
  shortlink_node_visits_total: {
    type: 'counter',
    labels: { result: ['person', 'bot', 'preview'] },
    help: 'Redirects that were classified for click analytics, by kind of visitor.',
  },
  shortlink_node_visits_ignored_total: {
    type: 'counter',
    help: 'Redirects that were served but not counted, because of clicks.ignoreNetworks or clicks.ignoreParameter.',
  },
  shortlink_node_visits_dropped_total: {
    type: 'counter',
    help: 'Redirects that were served but not counted, because clicks.queueBytes was exhausted.',
  },
  shortlink_node_click_index_ready: {
    type: 'gauge',
    merge: 'max',
    help: '1 if the click index completed its last update. 0 while it is being built, is behind, or has been discarded. Absent until a report covers many links.',
  },
  shortlink_node_click_index_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of the data in the click index, which its share of the volume and clicks.indexBytes limit.',
  },
  shortlink_node_click_index_reads_total: {
    type: 'counter',
    labels: { result: ['served', 'declined'] },
    help: 'Sums that were requested from the click index. A declined sum is read from the shards, which is slower.',
  },
  shortlink_node_click_index_discards_total: {
    type: 'counter',
    help: 'Times the click index was deleted because it was damaged, incompatible, too large or not writable.',
  },
  shortlink_node_click_fold_lag_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Age of the oldest clicks that are committed but not yet folded, in the shards that this node leads. If it stays well above clicks.foldMs, folds are falling behind and statistics slow down.',
  },
} as const satisfies MetricTable;

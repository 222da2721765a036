// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Metrics for caches and the Redis (RESP) listener. */
export const cacheMetrics = {
  shortlink_node_cache_bytes: {
    type: 'gauge',
    merge: 'sum',
    labels: { cache: 'fixed' },
    help: 'Memory used by the entries of a cache that this node owns.',
  },
  shortlink_node_cache_limit_bytes: {
    type: 'gauge',
    merge: 'sum',
    labels: { cache: 'fixed' },
    help: 'Size limit of a cache that this node owns. It is below the configured size if the node’s heap is too small.',
  },
  shortlink_node_cache_keys: {
    type: 'gauge',
    merge: 'sum',
    labels: { cache: 'fixed' },
    help: 'Keys in a cache that this node owns.',
  },
  shortlink_node_cache_events_total: {
    type: 'counter',
    labels: { cache: 'fixed', event: ['hit', 'miss', 'evicted', 'expired'] },
    help: 'Lookups and removals in a cache while this node owned it.',
  },
  shortlink_node_cache_handovers_total: {
    type: 'counter',
    labels: { outcome: ['complete', 'partial', 'failed'] },
    help: 'Attempts to hand a cache over to another node. A partial handover drops the least recently used entries.',
  },
  shortlink_node_resp_commands_total: {
    type: 'counter',
    labels: { outcome: ['ok', 'error'] },
    help: 'Commands from Redis clients.',
  },
  shortlink_node_resp_connections: {
    type: 'gauge',
    merge: 'sum',
    help: 'Open connections from Redis clients.',
  },
  shortlink_node_resp_connections_dropped_total: {
    type: 'counter',
    help: 'Connections from Redis clients that were dropped because the connection limit was reached.',
  },
} as const satisfies MetricTable;

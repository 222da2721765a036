// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Metrics for memory, failed requests and dropped connections. */
export const overloadMetrics = {
  shortlink_node_memory_limit_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'The memory limit of the node, or 0 if it has none.',
  },
  shortlink_node_memory_used_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'The memory that counts against the limit. Requests may use what is left below 87.5% of the limit.',
  },
  shortlink_node_requests_waiting: {
    type: 'gauge',
    merge: 'sum',
    help: 'Requests that are waiting for memory.',
  },
  shortlink_node_memory_rejections_total: {
    type: 'counter',
    labels: { reason: ['queueFull', 'deadline', 'exhausted'] },
    help: 'Requests rejected for lack of memory. The reason exhausted covers new streams and peer messages, which do not wait.',
  },
  shortlink_node_forced_collections_total: {
    type: 'counter',
    labels: { thread: 'fixed', reason: 'fixed' },
    help: 'Garbage collections that the node started in addition to those of V8.',
  },
  shortlink_node_request_errors_total: {
    type: 'counter',
    labels: { transport: ['http', 'grpc', 'live'], kind: 'fixed' },
    help: 'Failed requests on the API, gRPC and live ports, by error kind.',
  },
  shortlink_node_connections_dropped_total: {
    type: 'counter',
    labels: { thread: 'fixed', reason: ['limit', 'memory', 'buffers', 'pipelining', 'timeout', 'malformed'] },
    help: 'Connections and gRPC streams that the node dropped to protect itself, by the thread that serves the port.',
  },
} as const satisfies MetricTable;

export type DropReason = (typeof overloadMetrics.shortlink_node_connections_dropped_total.labels.reason)[number];
export type OnDropped = (reason: DropReason) => void;

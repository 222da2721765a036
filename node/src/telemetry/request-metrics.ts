// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';
import { counts, secondsCoarse, secondsFine } from './buckets.ts';

/** Metrics for client requests: redirects and the APIs. */
export const requestMetrics = {
  shortlink_node_redirects_total: {
    type: 'counter',
    labels: {
      result: [
        'found',
        'stale',
        'notFound',
        'gone',
        'unavailable',
        'refused',
        'form',
        'rateLimited',
        'preview',
        'prefetch',
      ],
    },
    help: 'Redirect requests, by result.',
  },
  shortlink_node_leased_redirects_total: {
    type: 'counter',
    help: 'Redirects served from memory or the local disk under a read lease, without waiting for another thread.',
  },
  shortlink_node_redirect_seconds: {
    type: 'histogram',
    buckets: secondsFine,
    help: 'Redirect latency, measured from the event loop iteration that read the request.',
  },
  shortlink_node_redirect_batch_codes: {
    type: 'histogram',
    buckets: counts,
    help: 'Codes resolved per batched lookup.',
  },
  shortlink_node_link_cache_lookups_total: {
    type: 'counter',
    labels: { result: ['hit', 'miss'] },
    help: 'Lookups in the link caches of the redirect threads. A miss reads the database.',
  },
  shortlink_node_link_cache_bytes: {
    type: 'gauge',
    merge: 'sum',
    help: 'Approximate memory used by the link caches.',
  },
  shortlink_node_redirect_connections: {
    type: 'gauge',
    merge: 'sum',
    help: 'Open redirect connections.',
  },
  shortlink_node_redirect_connections_dropped_total: {
    type: 'counter',
    help: 'Redirect connections dropped because the connection limit was reached.',
  },

  shortlink_node_api_requests_total: {
    type: 'counter',
    labels: { transport: ['http', 'grpc'], outcome: ['ok', 'clientError', 'serverError'] },
    help: 'API requests. Each message on a streaming call counts as one.',
  },
  shortlink_node_link_creates_total: {
    type: 'counter',
    labels: { outcome: ['ok', 'clientError', 'serverError'] },
    help: 'Links whose creation was requested through the HTTP or gRPC API, without imports and transactions. A batch that fails as a whole counts as one.',
  },
  shortlink_node_api_request_seconds: {
    type: 'histogram',
    labels: { transport: ['http', 'grpc'] },
    buckets: secondsCoarse,
    help: 'API request latency.',
  },
  shortlink_node_api_connections_dropped_total: {
    type: 'counter',
    help: 'HTTP and gRPC API connections dropped because the connection limit was reached.',
  },

  shortlink_node_stream_requests_total: {
    type: 'counter',
    labels: { operation: ['read', 'append', 'manage'], outcome: ['ok', 'clientError', 'serverError'] },
    help: 'Completed stream requests on the live port. The operation manage covers creation and deletion.',
  },
  shortlink_node_consumer_group_lag_messages: {
    type: 'gauge',
    merge: 'max',
    labels: { topic: 'capped', group: 'capped' },
    help: 'Messages that a consumer group has not committed. The meta group leader reports the first 500 groups every 15 seconds.',
  },
  shortlink_node_consumer_group_members: {
    type: 'gauge',
    merge: 'max',
    labels: { topic: 'capped', group: 'capped' },
    help: 'Members of a consumer group with an unexpired lease. Reported together with the lag.',
  },
  shortlink_node_unacknowledged_appends_failed_total: {
    type: 'counter',
    help: 'Appends with the acknowledgement level none that were accepted, and then rejected or timed out.',
  },
  shortlink_node_stream_requests_open: {
    type: 'gauge',
    merge: 'sum',
    help: 'Stream requests in progress on the live port, including consumers that wait for messages.',
  },
  shortlink_node_watches: {
    type: 'gauge',
    merge: 'sum',
    labels: { transport: ['http', 'grpc'] },
    help: 'Open watches.',
  },
  shortlink_node_watch_events_total: {
    type: 'counter',
    labels: { transport: ['http', 'grpc'], event: ['changes', 'mark', 'reset'] },
    help: 'Watch events sent to clients. A batch of changes counts as one.',
  },
  shortlink_node_watches_dropped_total: {
    type: 'counter',
    labels: { transport: ['http', 'grpc'], result: ['stuck', 'tooMany'] },
    help: 'Watches closed by the node because the watch limit was reached or (HTTP only) the client read nothing for ten minutes.',
  },
  shortlink_node_live_connections_dropped_total: {
    type: 'counter',
    help: 'Live port connections dropped because the connection limit was reached.',
  },
  shortlink_node_no_room_total: {
    type: 'counter',
    labels: { event: ['stream', 'count', 'row'], tier: ['disk', 'hot'] },
    help: 'Writes that this node rejected as leader because a disk or the hot tier is full. Stream appends and additions to series are rejected first, then link and key writes.',
  },
} as const satisfies MetricTable;

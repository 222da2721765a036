// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Room metrics. */
export const roomMetrics = {
  shortlink_node_room_subscriptions: {
    type: 'gauge',
    merge: 'max',
    help: 'Room subscriptions on this node. Each room or pattern of a subscriber counts once.',
  },
  shortlink_node_room_messages_total: {
    type: 'counter',
    labels: { event: ['published', 'sent', 'received', 'unwanted', 'delivered'] },
    help: 'Room messages published on this node, sent to other nodes, received from other nodes, or delivered to subscribers. Received messages with no local subscriber count as unwanted.',
  },
  shortlink_node_room_interruptions_total: {
    type: 'counter',
    labels: { reason: ['nodes', 'peerQueue', 'subscriberQueue'] },
    help: 'Interruptions reported to room subscribers, because a node disconnected or connected, a publishing node’s queue was full, or a subscriber read too slowly.',
  },
} as const satisfies MetricTable;

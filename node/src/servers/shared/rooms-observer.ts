// SPDX-License-Identifier: Apache-2.0
import type { RoomsObserver } from '../../ports/rooms.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

export function roomsObserver(metrics: MetricsSink): RoomsObserver {
  return {
    countMessages: (event, count) => metrics.add('shortlink_node_room_messages_total', count, { event }),
    countInterruptions: (reason, count) => metrics.add('shortlink_node_room_interruptions_total', count, { reason }),
    setSubscriptions: (count) => metrics.set('shortlink_node_room_subscriptions', count),
  };
}

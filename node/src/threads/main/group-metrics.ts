// SPDX-License-Identifier: Apache-2.0
import type { GroupStatus } from '../../services/data/topics/consumer-groups.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

/** Returns a function that replaces the consumer group metrics with those of the given groups. */
export function groupMetrics(metrics: MetricsSink): (groups: readonly GroupStatus[]) => void {
  let previous: readonly GroupStatus[] = [];
  return (groups) => {
    for (const { topic, group } of previous) {
      metrics.remove('shortlink_node_consumer_group_lag_messages', { topic, group });
      metrics.remove('shortlink_node_consumer_group_members', { topic, group });
    }
    for (const { topic, group, lag, members } of groups) {
      metrics.set('shortlink_node_consumer_group_lag_messages', lag, { topic, group });
      metrics.set('shortlink_node_consumer_group_members', members.length, { topic, group });
    }
    previous = groups;
  };
}

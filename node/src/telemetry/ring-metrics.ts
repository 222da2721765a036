// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

/** Metrics for the ring and failure detection. */
export const ringMetrics = {
  shortlink_node_ring_epoch: {
    type: 'gauge',
    merge: 'max',
    help: 'Latest ring epoch known to this node.',
  },
  shortlink_node_level: {
    type: 'gauge',
    merge: 'max',
    help: 'Cluster feature level, as seen by this node.',
  },
  shortlink_node_level_possible: {
    type: 'gauge',
    merge: 'max',
    help: 'Highest feature level that all nodes support. Only the leader of the meta group reports it.',
  },
  shortlink_node_ring_nodes: {
    type: 'gauge',
    merge: 'max',
    labels: { state: ['ALIVE', 'SUSPECT', 'DOWN', 'OUT'] },
    help: 'Cluster nodes by liveness state. Only the leader of the meta group reports it.',
  },
  shortlink_node_member_reachable: {
    type: 'gauge',
    merge: 'max',
    labels: { node: 'node', name: 'node' },
    help: '1 for this node and each member that it is connected to, otherwise 0. The labels are the member’s ID and name. It is also reported without a quorum.',
  },
  shortlink_node_member_down: {
    type: 'gauge',
    merge: 'max',
    labels: { node: 'node', name: 'node' },
    help: '1 while the member with this ID and name is DOWN or OUT. Only the leader of the meta group reports it.',
  },
  shortlink_node_ring_braked: {
    type: 'gauge',
    merge: 'max',
    help: '1 while data movement is paused because too many nodes are DOWN. Only the leader of the meta group reports it.',
  },
  shortlink_node_region_info: {
    type: 'gauge',
    merge: 'max',
    labels: { region: 'fixed', role: ['home', 'reader'] },
    help: 'Always 1 in a cluster with regions. The labels give this node’s region and that region’s role (home or reader).',
  },
  shortlink_node_reader_lag_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard', region: 'fixed' },
    help: 'Age of the oldest committed entry that a reader in the region has not acknowledged. Reported by the shard’s leader.',
  },
  shortlink_node_reader_lag_entries: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard', region: 'fixed' },
    help: 'Committed entries that the slowest reader in the region has not acknowledged. Reported by the shard’s leader.',
  },
  shortlink_node_readers_responding: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard', region: 'fixed' },
    help: 'Readers in the region that are responding to the shard’s leader. Reported by that leader.',
  },
  shortlink_node_heartbeats_withheld: {
    type: 'gauge',
    merge: 'max',
    help: '1 while this node withholds heartbeats because its disk or engine is stalled.',
  },
  shortlink_node_heartbeats_total: {
    type: 'counter',
    help: 'Heartbeats sent to the meta group. The node sends none while its disk or engine is stalled.',
  },
} as const satisfies MetricTable;

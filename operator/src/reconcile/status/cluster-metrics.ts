// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';
import { replicasOf } from '../../crd/replicas.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { MetricsSink } from '../../ports/metrics.ts';

// The label `cluster_namespace` is not called `namespace`, because Prometheus sets `namespace` to the namespace of the
// scraped operator pod.
const ofCluster = { cluster_namespace: 'cluster', shortlink_cluster: 'cluster' } as const;
const nodeStates = ['ALIVE', 'SUSPECT', 'DOWN', 'OUT', 'DRAINING', 'FENCED', 'UNKNOWN'] as const;

/**
 * Per-cluster metrics for conditions, pods, nodes and shards, derived from each cluster's status. Every operator
 * replica publishes all of them.
 */
export const clusterMetrics = {
  shortlink_operator_cluster_condition: {
    type: 'gauge',
    merge: 'max',
    labels: { ...ofCluster, type: 'fixed' },
    help: 'Conditions of the cluster. 1: True, 0: False, -1: Unknown.',
  },
  shortlink_operator_cluster_tls_enabled: {
    type: 'gauge',
    merge: 'max',
    labels: ofCluster,
    help: '0 if spec.tls.mode is Disabled, otherwise 1.',
  },
  shortlink_operator_cluster_pods: {
    type: 'gauge',
    merge: 'max',
    labels: { ...ofCluster, pods: ['wanted', 'present', 'ready'] },
    help: 'Number of desired, existing and ready pods.',
  },
  shortlink_operator_cluster_nodes: {
    type: 'gauge',
    merge: 'max',
    labels: { ...ofCluster, state: nodeStates },
    help: 'Cluster members by state. UNKNOWN if no node reports the state.',
  },
  shortlink_operator_cluster_shards: {
    type: 'gauge',
    merge: 'max',
    labels: { ...ofCluster, leader: ['known', 'none'] },
    help: 'Shards with and without a known leader, excluding the meta group.',
  },
  shortlink_operator_cluster_chunks: {
    type: 'gauge',
    merge: 'max',
    labels: { ...ofCluster, chunks: ['total', 'underReplicated'] },
    help: 'Total and under-replicated chunks. Absent while no node reports them.',
  },
  shortlink_operator_cluster_step_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: ofCluster,
    help: 'Time spent in the current plan step; 0 when idle or paused.',
  },
  shortlink_operator_cluster_generation_lag: {
    type: 'gauge',
    merge: 'max',
    labels: ofCluster,
    help: 'Number of spec generations that the status does not reflect yet.',
  },
} as const satisfies MetricTable;

export type ClusterMetrics = MetricsSink<typeof clusterMetrics>;

const gauges = Object.keys(clusterMetrics) as (keyof typeof clusterMetrics)[];

/** Publishes the metrics of all clusters and drops those of deleted ones. Call it before each scrape. */
export function publishClusters(metrics: ClusterMetrics, clusters: readonly ShortLinkCluster[], nowMs: number): void {
  for (const gauge of gauges) metrics.clear(gauge);
  for (const cluster of clusters) publishCluster(metrics, cluster, nowMs);
}

const conditionValues = { True: 1, False: 0, Unknown: -1 } as const;

function publishCluster(metrics: ClusterMetrics, { metadata, spec, status = {} }: ShortLinkCluster, nowMs: number) {
  const labels = { cluster_namespace: metadata.namespace ?? '', shortlink_cluster: metadata.name };
  for (const { type, status: value } of status.conditions ?? [])
    metrics.set('shortlink_operator_cluster_condition', conditionValues[value], { ...labels, type });
  metrics.set('shortlink_operator_cluster_tls_enabled', Number(spec.tls.mode !== 'Disabled'), labels);
  const pods = {
    wanted: replicasOf({ spec, status }),
    present: status.replicas ?? 0,
    ready: status.readyReplicas ?? 0,
  };
  for (const kind of ['wanted', 'present', 'ready'] as const)
    metrics.set('shortlink_operator_cluster_pods', pods[kind], { ...labels, pods: kind });
  const states = (status.nodes ?? []).map(({ state }) => nodeStates.find((known) => known === state) ?? 'UNKNOWN');
  for (const state of nodeStates) {
    const count = states.filter((one) => one === state).length;
    metrics.set('shortlink_operator_cluster_nodes', count, { ...labels, state });
  }
  const known = status.shards?.filter(({ leader }) => leader !== undefined).length ?? 0;
  const shardCount = status.shards?.length ?? status.shardCount ?? 0;
  metrics.set('shortlink_operator_cluster_shards', known, { ...labels, leader: 'known' });
  metrics.set('shortlink_operator_cluster_shards', shardCount - known, { ...labels, leader: 'none' });
  // Report zero chunks before the cluster has formed, but omit the metric during an outage, when the number is unknown.
  if (status.chunks !== undefined || status.clusterID === undefined) {
    for (const chunks of ['total', 'underReplicated'] as const)
      metrics.set('shortlink_operator_cluster_chunks', status.chunks?.[chunks] ?? 0, { ...labels, chunks });
  }
  metrics.set('shortlink_operator_cluster_step_seconds', stepMs(status, nowMs) / 1000, labels);
  // The observed generation is -1 until the first status is written.
  const lag = Math.max(0, (metadata.generation ?? 0) - Math.max(0, status.observedGeneration ?? 0));
  metrics.set('shortlink_operator_cluster_generation_lag', lag, labels);
}

/** A paused cluster has a plan that is not executed, so the time counts only from when it was resumed. */
function stepMs({ plan, conditions }: ShortLinkClusterStatus, nowMs: number): number {
  const paused = conditions?.find(({ type }) => type === 'Paused');
  const sinceMs = Date.parse(plan?.since ?? '');
  if (Number.isNaN(sinceMs) || paused?.status === 'True') return 0;
  const resumedMs = Date.parse(paused?.lastTransitionTime ?? '') || 0;
  return Math.max(0, nowMs - Math.max(sinceMs, resumedMs));
}

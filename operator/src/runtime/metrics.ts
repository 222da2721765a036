// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';
import type { MetricsSink } from '../ports/metrics.ts';

// Like ExponentialBuckets(10e-9, 10, 12) in client-go.
const queueBuckets = Array.from({ length: 12 }, (_, i) => 10 ** (i - 8));
// The buckets of controller-runtime, from pkg/internal/controller/metrics.
const reconcileBuckets = [
  0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.25, 1.5, 1.75, 2,
  2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9, 10, 15, 20, 25, 30, 40, 50, 60,
];
const queueLabels = { name: 'fixed', controller: 'fixed' } as const;
const controllerLabels = { controller: 'fixed' } as const;

/**
 * Metrics for the operator's queues, reconciliations, caches, events and leader election. Where controller-runtime has
 * an equivalent metric, its name, labels and buckets are used, because dashboards rely on them.
 */
export const runtimeMetrics = {
  workqueue_depth: {
    type: 'gauge',
    merge: 'sum',
    labels: queueLabels,
    help: 'Number of keys waiting to be reconciled.',
  },
  workqueue_adds_total: { type: 'counter', labels: queueLabels, help: 'Keys added to the queue.' },
  workqueue_retries_total: {
    type: 'counter',
    labels: queueLabels,
    help: 'Keys requeued after a failure.',
  },
  workqueue_queue_duration_seconds: {
    type: 'histogram',
    buckets: queueBuckets,
    labels: queueLabels,
    help: 'Time that a key waits in the queue before processing.',
  },
  workqueue_work_duration_seconds: {
    type: 'histogram',
    buckets: queueBuckets,
    labels: queueLabels,
    help: 'Time taken to process a key.',
  },
  workqueue_unfinished_work_seconds: {
    type: 'gauge',
    merge: 'sum',
    labels: queueLabels,
    help: 'Total elapsed time of reconciliations in progress. A growing value indicates a stuck worker.',
  },
  workqueue_longest_running_processor_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: queueLabels,
    help: 'Elapsed time of the longest reconciliation in progress.',
  },
  controller_runtime_reconcile_total: {
    type: 'counter',
    labels: { controller: 'fixed', result: ['success', 'error', 'requeue', 'requeue_after'] },
    help: 'Reconciliations by result.',
  },
  controller_runtime_reconcile_errors_total: {
    type: 'counter',
    labels: controllerLabels,
    help: 'Failed reconciliations.',
  },
  controller_runtime_terminal_reconcile_errors_total: {
    type: 'counter',
    labels: controllerLabels,
    help: 'Reconciliations that failed with a non-retryable error.',
  },
  controller_runtime_reconcile_time_seconds: {
    type: 'histogram',
    buckets: reconcileBuckets,
    labels: controllerLabels,
    help: 'Reconciliation duration.',
  },
  controller_runtime_max_concurrent_reconciles: {
    type: 'gauge',
    merge: 'max',
    labels: controllerLabels,
    help: 'Maximum number of concurrent reconciliations.',
  },
  controller_runtime_active_workers: {
    type: 'gauge',
    merge: 'sum',
    labels: controllerLabels,
    help: 'Number of busy workers.',
  },
  leader_election_master_status: {
    type: 'gauge',
    merge: 'max',
    labels: { name: 'fixed' },
    help: '1 if this replica holds the leader election lease, otherwise 0.',
  },
  shortlink_operator_informer_stale_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { resource: 'fixed' },
    help: 'Time since the API server last confirmed that the cache is current.',
  },
  shortlink_operator_informer_objects: {
    type: 'gauge',
    merge: 'max',
    labels: { resource: 'fixed' },
    help: 'Objects in the cache.',
  },
  shortlink_operator_informer_lists_total: {
    type: 'counter',
    labels: { resource: 'fixed' },
    help: 'Full list operations. More than a few per hour indicates that watches are failing repeatedly.',
  },
  shortlink_operator_informer_failures_total: {
    type: 'counter',
    labels: { resource: 'fixed', reason: ['expired', 'inactive', 'error'] },
    help: 'Failed lists and watches, by reason: an expired resource version, an inactive connection or another error.',
  },
  shortlink_operator_informer_listener_errors_total: {
    type: 'counter',
    labels: { resource: 'fixed' },
    help: 'Exceptions in informer event handlers. Any increase indicates a bug in the operator.',
  },
  shortlink_operator_expectation_timeouts_total: {
    type: 'counter',
    labels: controllerLabels,
    help: 'Writes that did not appear in the cache before the timeout.',
  },
  shortlink_operator_build_info: {
    type: 'gauge',
    merge: 'max',
    labels: { version: 'fixed' },
    help: 'Always 1. The label holds the version, which includes the commit for development builds.',
  },
  shortlink_operator_events_total: {
    type: 'counter',
    labels: { result: ['written', 'aggregated', 'limited', 'dropped'] },
    help: 'Kubernetes events by result. limited: suppressed by the per-object rate limit. dropped: not accepted by the API server.',
  },
} as const satisfies MetricTable;

export type RuntimeMetrics = MetricsSink<typeof runtimeMetrics>;

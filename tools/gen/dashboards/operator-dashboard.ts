// SPDX-License-Identifier: Apache-2.0
import type { Dashboard, Row } from './dashboard.ts';
import { health, highest, lines, lowest, outcomes } from './panels.ts';
import { inKubernetes, quantile, rate, totalRate } from './queries.ts';

const o = `${inKubernetes}, namespace="$namespace"`;
const controller = `${o}, controller="shortlinkcluster"`;

const leaders = `sum(leader_election_master_status{${o}} and on (namespace, pod) shortlink_operator_informer_objects{${o}})`;

function condition(type: string): string {
  return `max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{${o}, type="${type}"})`;
}

/**
 * Wraps a query so that it yields 0 if there are no clusters. While the operator has no leader, the reported cluster
 * status is stale, so the query yields no data.
 */
function whileLeading(expr: string): string {
  return `(${expr} or vector(0)) and ${leaders} > 0`;
}

const overview: Row = {
  title: 'Health',
  panels: [
    health('Leaders', 'short', leaders, { atLeast: 1, below: 2, help: 'Exactly one replica should hold the lease.' }),
    health(
      'Not ready',
      'short',
      whileLeading(`count(${condition('Ready')} < 1 unless ${condition('Suspended')} == 1)`),
      { below: 1, help: 'Clusters that are not ready. Suspended clusters are not counted.' },
    ),
    health('Degraded', 'short', whileLeading(`count(${condition('Degraded')} == 1)`), {
      below: 1,
      help: 'Clusters whose Degraded condition is True.',
    }),
    health('Step time', 's', whileLeading(`max(shortlink_operator_cluster_step_seconds{${o}})`), {
      below: 3600,
      help: 'The longest running step of any cluster. One that takes an hour is probably stuck.',
    }),
    health(
      'Errors',
      'short',
      whileLeading(`sum(increase(controller_runtime_reconcile_errors_total{${controller}}[5m]))`),
      { below: 2, help: 'Failed reconciliations in five minutes. An occasional conflict is normal.' },
    ),
    health('Cache age', 's', `max(shortlink_operator_informer_stale_seconds{${o}})`, {
      below: 300,
      help: 'The time since the stalest cache was known to be current. Normally at most about a minute.',
    }),
  ],
};

const clusters: Row = {
  title: 'Clusters',
  panels: [
    lowest('Ready pods', 'locale', [
      `max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_pods{${o}, pods="ready"})`,
      '{{cluster_namespace}}/{{shortlink_cluster}}',
    ]),
    highest('Time in the current step', 's', [
      `max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_step_seconds{${o}})`,
      '{{cluster_namespace}}/{{shortlink_cluster}}',
    ]),
    highest('Unobserved spec generations', 'locale', [
      `max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_generation_lag{${o}})`,
      '{{cluster_namespace}}/{{shortlink_cluster}}',
    ]),
  ],
};

const reconciling: Row = {
  title: 'Reconciliation',
  panels: [
    outcomes('Reconciliations', 'ops', [
      [rate(`controller_runtime_reconcile_total{${controller}}`, 'result'), '{{result}}'],
    ]),
    outcomes('Failures', 'ops', [
      [totalRate(`controller_runtime_reconcile_errors_total{${controller}}`), 'any error'],
      [totalRate(`controller_runtime_terminal_reconcile_errors_total{${controller}}`), 'terminal error'],
    ]),
    lines('Duration', 's', [
      [quantile(0.5, 'controller_runtime_reconcile_time_seconds', { matchers: controller, by: '' }), 'p50'],
      [quantile(0.99, 'controller_runtime_reconcile_time_seconds', { matchers: controller, by: '' }), 'p99'],
    ]),
    lines('Workers', 'locale', [
      [`max(controller_runtime_active_workers{${controller}})`, 'busy'],
      [`max(controller_runtime_max_concurrent_reconciles{${controller}})`, 'limit'],
    ]),
    highest('Queue depth', 'locale', [`max by (pod) (workqueue_depth{${controller}})`, '{{pod}}']),
    lines('Queue additions and retries', 'ops', [
      [totalRate(`workqueue_adds_total{${controller}}`), 'additions'],
      [totalRate(`workqueue_retries_total{${controller}}`), 'retries'],
    ]),
    lines('Queue and processing time, p99', 's', [
      [quantile(0.99, 'workqueue_queue_duration_seconds', { matchers: controller, by: '' }), 'waiting'],
      [quantile(0.99, 'workqueue_work_duration_seconds', { matchers: controller, by: '' }), 'work'],
    ]),
    lines('Duration of running reconciliations', 's', [
      [`max(workqueue_longest_running_processor_seconds{${controller}})`, 'longest'],
      [`max(workqueue_unfinished_work_seconds{${controller}})`, 'total'],
    ]),
    highest('Cache sync timeouts', 'ops', [
      rate(`shortlink_operator_expectation_timeouts_total{${o}}`, 'pod'),
      '{{pod}}',
    ]),
  ],
};

const api: Row = {
  title: 'API server',
  panels: [
    highest('Requests by status', 'reqps', [
      rate(`rest_client_requests_total{${o}}`, 'code, method'),
      '{{method}} {{code}}',
    ]),
    highest('Cached objects', 'locale', [
      `max by (resource) (shortlink_operator_informer_objects{${o}})`,
      '{{resource}}',
    ]),
    highest('Cache staleness by resource', 's', [
      `max by (resource) (shortlink_operator_informer_stale_seconds{${o}})`,
      '{{resource}}',
    ]),
    highest('Lists', 'ops', [rate(`shortlink_operator_informer_lists_total{${o}}`, 'resource'), '{{resource}}']),
    outcomes('List and watch failures', 'ops', [
      [rate(`shortlink_operator_informer_failures_total{${o}}`, 'reason'), '{{reason}}'],
      [totalRate(`shortlink_operator_informer_listener_errors_total{${o}}`), 'event handler error'],
    ]),
    outcomes('Events', 'ops', [[rate(`shortlink_operator_events_total{${o}}`, 'result'), '{{result}}']]),
  ],
};

const machine: Row = {
  title: 'Process',
  panels: [
    highest('CPU', 'short', [
      `sum by (pod) (rate(process_cpu_seconds_total{${o}}[$__rate_interval]) and on (namespace, pod) shortlink_operator_informer_objects{${o}})`,
      '{{pod}}',
    ]),
    highest('Memory', 'bytes', [
      `sum by (pod) (process_resident_memory_bytes{${o}} and on (namespace, pod) shortlink_operator_informer_objects{${o}})`,
      '{{pod}}',
    ]),
    highest('Event loop delay, p99', 's', [
      `max by (pod) (nodejs_eventloop_lag_p99_seconds{${o}} and on (namespace, pod) shortlink_operator_informer_objects{${o}})`,
      '{{pod}}',
    ]),
  ],
};

export const operatorDashboard: Dashboard = {
  name: 'shortlink-operator',
  title: 'ShortLink / Operator',
  description: 'The operator and the clusters that it manages.',
  choices: [
    { name: 'kubernetes', label: 'Kubernetes cluster', metric: 'shortlink_operator_informer_objects', of: 'cluster' },
    {
      name: 'namespace',
      label: 'Namespace',
      metric: `shortlink_operator_informer_objects{${inKubernetes}}`,
      of: 'namespace',
    },
  ],
  rows: [overview, clusters, reconciling, api, machine],
};

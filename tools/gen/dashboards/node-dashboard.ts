// SPDX-License-Identifier: Apache-2.0
import type { Dashboard, Row } from './dashboard.ts';
import { health, highest, lines, lowest, outcomes } from './panels.ts';
import { freeDiskShare, inKubernetes, mean, ofCluster, ofPods as p, quantile, rate, share } from './queries.ts';

/** Yields 0 for each pod that Prometheus cannot scrape. */
const unreachable = `up{${p}} == 0`;

const overview: Row = {
  title: 'Health',
  panels: [
    health('Ready', 'bool_yes_no', `min(shortlink_node_ready{${p}} or ${unreachable})`, {
      atLeast: 1,
      help: 'All selected nodes pass their readiness check.',
    }),
    health('Uptime', 's', `time() - max(process_start_time_seconds{${p}})`, {
      atLeast: 300,
      help: 'Time since the latest restart. Red for the first five minutes.',
    }),
    health('Free disk', 'percentunit', `min(${freeDiskShare(p)})`, {
      atLeast: 0.1,
      help: 'Free space on the fullest volume, including those of stopped nodes.',
    }),
    health('Stalled', 'short', `sum(shortlink_node_heartbeats_withheld{${p}})`, {
      below: 1,
      help: 'Nodes that withhold heartbeats because their disk or engine is stalled.',
    }),
    health(
      'Diverged',
      'short',
      `count(shortlink_node_replica_healthy{${p}} == 0) or sum(shortlink_node_ready{${p}}) * 0`,
      { below: 1, help: 'Replicas whose state hash differs from the leader’s.' },
    ),
  ],
};

const machine: Row = {
  title: 'Process',
  panels: [
    highest('CPU', 'short', [rate(`process_cpu_seconds_total{${p}}`, 'pod'), '{{pod}}'], 'CPU cores in use.'),
    highest('Resident memory', 'bytes', [`sum by (pod) (process_resident_memory_bytes{${p}})`, '{{pod}}']),
    highest('Main thread heap', 'bytes', [`sum by (pod) (nodejs_heap_size_used_bytes{${p}})`, '{{pod}}']),
    lines(
      'Event loop delay, p99',
      's',
      [[`max by (thread) (shortlink_node_event_loop_delay_seconds{${p}, quantile="0.99"})`, '{{thread}}']],
      'Maximum across the selected pods.',
    ),
    highest('Garbage collection time', 's', [rate(`nodejs_gc_duration_seconds_sum{${p}}`, 'pod'), '{{pod}}']),
    highest('Open files', 'locale', [`sum by (pod) (process_open_fds{${p}})`, '{{pod}}']),
    lowest('Free disk space', 'bytes', [`min by (pod) (shortlink_node_disk_free_bytes{${p}})`, '{{pod}}']),
    lowest('Volume size', 'bytes', [`max by (pod) (shortlink_node_disk_size_bytes{${p}})`, '{{pod}}']),
  ],
};

const serving: Row = {
  title: 'Serving',
  panels: [
    outcomes('Redirects by result', 'reqps', [[rate(`shortlink_node_redirects_total{${p}}`, 'result'), '{{result}}']]),
    highest('Redirect latency, p50', 's', [
      quantile(0.5, 'shortlink_node_redirect_seconds', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Redirect latency, p99', 's', [
      quantile(0.99, 'shortlink_node_redirect_seconds', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Redirect batch size, mean', 'short', [
      mean('shortlink_node_redirect_batch_codes', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Link cache size', 'bytes', [`sum by (pod) (shortlink_node_link_cache_bytes{${p}})`, '{{pod}}']),
    lines('Link cache hit ratio', 'percentunit', [
      [share('shortlink_node_link_cache_lookups_total', p, 'result="hit"'), 'hits'],
    ]),
    outcomes('API requests', 'reqps', [
      [rate(`shortlink_node_api_requests_total{${p}}`, 'transport, outcome'), '{{transport}} {{outcome}}'],
    ]),
    outcomes('Forwarded requests', 'reqps', [[rate(`shortlink_node_forwards_total{${p}}`, 'result'), '{{result}}']]),
    outcomes('ReadIndex requests', 'ops', [[rate(`shortlink_node_read_indexes_total{${p}}`, 'result'), '{{result}}']]),
    highest('Queue length', 'locale', [`sum by (pod, queue) (shortlink_node_queue_length{${p}})`, '{{pod}} {{queue}}']),
  ],
};

const engine: Row = {
  title: 'Engine',
  panels: [
    highest('Engine turn duration, p99', 's', [
      quantile(0.99, 'shortlink_node_turn_seconds', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Fsync latency, p50', 's', [
      quantile(0.5, 'shortlink_node_fsync_seconds', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Fsync latency, p99', 's', [
      quantile(0.99, 'shortlink_node_fsync_seconds', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Fsync rate', 'ops', [rate(`shortlink_node_fsync_seconds_count{${p}}`, 'pod'), '{{pod}}']),
    highest('Entries per fsync, mean', 'short', [
      mean('shortlink_node_turn_entries', { matchers: p, by: 'pod' }),
      '{{pod}}',
    ]),
    highest('Raft log throughput', 'Bps', [rate(`shortlink_node_turn_bytes_sum{${p}}`, 'pod'), '{{pod}}']),
    outcomes('Writes by result', 'ops', [[rate(`shortlink_node_proposals_total{${p}}`, 'result'), '{{result}}']]),
    outcomes('Raft messages', 'ops', [
      [rate(`shortlink_node_raft_messages_total{${p}}`, 'direction'), '{{direction}}'],
    ]),
    outcomes('Snapshots', 'ops', [
      [rate(`shortlink_node_raft_snapshots_total{${p}}`, 'direction, result'), '{{direction}} {{result}}'],
    ]),
    highest('Snapshot receive rate', 'Bps', [
      rate(`shortlink_node_raft_snapshot_received_bytes_total{${p}}`, 'pod'),
      '{{pod}}',
    ]),
    highest('Commit index', 'locale', [`max by (shard) (shortlink_node_raft_commit_index{${p}})`, 'shard {{shard}}']),
    lowest('Connected peers', 'locale', [`sum by (pod) (shortlink_node_peer_connected{${p}})`, '{{pod}}']),
    lowest('Heartbeats', 'ops', [rate(`shortlink_node_heartbeats_total{${p}}`, 'pod'), '{{pod}}']),
    highest('State hash mismatches', 'ops', [
      rate(`shortlink_node_state_hash_mismatches_total{${p}}`, 'pod'),
      '{{pod}}',
    ]),
  ],
};

const expiry = `shortlink_node_tls_certificate_expiry_timestamp_seconds{${p}}`;
const lifetime = `(${expiry} - shortlink_node_tls_certificate_start_timestamp_seconds{${p}})`;
/** The condition of the alert ShortLinkCertificateExpiresSoon. */
const expiresSoon = `${expiry} - time() < 7 * 86400 unless ${expiry} - time() > 0.1 * ${lifetime}`;
const certificate = health(
  'Certificate expires in',
  's',
  `(vector(0) and on () (${expiresSoon})) or min(${expiry}) - time()`,
  {
    texts: { 0: { text: 'Renew now', color: 'red' } },
    disabledIf: `shortlink_node_ready{${p}}`,
    help: 'The first certificate to expire, with TLS between nodes. Red once less than seven days and a tenth of its lifetime remain.',
  },
);

const chunks: Row = {
  title: 'Chunks and certificates',
  panels: [
    highest('Chunk copies', 'locale', [`sum by (pod) (shortlink_node_chunks_held{${p}})`, '{{pod}}']),
    lines('Cold reads by source', 'ops', [[rate(`shortlink_node_chunk_reads_total{${p}}`, 'tier'), '{{tier}}']]),
    lines('Cold read throughput', 'Bps', [[rate(`shortlink_node_chunk_read_bytes_total{${p}}`, 'tier'), '{{tier}}']]),
    highest('Disk cache size', 'bytes', [`sum by (pod) (shortlink_node_chunk_cache_bytes{${p}})`, '{{pod}}']),
    highest('Disk cache disabled', 'locale', [`max by (pod) (shortlink_node_chunk_cache_off{${p}})`, '{{pod}}']),
    highest('Corrupt disk cache reads', 'ops', [
      rate(`shortlink_node_chunk_cache_damaged_total{${p}}`, 'pod'),
      '{{pod}}',
    ]),
    highest('Chunk operations', 'ops', [
      `${rate(`shortlink_node_chunk_events_total{${p}}`, 'event')} > 0`,
      '{{event}}',
    ]),
    highest('Merge write amplification', 'short', [
      `max by (shard) (shortlink_node_chunk_rewrites{${p}})`,
      'shard {{shard}}',
    ]),
    { ...certificate, width: 8 },
  ],
};

export const nodeDashboard: Dashboard = {
  name: 'shortlink-node',
  title: 'ShortLink / Node',
  description: 'Resources and internals of the selected nodes of a ShortLinkCluster.',
  choices: [
    { name: 'kubernetes', label: 'Kubernetes cluster', metric: 'shortlink_node_info', of: 'cluster' },
    { name: 'namespace', label: 'Namespace', metric: `shortlink_node_info{${inKubernetes}}`, of: 'namespace' },
    {
      name: 'cluster',
      label: 'Cluster',
      metric: `shortlink_node_info{${inKubernetes}, namespace="$namespace"}`,
      of: 'shortlink_cluster',
    },
    { name: 'pod', label: 'Pod', metric: `shortlink_node_info{${ofCluster}}`, of: 'pod', isMulti: true },
  ],
  rows: [overview, machine, serving, engine, chunks],
};

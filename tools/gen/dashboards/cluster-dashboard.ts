// SPDX-License-Identifier: Apache-2.0
import { overviewRows } from './cluster-overview.ts';
import type { Dashboard, Row } from './dashboard.ts';
import { conditionTimeline, highest, lines, lowest, onlyWith, outcomes } from './panels.ts';
import { byOperator, inKubernetes, mean, ofCluster as c, quantile, rate, share, totalRate } from './queries.ts';

const redirects: Row = {
  title: 'Redirects',
  panels: [
    outcomes('Redirects by result', 'reqps', [[rate(`shortlink_node_redirects_total{${c}}`, 'result'), '{{result}}']]),
    lines(
      'Redirect latency',
      's',
      [0.5, 0.9, 0.99].map((q) => [
        quantile(q, 'shortlink_node_redirect_seconds', { matchers: c, by: '' }),
        `p${q * 100}`,
      ]),
    ),
    lines('Link cache hit ratio', 'percentunit', [
      [share('shortlink_node_link_cache_lookups_total', c, 'result="hit"'), 'hits'],
    ]),
    highest('Redirects by pod', 'reqps', [rate(`shortlink_node_redirects_total{${c}}`, 'pod'), '{{pod}}']),
    highest('Open connections', 'locale', [`sum by (pod) (shortlink_node_redirect_connections{${c}})`, '{{pod}}']),
    highest('Dropped connections', 'ops', [
      rate(`shortlink_node_redirect_connections_dropped_total{${c}}`, 'pod'),
      '{{pod}}',
    ]),
  ],
};

const counts: Row = {
  title: 'Clicks and counters',
  panels: [
    outcomes('Classified visits', 'reqps', [[rate(`shortlink_node_visits_total{${c}}`, 'result'), '{{result}}']]),
    lines('Dropped counts', 'ops', [
      [totalRate(`shortlink_node_visits_dropped_total{${c}}`), 'queueFull'],
      [rate(`shortlink_node_counts_dropped_total{${c}}`, 'reason'), '{{reason}}'],
    ]),
    highest('Uncommitted counts', 'bytes', [
      `sum by (pod) (shortlink_node_counts_buffered_bytes{${c}} or 0 * shortlink_node_info{${c}})`,
      '{{pod}}',
    ]),
  ],
};

const leases: Row = {
  title: 'Read leases',
  panels: [
    lowest(
      'Replicas holding a lease',
      'percentunit',
      [`avg by (pod) (shortlink_node_read_lease{${c}})`, '{{pod}}'],
      'A node with a read lease serves redirects without contacting the leader.',
    ),
    lines('Redirects served under a lease', 'reqps', [
      [totalRate(`shortlink_node_leased_redirects_total{${c}}`), 'leased'],
      [totalRate(`shortlink_node_redirects_total{${c}}`), 'all'],
    ]),
    outcomes(
      'ReadIndex requests',
      'ops',
      [[rate(`shortlink_node_read_indexes_total{${c}}`, 'result'), '{{result}}']],
      'Quorum confirmations for reads that no lease covers.',
    ),
  ],
};

const writes: Row = {
  title: 'APIs and writes',
  panels: [
    outcomes('Requests', 'reqps', [
      [rate(`shortlink_node_api_requests_total{${c}}`, 'transport, outcome'), '{{transport}} {{outcome}}'],
    ]),
    lines('Request latency, p99', 's', [
      [quantile(0.99, 'shortlink_node_api_request_seconds', { matchers: c, by: 'transport' }), '{{transport}}'],
    ]),
    outcomes('Writes by result', 'ops', [[rate(`shortlink_node_proposals_total{${c}}`, 'result'), '{{result}}']]),
    highest('Fsync latency, p99', 's', [
      quantile(0.99, 'shortlink_node_fsync_seconds', { matchers: c, by: 'pod' }),
      '{{pod}}',
    ]),
    lines('Queue length', 'locale', [[`sum by (queue) (shortlink_node_queue_length{${c}})`, '{{queue}}']]),
    lines('Mutations per proposal, mean', 'short', [
      [mean('shortlink_node_proposal_mutations', { matchers: c, by: '' }), 'mutations'],
    ]),
  ],
};

const resources: Row = {
  title: 'Disk, memory and rejections',
  panels: [
    lowest('Free disk space', 'percentunit', [
      `min by (pod) (shortlink_node_disk_free_bytes{${c}} / shortlink_node_disk_size_bytes{${c}})`,
      '{{pod}}',
    ]),
    lines(
      'Memory use and limit',
      'bytes',
      [
        [`topk(8, max by (pod) (shortlink_node_memory_used_bytes{${c}}))`, '{{pod}}'],
        [`min(shortlink_node_memory_limit_bytes{${c}} > 0)`, 'lowest limit'],
      ],
      'The eight nodes that use the most.',
    ),
    highest('Requests waiting for memory', 'locale', [
      `sum by (pod) (shortlink_node_requests_waiting{${c}} or 0 * shortlink_node_memory_used_bytes{${c}})`,
      '{{pod}}',
    ]),
    lines('Requests rejected for memory', 'reqps', [
      [rate(`shortlink_node_memory_rejections_total{${c}}`, 'reason'), '{{reason}}'],
    ]),
    highest('Errors by kind', 'reqps', [rate(`shortlink_node_request_errors_total{${c}}`, 'kind'), '{{kind}}']),
    lines('Dropped connections by reason', 'ops', [
      [rate(`shortlink_node_connections_dropped_total{${c}}`, 'reason'), '{{reason}}'],
    ]),
  ],
};

const jobs: Row = {
  title: 'Webhooks and background jobs',
  panels: [
    ...onlyWith(
      'a webhook',
      highest('Webhook lag', 's', [`max by (webhook) (shortlink_node_webhook_lag_seconds{${c}})`, '{{webhook}}']),
    ),
    highest('Failed jobs', 'ops', [rate(`shortlink_node_job_failures_total{${c}}`, 'task'), '{{task}}']),
  ],
};

const streams: Row = {
  title: 'Streams',
  panels: [
    outcomes(
      'Stream requests over HTTP',
      'reqps',
      [[rate(`shortlink_node_stream_requests_total{${c}}`, 'operation, outcome'), '{{operation}} {{outcome}}']],
      'gRPC stream calls are counted with the other API requests.',
    ),
    highest(
      'Open HTTP stream requests',
      'locale',
      [`sum by (pod) (shortlink_node_stream_requests_open{${c}})`, '{{pod}}'],
      'Mostly consumers that wait for messages.',
    ),
    lines('Appends rejected for lack of space', 'ops', [
      [rate(`shortlink_node_no_room_total{${c}, event="stream"}`, 'tier'), '{{tier}}'],
    ]),
  ],
};

const watches: Row = {
  title: 'Watches',
  panels: [
    // A node reports this gauge only after its first watch.
    highest('Open watches', 'locale', [
      `sum by (pod) (shortlink_node_watches{${c}} or 0 * shortlink_node_info{${c}})`,
      '{{pod}}',
    ]),
    lines('Watch events', 'ops', [[rate(`shortlink_node_watch_events_total{${c}}`, 'event'), '{{event}}']]),
    outcomes('Dropped watches and connections', 'ops', [
      [rate(`shortlink_node_watches_dropped_total{${c}}`, 'result'), '{{result}}'],
      [totalRate(`shortlink_node_live_connections_dropped_total{${c}}`), 'connection limit'],
    ]),
  ],
};

const consensus: Row = {
  title: 'Nodes and consensus',
  panels: [
    highest('Leaders per pod', 'locale', [`sum by (pod) (shortlink_node_raft_leader{${c}})`, '{{pod}}']),
    highest('Unreachable voters by shard', 'locale', [
      `max by (shard) (shortlink_node_raft_voters{${c}} - shortlink_node_raft_voters_connected{${c}})`,
      'shard {{shard}}',
    ]),
    highest('Elections in 10 minutes', 'locale', [
      `max by (shard) (changes(shortlink_node_raft_term{${c}}[10m]))`,
      'shard {{shard}}',
    ]),
    outcomes('Nodes by state', 'locale', [[`max by (state) (shortlink_node_ring_nodes{${c}})`, '{{state}}']]),
    highest('Apply lag in entries', 'locale', [
      `max by (pod) (shortlink_node_raft_apply_lag_entries{${c}})`,
      '{{pod}}',
    ]),
    lowest('Ring epoch', 'locale', [`max by (pod) (shortlink_node_ring_epoch{${c}})`, '{{pod}}']),
    lines('Feature level', 'locale', [
      [`max(shortlink_node_level{${c}})`, 'active'],
      [`max(shortlink_node_level_possible{${c}})`, 'supported by all nodes'],
    ]),
    highest('Clock skew', 's', [`max by (pod) (shortlink_node_clock_offset_seconds{${c}})`, '{{pod}}']),
  ],
};

const shards: Row = {
  title: 'Shards',
  panels: [
    highest('Writes by shard', 'ops', [
      `max by (shard) (shortlink_node_shard_writes_per_second{${c}})`,
      'shard {{shard}}',
    ]),
    highest('Writes by leader', 'ops', [`sum by (pod) (shortlink_node_shard_writes_per_second{${c}})`, '{{pod}}']),
    highest('Size by shard', 'bytes', [`max by (shard) (shortlink_node_shard_size_bytes{${c}})`, 'shard {{shard}}']),
    highest(
      'Key range by shard',
      'percentunit',
      [`max by (shard) (shortlink_node_shard_code_share{${c}})`, 'shard {{shard}}'],
      'The share of all generated link codes that the shard owns.',
    ),
    lines('Split or merge progress', 'percentunit', [
      [`max(shortlink_node_resharding_progress{${c}}) or vector(0)`, 'copied'],
    ]),
  ],
};

const cold: Row = {
  title: 'Cold data',
  panels: [
    highest('Hot tier size', 'bytes', [`max by (shard) (shortlink_node_hot_bytes{${c}})`, 'shard {{shard}}']),
    highest('Hot links and keys', 'locale', [`max by (shard) (shortlink_node_hot_keys{${c}})`, 'shard {{shard}}']),
    highest(
      'Upload backlog in generations',
      'locale',
      [`max by (shard) (shortlink_node_generations_waiting{${c}})`, 'shard {{shard}}'],
      'Normally 0 to 2. Writes can be rejected at 16.',
    ),
    lines('Chunks by state', 'locale', [[`max by (state) (shortlink_node_chunks{${c}})`, '{{state}}']]),
    highest('Chunk copies', 'locale', [`sum by (pod) (shortlink_node_chunks_held{${c}})`, '{{pod}}']),
    outcomes('Chunk replication', 'locale', [
      [`max(shortlink_node_chunks_under_replicated{${c}})`, 'underReplicated'],
      [`max(shortlink_node_chunks_moving{${c}})`, 'pending copies'],
    ]),
    highest('Checkpoint age', 's', [
      `max by (shard) (shortlink_node_checkpoint_age_seconds{${c}} < inf)`,
      'shard {{shard}}',
    ]),
    highest('Chunk operations', 'ops', [
      `${rate(`shortlink_node_chunk_events_total{${c}}`, 'event')} > 0`,
      '{{event}}',
    ]),
    highest('Chunk throughput', 'Bps', [`${rate(`shortlink_node_chunk_bytes_total{${c}}`, 'event')} > 0`, '{{event}}']),
    highest('Failed chunk operations', 'ops', [rate(`shortlink_node_chunk_failures_total{${c}}`, 'pod'), '{{pod}}']),
    lines('Cold reads by source', 'ops', [[rate(`shortlink_node_chunk_reads_total{${c}}`, 'tier'), '{{tier}}']]),
    highest('Maximum chunks per lookup', 'locale', [
      `max by (shard) (shortlink_node_chunk_candidates{${c}})`,
      'shard {{shard}}',
    ]),
    lines('Garbage in the object store', 'bytes', [[`max(shortlink_node_chunk_garbage_bytes{${c}})`, 'garbage']]),
    ...onlyWith(
      'backups',
      lines('Time since backup and verification', 's', [
        [`time() - max(shortlink_node_backup_last_seconds{${c}} > 0)`, 'backup'],
        [`time() - max(shortlink_node_backup_verified_seconds{${c}} > 0)`, 'verification'],
      ]),
      lines('Backup size', 'bytes', [[`max(shortlink_node_backup_bytes{${c}})`, 'newest backup']]),
      lines('Backup problems', 'locale', [
        [`max by (reason) (shortlink_node_backup_problem{${c}})`, '{{reason}}'],
        [`max(shortlink_node_backup_damaged_objects{${c}})`, 'damaged objects'],
      ]),
    ),
    outcomes('Last scrub', 'locale', [[`max by (result) (shortlink_node_chunk_scrub_objects{${c}})`, '{{result}}']]),
    lines('Time since the last scrub', 's', [[`time() - max(shortlink_node_chunk_scrub_seconds{${c}} > 0)`, 'scrub']]),
    outcomes('Missing and corrupt chunks', 'ops', [
      [`sum(rate(shortlink_node_chunk_missing_total{${c}}[$__rate_interval]))`, 'missing'],
      [`sum(rate(shortlink_node_chunk_events_total{${c}, event="corrupt"}[$__rate_interval]))`, 'corrupt'],
    ]),
  ],
};

const fromHome = 'Reported by shard leaders, so select the ShortLinkCluster of a home region.';

const regions: Row = {
  title: 'Regions',
  panels: onlyWith(
    'several regions',
    highest('Nodes by region', 'locale', [
      `sum by (region, role) (shortlink_node_region_info{${c}})`,
      '{{region}} ({{role}})',
    ]),
    highest(
      'Replication lag by region',
      's',
      [`max by (region) (shortlink_node_reader_lag_seconds{${c}})`, '{{region}}'],
      `The slowest read replica. ${fromHome}`,
    ),
    highest(
      'Entries behind the leader',
      'locale',
      [`max by (region, shard) (shortlink_node_reader_lag_entries{${c}})`, '{{region}}, shard {{shard}}'],
      fromHome,
    ),
    lowest(
      'Responding read replicas',
      'locale',
      [`min by (region) (shortlink_node_readers_responding{${c}})`, '{{region}}'],
      `In the shard with the fewest. ${fromHome}`,
    ),
  ),
};

const operator: Row = {
  title: 'Status reported by the operator',
  panels: onlyWith(
    'the operator',
    conditionTimeline('Conditions', [
      `max by (type) (shortlink_operator_cluster_condition{${byOperator}})`,
      '{{type}}',
    ]),
    lines('Pods', 'locale', [[`max by (pods) (shortlink_operator_cluster_pods{${byOperator}})`, '{{pods}}']]),
    lines('Time in the current step', 's', [[`max(shortlink_operator_cluster_step_seconds{${byOperator}})`, 'step']]),
    outcomes('Members by state', 'locale', [
      [`max by (state) (shortlink_operator_cluster_nodes{${byOperator}})`, '{{state}}'],
    ]),
    outcomes('Shards', 'locale', [
      [`max by (leader) (shortlink_operator_cluster_shards{${byOperator}})`, 'leader {{leader}}'],
    ]),
    outcomes('Chunks', 'locale', [
      [`max by (chunks) (shortlink_operator_cluster_chunks{${byOperator}})`, '{{chunks}}'],
    ]),
  ),
};

export const clusterDashboard: Dashboard = {
  name: 'shortlink-cluster',
  title: 'ShortLink / Cluster',
  description: 'Health, traffic and storage of a ShortLinkCluster.',
  // Unlike a node's own metrics, `up` keeps a cluster selectable during a long outage.
  choices: [
    { name: 'kubernetes', label: 'Kubernetes cluster', metric: 'up{shortlink_cluster!=""}', of: 'cluster' },
    { name: 'namespace', label: 'Namespace', metric: `up{${inKubernetes}, shortlink_cluster!=""}`, of: 'namespace' },
    {
      name: 'cluster',
      label: 'Cluster',
      metric: `up{${inKubernetes}, namespace="$namespace", shortlink_cluster!=""}`,
      of: 'shortlink_cluster',
    },
  ],
  rows: overviewRows,
  collapsedRows: [
    redirects,
    counts,
    leases,
    writes,
    resources,
    jobs,
    streams,
    watches,
    consensus,
    shards,
    regions,
    cold,
    operator,
  ],
};

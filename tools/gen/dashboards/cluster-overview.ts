// SPDX-License-Identifier: Apache-2.0
// The first screen of the Cluster dashboard.
import type { Row } from './dashboard.ts';
import { health } from './panels.ts';
import { byOperator, freeDiskShare, ofCluster as c, share } from './queries.ts';
import { labelTable, valueTable } from './table.ts';

const ready = `sum(shortlink_node_ready{${c}})`;
const anyReady = `max(shortlink_node_ready{${c}}) == 1`;
const dataLeaders = `shortlink_node_raft_leader{${c}, shard!="0"}`;
const inRegion = `${anyReady} and on () shortlink_node_region_info{${c}}`;
const inReaderRegion = `${anyReady} and on () shortlink_node_region_info{${c}, role="reader"}`;
const staleRedirects = `sum(rate(shortlink_node_redirects_total{${c}, result="stale"}[5m]))`;
const problems = `shortlink_node_health_problem{${c}}`;
const redirectLatency = `sum by (le) (rate(shortlink_node_redirect_seconds_bucket{${c}}[5m]))`;

const visitors: Row = {
  title: 'Are visitors served?',
  panels: [
    health(
      'Redirects',
      'reqps',
      `sum(rate(shortlink_node_redirects_total{${c}}[5m])) and ${ready} + ${staleRedirects} > 0`,
      {
        texts: { 0: { text: 'No visitors', color: 'orange' } },
        help: 'Requests per second, over five minutes. If there are unexpectedly none, check DNS and the Ingress.',
      },
    ),
    // The error rate is valid only while at least one node is serving. Otherwise, the Service has no endpoints and
    // drops requests before any node can count them.
    health(
      'Failed visits',
      'percentunit',
      `(${share('shortlink_node_redirects_total', c, 'result="unavailable"', '5m')}) and ${ready} + ${staleRedirects} > 0`,
      {
        below: 0.001,
        help: 'Share of redirects that returned 503 in five minutes. Unavailable if no node is ready or serving stale redirects.',
      },
    ),
    // Without any redirects, the quantile is not a number.
    health(
      'p99 latency',
      's',
      `(histogram_quantile(0.99, ${redirectLatency}) >= 0 or vector(0)) and ${ready} + ${staleRedirects} > 0`,
      { below: 0.25, help: 'The latency of redirects, measured in the nodes over five minutes.' },
    ),
    health(
      'Failed writes',
      'percentunit',
      `(${share('shortlink_node_proposals_total', c, 'result=~"unavailable|overloaded|timeout"', '5m')}) and ${anyReady}`,
      {
        below: 0.01,
        help: 'Share of the writes that shard leaders could not commit in five minutes. Unavailable if no node can write.',
      },
    ),
    health(
      'Readiness',
      'percentunit',
      `${ready} / (max(shortlink_operator_cluster_pods{${byOperator}, pods="wanted"}) or count(up{${c}}))`,
      {
        atLeast: 1,
        help: 'Ready nodes, as a share of spec.replicas, or of the scrape targets if the operator is not scraped.',
      },
    ),
    // The query looks back one day, so that a shard is still counted after all of its replicas have stopped reporting.
    // The lookback is disabled while any node is ready. In that case, a shard can be missing only because it was
    // split or moved to another region.
    health(
      'Leaderless',
      'short',
      `sum(1 - (max by (shard) (${dataLeaders}) or (0 * max by (shard) (max_over_time(${dataLeaders}[1d])) unless on () ${anyReady})))`,
      {
        below: 1,
        elsewhereIf: inReaderRegion,
        help: 'Data shards without a leader, which cannot accept writes. The meta group is not counted.',
      },
    ),
  ],
};

const damage = [
  `count(shortlink_node_replica_healthy{${c}} == 0)`,
  `count(increase(shortlink_node_chunk_missing_total{${c}}[15m]) > 0)`,
  `sum(shortlink_node_chunk_scrub_objects{${c}, result=~"missing|corrupt"} and on (pod) topk(1, shortlink_node_chunk_scrub_seconds{${c}}))`,
];

const lastBackup = `max(shortlink_node_backup_last_seconds{${c}})`;
const noBackup = -4;
const notCurrent = -5;
/** The nodes decide whether a backup is overdue, because only they know the schedule. */
const backupProblems = `shortlink_node_backup_problem{${c}} or shortlink_node_health_problem{${c}, severity="warning", reason=~"Backup.*"}`;
const backupAge = [
  `(vector(${notCurrent}) and max(${backupProblems}) > 0)`,
  `(vector(${noBackup}) and ${lastBackup} == 0)`,
  `clamp_min(time() - ${lastBackup}, 0)`,
].join(' or ');

const data: Row = {
  title: 'Is the data safe?',
  panels: [
    health(
      'Problems',
      'short',
      `sum(max by (reason) (${problems})) unless on () (up{${c}} unless on (pod) ${problems})`,
      {
        below: 1,
        help: 'States that stop uploads, checkpoints, backups, click commits or retention. Unavailable unless every node reports them.',
      },
    ),
    health('Corruption', 'short', `${damage.map((query) => `(${query} or vector(0))`).join(' + ')} and ${anyReady}`, {
      below: 1,
      help: 'Diverged replicas, nodes that read a missing chunk in 15 minutes, and damaged objects in the last scrub.',
    }),
    health('Backup age', 's', `(${backupAge}) and ${anyReady}`, {
      texts: {
        [noBackup]: { text: 'No backups', color: 'orange' },
        [notCurrent]: { text: 'Not current', color: 'red' },
      },
      elsewhereIf: inReaderRegion,
      disabledIf: `${anyReady} unless on () shortlink_node_health_problem{${c}, reason="BackupsUnknown"} > 0`,
      help: 'The age of the newest backup. If backups are not current, shortlink backup status shows the cause.',
    }),
    health('Checkpoint', 's', `max(shortlink_node_checkpoint_age_seconds{${c}}) < inf and ${anyReady}`, {
      below: 900,
      elsewhereIf: inReaderRegion,
      disabledIf: `${anyReady} unless on () shortlink_node_hot_bytes{${c}}`,
      help: 'The age of the oldest shard’s checkpoint. Writes since then would be lost if all volumes were lost. Requires an object store.',
    }),
    health('Meta leader', 'bool_yes_no', `max(shortlink_node_raft_leader{${c}, shard="0"})`, {
      atLeast: 1,
      elsewhereIf: inRegion,
      help: 'Whether the meta group has a leader, which membership changes and repairs require.',
    }),
    health(
      'Voters down',
      'short',
      `max(shortlink_node_raft_voters{${c}} - shortlink_node_raft_voters_connected{${c}}) and ${anyReady}`,
      { below: 1, elsewhereIf: inReaderRegion, help: 'Voters that the leader cannot reach, in the worst shard.' },
    ),
  ],
};

const byMember = (query: string): string => `label_replace(${query}, "pod", "$1", "name", "(.*)")`;

/** The states of a node, from the best to the worst, each with a query for the nodes that are in it. */
const states = Object.entries({
  Ready: `shortlink_node_ready{${c}} == 1`,
  'Disk almost full': `${freeDiskShare(c)} < 0.1`,
  'Not ready': `shortlink_node_ready{${c}} == 0`,
  Diverged: `shortlink_node_replica_healthy{${c}} == 0`,
  'Not responding': `up{${c}} == 0`,
  Down: byMember(
    `max by (name) (shortlink_node_member_down{${c}}) == 1 or max by (name) (shortlink_node_member_reachable{${c}}) == 0`,
  ),
  Stalled: `shortlink_node_heartbeats_withheld{${c}} == 1`,
});
const worstState = states
  .map(([, query], i) => `${i} * group by (pod) (${query})`)
  .toReversed()
  .join(' or ');

const nodes: Row = {
  title: 'Which node is unwell?',
  panels: [
    valueTable('Nodes', {
      width: 16,
      help: 'The worst state comes first. A stopped node keeps its last disk measurement for a day.',
      labels: { pod: 'Node' },
      columns: [
        { title: 'State', expr: worstState, below: 1, texts: states.map(([text]) => text) },
        { title: 'Free disk', expr: `min by (pod) (${freeDiskShare(c)})`, unit: 'percentunit', atLeast: 0.1 },
        { title: 'Memory', expr: `max by (pod) (process_resident_memory_bytes{${c}})`, unit: 'bytes' },
        {
          title: 'Of limit',
          unit: 'percentunit',
          below: 0.875,
          expr: `max by (pod) (shortlink_node_memory_used_bytes{${c}} / (shortlink_node_memory_limit_bytes{${c}} > 0) or shortlink_node_memory_limit_bytes{${c}} == 0)`,
          zeroText: 'No limit',
        },
        {
          title: 'Fsync, p99',
          unit: 's',
          below: 0.1,
          expr: `histogram_quantile(0.99, sum by (pod, le) (rate(shortlink_node_fsync_seconds_bucket{${c}}[5m]))) >= 0 and on (pod) up{${c}}`,
        },
        { title: 'Uptime', expr: `time() - max by (pod) (process_start_time_seconds{${c}})`, unit: 's', atLeast: 300 },
      ],
    }),
    labelTable('Reported data problems', {
      width: 8,
      help: 'The command shortlink info shows the cause of each problem.',
      labels: { pod: 'Reported by', reason: 'Problem', severity: 'Severity' },
      expr: `max by (pod, reason, severity) (${problems}) > 0`,
    }),
  ],
};

export const overviewRows: readonly Row[] = [visitors, data, nodes];

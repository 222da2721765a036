# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: each alert fires when it should and stays quiet otherwise. e2e/monitoring/rules.e2e.ts runs them.
rule_files:
  - ../../../charts/shortlink-operator/rules/shortlink.yaml
evaluation_interval: 1m
tests:
  - name: 'ShortLinkShardWithoutLeader fires: every replica follows'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '0x10'
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-1", shard="1"}'
        values: '0x10'
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-1", shard="2"}'
        values: '1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkShardWithoutLeader
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Shard 1 of web/links has no leader.'
              description: 'Writes and linearizable reads on this shard fail. Shard 0 is the meta group, which coordinates repairs.'
              runbook_url: 'RUNBOOKS/ShortLinkShardWithoutLeader.md'
  - name: 'ShortLinkShardWithoutLeader is quiet: one of them leads'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '0x10'
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-1", shard="1"}'
        values: '1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkShardWithoutLeader
        exp_alerts: []
  - name: 'ShortLinkShardWithoutLeader is quiet: an election takes half a minute'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '1x4 0 0x5'
      - series: 'shortlink_node_raft_leader{namespace="web", shortlink_cluster="links", pod="links-1", shard="1"}'
        values: '0x4 0 1x5'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkShardWithoutLeader
        exp_alerts: []
  - name: 'ShortLinkQuorumAtRisk fires: two of three voters are reached'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_voters{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x20'
      - series: 'shortlink_node_raft_voters_connected{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '2x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkQuorumAtRisk
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Shard 1 of web/links is one failure away from losing quorum.'
              description: 'The leader can reach only 2 voters, the minimum for quorum.'
              runbook_url: 'RUNBOOKS/ShortLinkQuorumAtRisk.md'
  - name: 'ShortLinkQuorumAtRisk fires: three of five voters are reached'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_voters{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '5x20'
      - series: 'shortlink_node_raft_voters_connected{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkQuorumAtRisk
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Shard 1 of web/links is one failure away from losing quorum.'
              description: 'The leader can reach only 3 voters, the minimum for quorum.'
              runbook_url: 'RUNBOOKS/ShortLinkQuorumAtRisk.md'
  - name: 'ShortLinkQuorumAtRisk is quiet: all of them are'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_voters{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x20'
      - series: 'shortlink_node_raft_voters_connected{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkQuorumAtRisk
        exp_alerts: []
  - name: 'ShortLinkQuorumAtRisk is quiet: four of five are'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_voters{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '5x20'
      - series: 'shortlink_node_raft_voters_connected{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '4x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkQuorumAtRisk
        exp_alerts: []
  - name: 'ShortLinkQuorumAtRisk is quiet: there are two only, which the status says anyway'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_voters{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '2x20'
      - series: 'shortlink_node_raft_voters_connected{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '2x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkQuorumAtRisk
        exp_alerts: []
  - name: 'ShortLinkQuorumAtRisk is quiet: a pod restarts within four minutes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_voters{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x20'
      - series: 'shortlink_node_raft_voters_connected{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x5 2x4 3x11'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkQuorumAtRisk
        exp_alerts: []
  - name: 'ShortLinkElections fires: a term a minute'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_term{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3+1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkElections
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Shard 1 of web/links has frequent leader elections.'
              description: 'The Raft term changed 15 times in 15 minutes. Each election pauses writes.'
              runbook_url: 'RUNBOOKS/ShortLinkElections.md'
  - name: 'ShortLinkElections is quiet: a leader moved twice'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_term{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '3x10 4x5 5x20'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkElections
        exp_alerts: []
  - name: 'ShortLinkReplicaLags fires: the backlog grows'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_apply_lag_entries{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '0+3000x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkReplicaLags
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'The replica of shard 1 on node web/links-0 is lagging.'
              description: '60000 committed entries are waiting to be applied.'
              runbook_url: 'RUNBOOKS/ShortLinkReplicaLags.md'
  - name: 'ShortLinkReplicaLags is quiet: it is worked off'
    interval: 1m
    input_series:
      - series: 'shortlink_node_raft_apply_lag_entries{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '20000-4000x5 0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkReplicaLags
        exp_alerts: []
  - name: 'ShortLinkReplicaDiffers fires: one of them differs'
    interval: 1m
    input_series:
      - series: 'shortlink_node_replica_healthy{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '1 1 0x10'
      - series: 'shortlink_node_replica_healthy{namespace="web", shortlink_cluster="links", pod="links-1", shard="1"}'
        values: '1x12'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkReplicaDiffers
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: critical
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'The replica of shard 1 on node web/links-0 has diverged from its leader.'
              description: 'The replica has stopped serving. Always investigate, because divergence indicates a bug or data corruption.'
              runbook_url: 'RUNBOOKS/ShortLinkReplicaDiffers.md'
  - name: 'ShortLinkReplicaDiffers is quiet: all are the same'
    interval: 1m
    input_series:
      - series: 'shortlink_node_replica_healthy{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '1x12'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkReplicaDiffers
        exp_alerts: []
  - name: 'ShortLinkClockOff fires: five seconds apart'
    interval: 1m
    input_series:
      - series: 'shortlink_node_clock_offset_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '5x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkClockOff
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Node web/links-0 reports clock skew.'
              description: 'Its clock differs from a peer by 5s. A node whose skew exceeds clock.maxJumpMs (10 s by default) cannot be a leader.'
              runbook_url: 'RUNBOOKS/ShortLinkClockOff.md'
  - name: 'ShortLinkClockOff is quiet: thirty milliseconds apart'
    interval: 1m
    input_series:
      - series: 'shortlink_node_clock_offset_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0.03x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkClockOff
        exp_alerts: []
  - name: 'ShortLinkClockOff is quiet: for a moment only'
    interval: 1m
    input_series:
      - series: 'shortlink_node_clock_offset_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0.03x10 5x3 0.03x20'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkClockOff
        exp_alerts: []
  - name: 'ShortLinkRegionLags fires: a minute behind'
    interval: 1m
    input_series:
      - series: 'shortlink_node_reader_lag_seconds{namespace="web", shortlink_cluster="links", pod="links-0", shard="1", region="us"}'
        values: '60x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkRegionLags
        exp_alerts:
          - exp_labels:
              namespace: web
              region: us
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Read replicas in region us lag behind web/links.'
              description: 'The slowest one is 1m 0s behind, so redirects there may be slow or stale.'
              runbook_url: 'RUNBOOKS/ShortLinkRegionLags.md'
  - name: 'ShortLinkRegionLags is quiet: a reader restarts'
    interval: 1m
    input_series:
      - series: 'shortlink_node_reader_lag_seconds{namespace="web", shortlink_cluster="links", pod="links-0", shard="1", region="us"}'
        values: '0.1x12 60 120 0.1x5'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkRegionLags
        exp_alerts: []

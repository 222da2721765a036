# SPDX-License-Identifier: Apache-2.0
rule_files:
  - ../../../charts/shortlink-operator/rules/shortlink.yaml
evaluation_interval: 1m
tests:
  - name: a diverged history fires at once
    interval: 1m
    input_series:
      - series: 'shortlink_node_health_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="HistoryDiverged", severity="critical"}'
        values: '0 0 1'
    alert_rule_test:
      - { eval_time: 1m, alertname: ShortLinkHistoryDiverged, exp_alerts: [] }
      - eval_time: 2m
        alertname: ShortLinkHistoryDiverged
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, severity: critical }
            exp_annotations:
              summary: 'The object store contains another history of web/links.'
              description: 'The cluster still serves requests, but uploads and backups have stopped. Its volumes were probably rolled back.'
              runbook_url: RUNBOOKS/ShortLinkHistoryDiverged.md
  - name: a change of leader does not postpone the alert on a failing job
    interval: 1m
    input_series:
      - series: 'shortlink_node_health_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="RetentionFailing", severity="warning"}'
        values: '1x7 0x10'
      - series: 'shortlink_node_health_problem{namespace="web", shortlink_cluster="links", pod="links-1", reason="RetentionFailing", severity="warning"}'
        values: '0x8 1x10'
    alert_rule_test:
      - { eval_time: 14m, alertname: ShortLinkWorkStopped, exp_alerts: [] }
      - eval_time: 15m
        alertname: ShortLinkWorkStopped
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, reason: RetentionFailing, severity: warning }
            exp_annotations:
              summary: 'Background work in web/links has stopped (RetentionFailing).'
              description: 'shortlink info shows the affected nodes and the cause.'
              runbook_url: RUNBOOKS/ShortLinkWorkStopped.md
  - name: a node stays unknown for an hour
    interval: 1m
    input_series:
      - series: 'shortlink_node_health_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="NodeUnknown", severity="unknown"}'
        values: '1x60'
    alert_rule_test:
      - { eval_time: 59m, alertname: ShortLinkHealthUnknown, exp_alerts: [] }
      - eval_time: 60m
        alertname: ShortLinkHealthUnknown
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, reason: NodeUnknown, severity: warning }
            exp_annotations:
              summary: 'The health of web/links is unknown (NodeUnknown).'
              description: 'shortlink info shows the affected nodes and the cause.'
              runbook_url: RUNBOOKS/ShortLinkHealthUnknown.md
  - name: successive leaders cannot read the checkpoint
    interval: 1m
    input_series:
      - series: 'shortlink_node_checkpoint_age_seconds{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: 'Inf Inf Inf stale'
      - series: 'shortlink_node_checkpoint_age_seconds{namespace="web", shortlink_cluster="links", pod="links-1", shard="1"}'
        values: '_ _ _ Inf Inf Inf'
    alert_rule_test:
      - { eval_time: 4m, alertname: ShortLinkCheckpointOld, exp_alerts: [] }
      - eval_time: 5m
        alertname: ShortLinkCheckpointOld
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, shard: '1', severity: warning }
            exp_annotations:
              summary: 'Recent writes to shard 1 of web/links are not backed up.'
              description: 'The latest checkpoint in the object store is missing or unreadable. Later writes would be lost if all volumes were lost.'
              runbook_url: RUNBOOKS/ShortLinkCheckpointOld.md
  - name: an index stays full
    interval: 1m
    input_series:
      - series: 'shortlink_node_health_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="SearchIndexFull", severity="warning"}'
        values: '1x15'
    alert_rule_test:
      - { eval_time: 14m, alertname: ShortLinkIndexFull, exp_alerts: [] }
      - eval_time: 15m
        alertname: ShortLinkIndexFull
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, reason: SearchIndexFull, severity: warning }
            exp_annotations:
              summary: 'An index of web/links has reached its size limit (SearchIndexFull).'
              description: 'Searches or reports may be incomplete. shortlink info shows the affected nodes and the limit.'
              runbook_url: RUNBOOKS/ShortLinkIndexFull.md

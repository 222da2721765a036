# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: each alert fires when it should and stays quiet otherwise. e2e/monitoring/rules.e2e.ts runs them.
rule_files:
  - ../../../charts/shortlink-operator/rules/shortlink.yaml
evaluation_interval: 1m
tests:
  - name: 'ShortLinkClusterDown fires two minutes after the last node stops'
    interval: 1m
    input_series:
      - series: 'up{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1 0x20'
      - series: 'up{namespace="web", shortlink_cluster="links", pod="links-1"}'
        values: '1x9 0x10'
    alert_rule_test:
      - eval_time: 11m
        alertname: ShortLinkClusterDown
        exp_alerts: []
      - eval_time: 12m
        alertname: ShortLinkClusterDown
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, severity: critical }
            exp_annotations:
              summary: 'No node of web/links is responding.'
              description: 'Prometheus cannot scrape any node. Unless only Prometheus is disconnected, all redirects and API requests are failing.'
              runbook_url: 'RUNBOOKS/ShortLinkClusterDown.md'
  - name: 'ShortLinkClusterDown is quiet: the cluster is suspended'
    interval: 1m
    input_series:
      - series: 'up{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1 1 0 stale'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkClusterDown
        exp_alerts: []
  - name: 'ShortLinkNodeNotAlive names each node once, and keeps firing when the quorum is lost'
    interval: 1m
    input_series:
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="DOWN"}'
        values: '1x5 stale'
      - series: 'shortlink_node_member_down{namespace="web", shortlink_cluster="links", pod="links-0", name="links-1"}'
        values: '0x5 stale'
      - series: 'shortlink_node_member_down{namespace="web", shortlink_cluster="links", pod="links-0", name="links-2"}'
        values: '1x5 stale'
      - series: 'shortlink_node_member_reachable{namespace="web", shortlink_cluster="links", pod="links-0", name="links-0"}'
        values: '1x20'
      - series: 'shortlink_node_member_reachable{namespace="web", shortlink_cluster="links", pod="links-0", name="links-1"}'
        values: '1x5 0x15'
      - series: 'shortlink_node_member_reachable{namespace="web", shortlink_cluster="links", pod="links-0", name="links-2"}'
        values: '0x20'
      - series: 'shortlink_node_peer_connected{namespace="web", shortlink_cluster="links", pod="links-0", node="n2"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: ShortLinkNodeNotAlive
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-2, severity: warning }
            exp_annotations:
              summary: 'Node links-2 of web/links is down.'
              description: 'The node has stopped, is stalled, or is disconnected from the other nodes.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeNotAlive.md'
      - eval_time: 6m
        alertname: ShortLinkNodeNotAlive
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-2, severity: warning }
            exp_annotations:
              summary: 'Node links-2 of web/links is down.'
              description: 'The node has stopped, is stalled, or is disconnected from the other nodes.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeNotAlive.md'
      - eval_time: 15m
        alertname: ShortLinkNodeNotAlive
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-1, severity: warning }
            exp_annotations:
              summary: 'Node links-1 of web/links is down.'
              description: 'The node has stopped, is stalled, or is disconnected from the other nodes.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeNotAlive.md'
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-2, severity: warning }
            exp_annotations:
              summary: 'Node links-2 of web/links is down.'
              description: 'The node has stopped, is stalled, or is disconnected from the other nodes.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeNotAlive.md'
      - eval_time: 15m
        alertname: ShortLinkNodesCutOff
        exp_alerts: []
  - name: 'ShortLinkNodeNotAlive is quiet: the leader receives heartbeats from the node'
    interval: 1m
    input_series:
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="DOWN"}'
        values: '0x10'
      - series: 'shortlink_node_member_reachable{namespace="web", shortlink_cluster="links", pod="links-1", name="links-2"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodeNotAlive
        exp_alerts: []
  - name: 'ShortLinkDiskAlmostFull fires after the node has exited, until its target is removed'
    interval: 1m
    input_series:
      - series: 'shortlink_node_disk_free_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '50 1 stale'
      - series: 'shortlink_node_disk_size_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '100 100 stale'
      - series: 'up{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1 1 0x120 stale'
    alert_rule_test:
      - eval_time: 2h
        alertname: ShortLinkDiskAlmostFull
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-0, severity: critical }
            exp_annotations:
              summary: 'The volume of node web/links-0 is almost full.'
              description: 'Only 1% of the volume is free. If it fills up, the node exits and cannot restart until space is freed.'
              runbook_url: 'RUNBOOKS/ShortLinkDiskAlmostFull.md'
      - eval_time: 2h5m
        alertname: ShortLinkDiskAlmostFull
        exp_alerts: []

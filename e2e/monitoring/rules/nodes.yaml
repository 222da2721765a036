# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: each alert fires when it should and stays quiet otherwise. e2e/monitoring/rules.e2e.ts runs them.
rule_files:
  - ../../../charts/shortlink-operator/rules/shortlink.yaml
evaluation_interval: 1m
tests:
  - name: 'ShortLinkNodeNotAlive is quiet: all are alive'
    interval: 1m
    input_series:
      - series: 'shortlink_node_member_down{namespace="web", shortlink_cluster="links", pod="links-0", name="links-1"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodeNotAlive
        exp_alerts: []
  - name: 'ShortLinkNodeNotAlive is quiet: one restarts'
    interval: 1m
    input_series:
      - series: 'shortlink_node_member_down{namespace="web", shortlink_cluster="links", pod="links-0", name="links-1"}'
        values: '0x5 1 0x15'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodeNotAlive
        exp_alerts: []
  - name: 'ShortLinkNodeNotScraped fires: it does not answer'
    interval: 1m
    input_series:
      - series: 'up{namespace="web", shortlink_cluster="links", pod="links-0", job="web/links-nodes"}'
        values: '1 0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkNodeNotScraped
        exp_alerts:
          - exp_labels:
              job: web/links-nodes
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Prometheus cannot scrape node web/links-0.'
              description: 'No metrics are available from this node of links, so alerts that depend on them cannot fire.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeNotScraped.md'
  - name: 'ShortLinkNodeNotScraped is quiet: it answers'
    interval: 1m
    input_series:
      - series: 'up{namespace="web", shortlink_cluster="links", pod="links-0", job="web/links-nodes"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkNodeNotScraped
        exp_alerts: []
  - name: 'ShortLinkNodeNotScraped is quiet: another program does not answer'
    interval: 1m
    input_series:
      - series: 'up{namespace="web", pod="other-0", job="other"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkNodeNotScraped
        exp_alerts: []
  - name: 'ShortLinkNodeNotReady fires: it waits for others'
    interval: 1m
    input_series:
      - series: 'shortlink_node_ready{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodeNotReady
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Node web/links-0 is not ready.'
              description: 'The node is running but failing its readiness check. See /readyz for the cause.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeNotReady.md'
  - name: 'ShortLinkNodeNotReady is quiet: it starts, which takes two minutes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_ready{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0 0 1x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodeNotReady
        exp_alerts: []
  - name: 'ShortLinkNodeRestarting fires: every five minutes'
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1x4 300x4 600x4 900x4 1200x20'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkNodeRestarting
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Node web/links-0 is restarting repeatedly.'
              description: 'The process restarted 4 times in 30 minutes.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeRestarting.md'
  - name: 'ShortLinkNodeRestarting is quiet: an upgrade restarts it once'
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1x10 600x20'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkNodeRestarting
        exp_alerts: []
  - name: 'ShortLinkNodeRestarting is quiet: another program restarts'
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{namespace="web", pod="other-0"}'
        values: '0+60x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkNodeRestarting
        exp_alerts: []
  - name: 'ShortLinkNodeSick fires: a write does not return'
    interval: 1m
    input_series:
      - series: 'shortlink_node_heartbeats_withheld{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0 1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkNodeSick
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'The disk or engine of node web/links-0 is stalled.'
              description: 'The node has stopped sending heartbeats so that other nodes take over.'
              runbook_url: 'RUNBOOKS/ShortLinkNodeSick.md'
  - name: 'ShortLinkNodeSick is quiet: heartbeats leave'
    interval: 1m
    input_series:
      - series: 'shortlink_node_heartbeats_withheld{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkNodeSick
        exp_alerts: []
  - name: 'ShortLinkNodesCutOff fires: two that live do not reach each other'
    interval: 1m
    input_series:
      - series: 'shortlink_node_peer_connected{namespace="web", shortlink_cluster="links", pod="links-0", node="n1"}'
        values: '0x20'
      - series: 'shortlink_node_peer_connected{namespace="web", shortlink_cluster="links", pod="links-1", node="n0"}'
        values: '0x20'
      - series: 'shortlink_node_peer_connected{namespace="web", shortlink_cluster="links", pod="links-2", node="n0"}'
        values: '1x20'
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="ALIVE"}'
        values: '3x20'
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="DOWN"}'
        values: '0x20'
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="SUSPECT"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodesCutOff
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'web/links has a partial network partition.'
              description: '2 peer connections are down although every node is alive.'
              runbook_url: 'RUNBOOKS/ShortLinkNodesCutOff.md'
  - name: 'ShortLinkNodesCutOff is quiet: the other one is down, which is another alert'
    interval: 1m
    input_series:
      - series: 'shortlink_node_peer_connected{namespace="web", shortlink_cluster="links", pod="links-0", node="n1"}'
        values: '0x20'
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="ALIVE"}'
        values: '2x20'
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="DOWN"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodesCutOff
        exp_alerts: []
  - name: 'ShortLinkNodesCutOff is quiet: all reach each other'
    interval: 1m
    input_series:
      - series: 'shortlink_node_peer_connected{namespace="web", shortlink_cluster="links", pod="links-0", node="n1"}'
        values: '1x20'
      - series: 'shortlink_node_ring_nodes{namespace="web", shortlink_cluster="links", pod="links-0", state="DOWN"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkNodesCutOff
        exp_alerts: []
  - name: 'ShortLinkRingBraked fires: two of three are down'
    interval: 1m
    input_series:
      - series: 'shortlink_node_ring_braked{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkRingBraked
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'Rebalancing in web/links is paused because too many nodes are down.'
              description: 'No data is moved or repaired until nodes return or an administrator marks them as permanently lost.'
              runbook_url: 'RUNBOOKS/ShortLinkRingBraked.md'
  - name: 'ShortLinkRingBraked is quiet: nothing is braked'
    interval: 1m
    input_series:
      - series: 'shortlink_node_ring_braked{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkRingBraked
        exp_alerts: []
  - name: 'ShortLinkSlowDisk fires: one of ten writes takes a quarter of a second'
    interval: 1m
    input_series:
      - series: 'shortlink_node_fsync_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.1"}'
        values: '0+90x30'
      - series: 'shortlink_node_fsync_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+100x30'
      - series: 'shortlink_node_fsync_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="+Inf"}'
        values: '0+100x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkSlowDisk
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'The disk of node web/links-0 is slow.'
              description: 'The p99 fsync latency is 235ms. Every write waits for an fsync on a majority of replicas.'
              runbook_url: 'RUNBOOKS/ShortLinkSlowDisk.md'
  - name: 'ShortLinkSlowDisk is quiet: one of a thousand does'
    interval: 1m
    input_series:
      - series: 'shortlink_node_fsync_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.1"}'
        values: '0+999x30'
      - series: 'shortlink_node_fsync_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+1000x30'
      - series: 'shortlink_node_fsync_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="+Inf"}'
        values: '0+1000x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkSlowDisk
        exp_alerts: []
  - name: 'ShortLinkThreadBlocked fires: the engine is late all the time'
    interval: 1m
    input_series:
      - series: 'shortlink_node_event_loop_delay_seconds{namespace="web", shortlink_cluster="links", pod="links-0", thread="engine", quantile="0.99"}'
        values: '0.6x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkThreadBlocked
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
              thread: engine
            exp_annotations:
              summary: 'The engine thread of node web/links-0 has high event loop delay.'
              description: 'The p99 event loop delay is 600ms.'
              runbook_url: 'RUNBOOKS/ShortLinkThreadBlocked.md'
  - name: 'ShortLinkThreadBlocked is quiet: the thread of the chunks is, which may compute for long'
    interval: 1m
    input_series:
      - series: 'shortlink_node_event_loop_delay_seconds{namespace="web", shortlink_cluster="links", pod="links-0", thread="chunk", quantile="0.99"}'
        values: '3x30'
      - series: 'shortlink_node_event_loop_delay_seconds{namespace="web", shortlink_cluster="links", pod="links-0", thread="engine", quantile="0.99"}'
        values: '0.001x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkThreadBlocked
        exp_alerts: []
  - name: 'ShortLinkThreadBlocked is quiet: once, for a moment'
    interval: 1m
    input_series:
      - series: 'shortlink_node_event_loop_delay_seconds{namespace="web", shortlink_cluster="links", pod="links-0", thread="engine", quantile="1"}'
        values: '3x30'
      - series: 'shortlink_node_event_loop_delay_seconds{namespace="web", shortlink_cluster="links", pod="links-0", thread="engine", quantile="0.99"}'
        values: '0.001x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkThreadBlocked
        exp_alerts: []
  - name: 'ShortLinkDiskFilling fires: a gibibyte in ten minutes, and 40 are free'
    interval: 1m
    input_series:
      - series: 'shortlink_node_disk_free_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '107374182400-107374182x700'
      - series: 'shortlink_node_disk_size_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '107374182400x700'
    alert_rule_test:
      - eval_time: 10h30m
        alertname: ShortLinkDiskFilling
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'The volume of node web/links-0 is predicted to fill within a day.'
              description: 'At the rate of the last six hours, the volume will run out of space within 24 hours.'
              runbook_url: 'RUNBOOKS/ShortLinkDiskFilling.md'
  - name: 'ShortLinkDiskFilling is quiet: it stays as it is'
    interval: 1m
    input_series:
      - series: 'shortlink_node_disk_free_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '32212254720x700'
      - series: 'shortlink_node_disk_size_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '107374182400x700'
    alert_rule_test:
      - eval_time: 10h30m
        alertname: ShortLinkDiskFilling
        exp_alerts: []
  - name: 'ShortLinkDiskFilling is quiet: it fills slowly'
    interval: 1m
    input_series:
      - series: 'shortlink_node_disk_free_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '42949672960-107374x700'
      - series: 'shortlink_node_disk_size_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '107374182400x700'
    alert_rule_test:
      - eval_time: 10h30m
        alertname: ShortLinkDiskFilling
        exp_alerts: []
  - name: 'ShortLinkDiskAlmostFull fires: a twentieth is free'
    interval: 1m
    input_series:
      - series: 'shortlink_node_disk_free_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '5368709120x20'
      - series: 'shortlink_node_disk_size_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '107374182400x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkDiskAlmostFull
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'The volume of node web/links-0 is almost full.'
              description: 'Only 5% of the volume is free. If it fills up, the node exits and cannot restart until space is freed.'
              runbook_url: 'RUNBOOKS/ShortLinkDiskAlmostFull.md'
  - name: 'ShortLinkDiskAlmostFull is quiet: a fifth is free'
    interval: 1m
    input_series:
      - series: 'shortlink_node_disk_free_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '21474836480x20'
      - series: 'shortlink_node_disk_size_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '107374182400x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkDiskAlmostFull
        exp_alerts: []
  - name: 'ShortLinkCertificateExpiresSoon fires: in three days'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '262800x120'
    alert_rule_test:
      - eval_time: 1h30m
        alertname: ShortLinkCertificateExpiresSoon
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'The certificate of node web/links-0 has not been renewed.'
              description: 'The certificate expires in 2d 23h 30m 0s, and its renewal is overdue.'
              runbook_url: 'RUNBOOKS/ShortLinkCertificateExpiresSoon.md'
  - name: 'ShortLinkCertificateExpiresSoon is quiet: in a month'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '2592000x120'
    alert_rule_test:
      - eval_time: 1h30m
        alertname: ShortLinkCertificateExpiresSoon
        exp_alerts: []
  - name: 'ShortLinkCertificateExpiresSoon is quiet: it is renewed in time'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '262800x30 7776000x90'
    alert_rule_test:
      - eval_time: 1h30m
        alertname: ShortLinkCertificateExpiresSoon
        exp_alerts: []
  - name: 'ShortLinkCertificateExpiresSoon is quiet: a third of a week is left'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_start_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '-403200x120'
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '201600x120'
    alert_rule_test:
      - eval_time: 1h30m
        alertname: ShortLinkCertificateExpiresSoon
        exp_alerts: []
  - name: 'ShortLinkCertificateExpiresSoon fires: ten hours of a week are left'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_start_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '-563400x120'
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '41400x120'
    alert_rule_test:
      - eval_time: 1h30m
        alertname: ShortLinkCertificateExpiresSoon
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'The certificate of node web/links-0 has not been renewed.'
              description: 'The certificate expires in 10h 0m 0s, and its renewal is overdue.'
              runbook_url: 'RUNBOOKS/ShortLinkCertificateExpiresSoon.md'
  - name: 'ShortLinkCertificateExpires fires: in ten hours'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '36600x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkCertificateExpires
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'The certificate of node web/links-0 expires within a day.'
              description: 'The certificate expires in 10h 0m 0s. The node will then be unable to connect to its peers.'
              runbook_url: 'RUNBOOKS/ShortLinkCertificateExpires.md'
  - name: 'ShortLinkCertificateExpires is quiet: a third of a day is left'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_start_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '-57600x120'
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '28800x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkCertificateExpires
        exp_alerts: []
  - name: 'ShortLinkCertificateExpires fires: an hour of a day is left'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_start_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '-82200x120'
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '4200x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkCertificateExpires
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'The certificate of node web/links-0 expires within a day.'
              description: 'The certificate expires in 1h 0m 0s. The node will then be unable to connect to its peers.'
              runbook_url: 'RUNBOOKS/ShortLinkCertificateExpires.md'
  - name: 'ShortLinkCertificateExpires is quiet: in two days'
    interval: 1m
    input_series:
      - series: 'shortlink_node_tls_certificate_expiry_timestamp_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '172800x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: ShortLinkCertificateExpires
        exp_alerts: []

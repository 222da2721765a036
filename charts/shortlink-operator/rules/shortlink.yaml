# SPDX-License-Identifier: Apache-2.0
# Rules for Prometheus. templates/prometheus-rules.yaml puts them into a PrometheusRule, with RUNBOOKS replaced by
# monitoring.rules.runbookBaseUrl. Each alert has a page in docs/operations/runbooks and tests in e2e/monitoring/rules.
# `make fix` generates shortlink-nodes.yaml from this file, without the last group, which needs the operator.
# A cluster's PodMonitor adds the labels namespace, pod and shortlink_cluster. The operator's per-cluster metrics have
# cluster_namespace and shortlink_cluster.
# A burst stays in a rate window after it ends, so an alert on sustained failures needs a window of at most half its `for`.
groups:
  - name: shortlink-recording
    rules:
      - record: shortlink:redirects:rate5m
        expr: sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total[5m]))
      - record: shortlink:redirect_errors:ratio_rate5m
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total{result="unavailable"}[5m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total[5m]))
      - record: shortlink:redirect_errors:ratio_rate30m
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total{result="unavailable"}[30m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total[30m]))
      - record: shortlink:redirect_errors:ratio_rate1h
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total{result="unavailable"}[1h]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total[1h]))
      - record: shortlink:redirect_errors:ratio_rate6h
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total{result="unavailable"}[6h]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirects_total[6h]))
      - record: shortlink:redirects_slow:ratio_rate5m
        expr: |-
          1 - sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_bucket{le="0.25"}[5m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_count[5m]))
      - record: shortlink:redirects_slow:ratio_rate30m
        expr: |-
          1 - sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_bucket{le="0.25"}[30m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_count[30m]))
      - record: shortlink:redirects_slow:ratio_rate1h
        expr: |-
          1 - sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_bucket{le="0.25"}[1h]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_count[1h]))
      - record: shortlink:redirects_slow:ratio_rate6h
        expr: |-
          1 - sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_bucket{le="0.25"}[6h]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_redirect_seconds_count[6h]))
      - record: shortlink:create_errors:ratio_rate5m
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome="serverError"}[5m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome!="clientError"}[5m]))
      - record: shortlink:create_errors:ratio_rate30m
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome="serverError"}[30m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome!="clientError"}[30m]))
      - record: shortlink:create_errors:ratio_rate1h
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome="serverError"}[1h]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome!="clientError"}[1h]))
      - record: shortlink:create_errors:ratio_rate6h
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome="serverError"}[6h]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_link_creates_total{outcome!="clientError"}[6h]))

  - name: shortlink-requests
    rules:
      # SLO: 99.9% over 30 days. A burn rate of 14.4 for an hour uses 2% of the budget, and 6 for six hours uses 5%. The short
      # window resolves the alert soon after recovery. Up to 10 failures are ignored, whatever their share.
      - alert: ShortLinkRedirectsFailing
        expr: |-
          shortlink:redirect_errors:ratio_rate1h > 14.4 * 0.001
          and shortlink:redirect_errors:ratio_rate5m > 14.4 * 0.001
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_redirects_total{result="unavailable"}[1h])) > 10
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Redirects in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are failing.
          description: '{{ $value | humanizePercentage }} of redirects in the last hour returned 503. At this rate, the 30-day error budget of 0.1% is exhausted in about two days or less.'
          runbook_url: RUNBOOKS/ShortLinkRedirectsFailing.md
      - alert: ShortLinkRedirectErrorBudgetBurning
        expr: |-
          shortlink:redirect_errors:ratio_rate6h > 6 * 0.001
          and shortlink:redirect_errors:ratio_rate30m > 6 * 0.001
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_redirects_total{result="unavailable"}[6h])) > 10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Redirects in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are failing intermittently.
          description: '{{ $value | humanizePercentage }} of redirects in the last six hours returned 503. At this rate, the 30-day error budget of 0.1% is exhausted within five days.'
          runbook_url: RUNBOOKS/ShortLinkRedirectErrorBudgetBurning.md
      # SLO: 99% within 250 ms.
      - alert: ShortLinkRedirectsSlow
        expr: |-
          shortlink:redirects_slow:ratio_rate1h > 14.4 * 0.01
          and shortlink:redirects_slow:ratio_rate5m > 14.4 * 0.01
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_redirect_seconds_count[1h])) > 100
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Redirects in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are slow.
          description: '{{ $value | humanizePercentage }} of redirects in the last hour took longer than 250 ms.'
          runbook_url: RUNBOOKS/ShortLinkRedirectsSlow.md
      - alert: ShortLinkRedirectLatencyBudgetBurning
        expr: |-
          shortlink:redirects_slow:ratio_rate6h > 6 * 0.01
          and shortlink:redirects_slow:ratio_rate30m > 6 * 0.01
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_redirect_seconds_count[6h])) > 100
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Redirects in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are intermittently slow.
          description: '{{ $value | humanizePercentage }} of redirects in the last six hours took longer than 250 ms.'
          runbook_url: RUNBOOKS/ShortLinkRedirectLatencyBudgetBurning.md
      # SLO: 99.9% over 30 days. Invalid requests count neither as successes nor as failures.
      - alert: ShortLinkCreatesFailing
        expr: |-
          shortlink:create_errors:ratio_rate1h > 14.4 * 0.001
          and shortlink:create_errors:ratio_rate5m > 14.4 * 0.001
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_link_creates_total{outcome="serverError"}[1h])) > 10
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Creates in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are failing.
          description: '{{ $value | humanizePercentage }} of valid creates in the last hour failed. At this rate, the 30-day error budget of 0.1% is exhausted in about two days or less.'
          runbook_url: RUNBOOKS/ShortLinkCreatesFailing.md
      - alert: ShortLinkCreateErrorBudgetBurning
        expr: |-
          shortlink:create_errors:ratio_rate6h > 6 * 0.001
          and shortlink:create_errors:ratio_rate30m > 6 * 0.001
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_link_creates_total{outcome="serverError"}[6h])) > 10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Creates in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are failing intermittently.
          description: '{{ $value | humanizePercentage }} of valid creates in the last six hours failed. At this rate, the 30-day error budget of 0.1% is exhausted within five days.'
          runbook_url: RUNBOOKS/ShortLinkCreateErrorBudgetBurning.md
      - alert: ShortLinkApiErrors
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_api_requests_total{outcome="serverError"}[5m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_api_requests_total[5m])) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: API requests to {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are failing.
          description: '{{ $value | humanizePercentage }} of API requests are failing with server errors.'
          runbook_url: RUNBOOKS/ShortLinkApiErrors.md
      - alert: ShortLinkWritesRefused
        expr: sum by (namespace, shortlink_cluster) (rate(shortlink_node_proposals_total{result="overloaded"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is rejecting writes.'
          description: '{{ $value | printf "%.1f" }} writes per second are rejected because the load exceeds disk or upload throughput.'
          runbook_url: RUNBOOKS/ShortLinkWritesRefused.md
      - alert: ShortLinkStreamsRefused
        expr: sum by (namespace, shortlink_cluster, tier) (rate(shortlink_node_no_room_total{event="stream"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is rejecting stream appends.'
          description: '{{ $value | printf "%.1f" }} appends per second are rejected because the {{ $labels.tier }} tier is almost full. The remaining space is reserved for links and keys.'
          runbook_url: RUNBOOKS/ShortLinkStreamsRefused.md
      - alert: ShortLinkMemoryLow
        expr: |-
          sum by (namespace, shortlink_cluster, pod) (
            rate(shortlink_node_memory_rejections_total[5m]) or rate(shortlink_node_connections_dropped_total{reason="memory"}[5m])
          ) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} is low on memory.
          description: It has been rejecting requests or dropping connections for ten minutes to stay within its memory limit.
          runbook_url: RUNBOOKS/ShortLinkMemoryLow.md
      - alert: ShortLinkConnectionsDropped
        expr: sum by (namespace, shortlink_cluster, pod) (rate(shortlink_node_redirect_connections_dropped_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} is dropping redirect connections.
          description: '{{ $value | printf "%.1f" }} connections per second are dropped because the node has reached redirect.maxConnections or is low on memory.'
          runbook_url: RUNBOOKS/ShortLinkConnectionsDropped.md
      - alert: ShortLinkCountsDropped
        expr: |
          sum by (namespace, shortlink_cluster, pod) (
            increase(shortlink_node_visits_dropped_total[15m]) or increase(shortlink_node_counts_dropped_total[15m])
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} is dropping counts.
          description: '{{ $value | printf "%.0f" }} clicks or additions to series were dropped in 15 minutes. Redirects are not affected.'
          runbook_url: RUNBOOKS/ShortLinkCountsDropped.md
      - alert: ShortLinkWebhookLags
        expr: max by (namespace, shortlink_cluster, webhook) (shortlink_node_webhook_lag_seconds) > 900
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Webhook {{ $labels.webhook }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is lagging.
          description: Its oldest undelivered event is more than 15 minutes old. shortlink webhook list shows the cause.
          runbook_url: RUNBOOKS/ShortLinkWebhookLags.md

  - name: shortlink-consensus
    rules:
      - alert: ShortLinkShardWithoutLeader
        expr: sum by (namespace, shortlink_cluster, shard) (shortlink_node_raft_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} has no leader.
          description: Writes and linearizable reads on this shard fail. Shard 0 is the meta group, which coordinates repairs.
          runbook_url: RUNBOOKS/ShortLinkShardWithoutLeader.md
      # This always holds with two voters, which the SizeAdvised condition reports instead.
      - alert: ShortLinkQuorumAtRisk
        expr: |-
          max by (namespace, shortlink_cluster, shard) (
            shortlink_node_raft_voters_connected <= floor(shortlink_node_raft_voters / 2) + 1
            and shortlink_node_raft_voters > 2
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is one failure away from losing quorum.
          description: The leader can reach only {{ $value }} voters, the minimum for quorum.
          runbook_url: RUNBOOKS/ShortLinkQuorumAtRisk.md
      - alert: ShortLinkElections
        expr: max by (namespace, shortlink_cluster, shard) (changes(shortlink_node_raft_term[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} has frequent leader elections.
          description: The Raft term changed {{ $value }} times in 15 minutes. Each election pauses writes.
          runbook_url: RUNBOOKS/ShortLinkElections.md
      - alert: ShortLinkReplicaLags
        expr: max by (namespace, shortlink_cluster, pod, shard) (shortlink_node_raft_apply_lag_entries) > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The replica of shard {{ $labels.shard }} on node {{ $labels.namespace }}/{{ $labels.pod }} is lagging.
          description: '{{ $value }} committed entries are waiting to be applied.'
          runbook_url: RUNBOOKS/ShortLinkReplicaLags.md
      - alert: ShortLinkRegionLags
        expr: max by (namespace, shortlink_cluster, region) (shortlink_node_reader_lag_seconds) > 30
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Read replicas in region {{ $labels.region }} lag behind {{ $labels.namespace }}/{{ $labels.shortlink_cluster }}.
          description: The slowest one is {{ $value | humanizeDuration }} behind, so redirects there may be slow or stale.
          runbook_url: RUNBOOKS/ShortLinkRegionLags.md
      - alert: ShortLinkReplicaDiffers
        expr: min by (namespace, shortlink_cluster, pod, shard) (shortlink_node_replica_healthy) == 0
        labels:
          severity: critical
        annotations:
          summary: The replica of shard {{ $labels.shard }} on node {{ $labels.namespace }}/{{ $labels.pod }} has diverged from its leader.
          description: The replica has stopped serving. Always investigate, because divergence indicates a bug or data corruption.
          runbook_url: RUNBOOKS/ShortLinkReplicaDiffers.md
      - alert: ShortLinkClockOff
        expr: max by (namespace, shortlink_cluster, pod) (shortlink_node_clock_offset_seconds) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} reports clock skew.
          description: Its clock differs from a peer by {{ $value | humanizeDuration }}. A node whose skew exceeds clock.maxJumpMs (10 s by default) cannot be a leader.
          runbook_url: RUNBOOKS/ShortLinkClockOff.md

  - name: shortlink-nodes
    rules:
      # A suspended or deleted ShortLinkCluster has no targets, so it does not raise this alert.
      - alert: ShortLinkClusterDown
        expr: max by (namespace, shortlink_cluster) (up{shortlink_cluster!=""}) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No node of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is responding.
          description: Prometheus cannot scrape any node. Unless only Prometheus is disconnected, all redirects and API requests are failing.
          runbook_url: RUNBOOKS/ShortLinkClusterDown.md
      # The meta group leader decides which nodes are down. Without it, a node is down if no scraped node can reach it.
      - record: shortlink:node_down:max
        expr: |-
          max by (namespace, shortlink_cluster, pod) (label_replace(
            max by (namespace, shortlink_cluster, name) (shortlink_node_member_down)
            or (
              1 - max by (namespace, shortlink_cluster, name) (shortlink_node_member_reachable)
              unless on (namespace, shortlink_cluster) shortlink_node_ring_nodes
            ),
            "pod", "$1", "name", "(.*)"
          ))
      - alert: ShortLinkNodeNotAlive
        expr: shortlink:node_down:max == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.pod }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is down.
          description: The node has stopped, is stalled, or is disconnected from the other nodes.
          runbook_url: RUNBOOKS/ShortLinkNodeNotAlive.md
      - alert: ShortLinkNodeNotScraped
        expr: up{shortlink_cluster!=""} == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape node {{ $labels.namespace }}/{{ $labels.pod }}.
          description: No metrics are available from this node of {{ $labels.shortlink_cluster }}, so alerts that depend on them cannot fire.
          runbook_url: RUNBOOKS/ShortLinkNodeNotScraped.md
      - alert: ShortLinkNodeNotReady
        expr: max by (namespace, shortlink_cluster, pod) (shortlink_node_ready) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} is not ready.
          description: The node is running but failing its readiness check. See /readyz for the cause.
          runbook_url: RUNBOOKS/ShortLinkNodeNotReady.md
      - alert: ShortLinkNodeRestarting
        expr: max by (namespace, shortlink_cluster, pod) (changes(process_start_time_seconds{shortlink_cluster!=""}[30m])) > 2
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} is restarting repeatedly.
          description: The process restarted {{ $value }} times in 30 minutes.
          runbook_url: RUNBOOKS/ShortLinkNodeRestarting.md
      - alert: ShortLinkNodeSick
        expr: max by (namespace, shortlink_cluster, pod) (shortlink_node_heartbeats_withheld) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The disk or engine of node {{ $labels.namespace }}/{{ $labels.pod }} is stalled.
          description: The node has stopped sending heartbeats so that other nodes take over.
          runbook_url: RUNBOOKS/ShortLinkNodeSick.md
      - alert: ShortLinkNodesCutOff
        expr: |-
          count by (namespace, shortlink_cluster) (shortlink_node_peer_connected == 0)
          unless on (namespace, shortlink_cluster)
          sum by (namespace, shortlink_cluster) (shortlink_node_ring_nodes{state=~"SUSPECT|DOWN|OUT"}) > 0
          unless on (namespace, shortlink_cluster) shortlink:node_down:max == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.shortlink_cluster }} has a partial network partition.'
          description: '{{ $value }} peer connections are down although every node is alive.'
          runbook_url: RUNBOOKS/ShortLinkNodesCutOff.md
      - alert: ShortLinkRingBraked
        expr: max by (namespace, shortlink_cluster) (shortlink_node_ring_braked) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Rebalancing in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is paused because too many nodes are down.
          description: No data is moved or repaired until nodes return or an administrator marks them as permanently lost.
          runbook_url: RUNBOOKS/ShortLinkRingBraked.md
      - alert: ShortLinkSlowDisk
        expr: histogram_quantile(0.99, sum by (namespace, shortlink_cluster, pod, le) (rate(shortlink_node_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of node {{ $labels.namespace }}/{{ $labels.pod }} is slow.
          description: The p99 fsync latency is {{ $value | humanizeDuration }}. Every write waits for an fsync on a majority of replicas.
          runbook_url: RUNBOOKS/ShortLinkSlowDisk.md
      - alert: ShortLinkThreadBlocked
        expr: max by (namespace, shortlink_cluster, pod, thread) (shortlink_node_event_loop_delay_seconds{quantile="0.99", thread=~"main|engine|redirect"}) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.thread }} thread of node {{ $labels.namespace }}/{{ $labels.pod }} has high event loop delay.
          description: The p99 event loop delay is {{ $value | humanizeDuration }}.
          runbook_url: RUNBOOKS/ShortLinkThreadBlocked.md
      - alert: ShortLinkDiskFilling
        expr: |-
          predict_linear(shortlink_node_disk_free_bytes[6h], 24 * 3600) < 0
          and shortlink_node_disk_free_bytes / shortlink_node_disk_size_bytes < 0.5
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The volume of node {{ $labels.namespace }}/{{ $labels.pod }} is predicted to fill within a day.
          description: At the rate of the last six hours, the volume will run out of space within 24 hours.
          runbook_url: RUNBOOKS/ShortLinkDiskFilling.md
      # A full disk stops the node, so its last measurement counts for a day, unless the target is removed.
      - alert: ShortLinkDiskAlmostFull
        expr: |-
          (
            shortlink_node_disk_free_bytes / shortlink_node_disk_size_bytes
            or (last_over_time(shortlink_node_disk_free_bytes[1d]) / last_over_time(shortlink_node_disk_size_bytes[1d]) and up)
          ) < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The volume of node {{ $labels.namespace }}/{{ $labels.pod }} is almost full.
          description: Only {{ $value | humanizePercentage }} of the volume is free. If it fills up, the node exits and cannot restart until space is freed.
          runbook_url: RUNBOOKS/ShortLinkDiskAlmostFull.md
      # A short-lived certificate always expires soon, so it must also be near the end of its lifetime, if the node reports that.
      - alert: ShortLinkCertificateExpiresSoon
        expr: |-
          min by (namespace, shortlink_cluster, pod) (shortlink_node_tls_certificate_expiry_timestamp_seconds) - time() < 7 * 86400
          unless on (namespace, pod)
          shortlink_node_tls_certificate_expiry_timestamp_seconds - time()
          > 0.1 * (shortlink_node_tls_certificate_expiry_timestamp_seconds - shortlink_node_tls_certificate_start_timestamp_seconds)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The certificate of node {{ $labels.namespace }}/{{ $labels.pod }} has not been renewed.
          description: The certificate expires in {{ $value | humanizeDuration }}, and its renewal is overdue.
          runbook_url: RUNBOOKS/ShortLinkCertificateExpiresSoon.md
      - alert: ShortLinkCertificateExpires
        expr: |-
          min by (namespace, shortlink_cluster, pod) (shortlink_node_tls_certificate_expiry_timestamp_seconds) - time() < 86400
          unless on (namespace, pod)
          shortlink_node_tls_certificate_expiry_timestamp_seconds - time()
          > 0.05 * (shortlink_node_tls_certificate_expiry_timestamp_seconds - shortlink_node_tls_certificate_start_timestamp_seconds)
        labels:
          severity: critical
        annotations:
          summary: The certificate of node {{ $labels.namespace }}/{{ $labels.pod }} expires within a day.
          description: The certificate expires in {{ $value | humanizeDuration }}. The node will then be unable to connect to its peers.
          runbook_url: RUNBOOKS/ShortLinkCertificateExpires.md

  - name: shortlink-cold-data
    rules:
      - alert: ShortLinkUploadBacklog
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_generations_waiting) > 4
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Uploads from shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are falling behind.
          description: '{{ $value }} generations are waiting for upload. At 16, the shard rejects writes if its hot data also exceeds chunks.maxHotBytes.'
          runbook_url: RUNBOOKS/ShortLinkUploadBacklog.md
      - alert: ShortLinkHotTierFull
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_generations_waiting) >= 16
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is rejecting writes, or soon will.
          description: '{{ $value }} generations are waiting for upload. Writes are rejected once their size exceeds chunks.maxHotBytes.'
          runbook_url: RUNBOOKS/ShortLinkHotTierFull.md
      - alert: ShortLinkCheckpointOld
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_checkpoint_age_seconds) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Recent writes to shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are not backed up.
          description: The latest checkpoint in the object store is {{ if gt $value 1e12 }}missing or unreadable{{ else }}{{ $value | humanizeDuration }} old{{ end }}. Later writes would be lost if all volumes were lost.
          runbook_url: RUNBOOKS/ShortLinkCheckpointOld.md
      - alert: ShortLinkBackupsNotCurrent
        expr: |-
          max by (namespace, shortlink_cluster, reason) (
            shortlink_node_backup_problem or shortlink_node_health_problem{severity="warning", reason=~"Backup.*|VerificationOverdue"}
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The backups of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are not current ({{ $labels.reason }}).
          description: A backup has failed, is damaged or is overdue, or its store is unsafe. shortlink info shows the cause.
          runbook_url: RUNBOOKS/ShortLinkBackupsNotCurrent.md
      - alert: ShortLinkObjectStoreFailing
        expr: |-
          sum by (namespace, shortlink_cluster) (increase(shortlink_node_chunk_failures_total[15m])) > 5
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_chunk_failures_total[5m])) > 0
          or max by (namespace, shortlink_cluster) (shortlink_node_health_problem{reason="ObjectStoreFailing"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Chunk operations in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are failing.
          description: 'Failed operations are retried. The usual cause is an object store that is unreachable or rejects requests.'
          runbook_url: RUNBOOKS/ShortLinkObjectStoreFailing.md
      - alert: ShortLinkChunkIndexMemoryLow
        expr: |-
          max by (namespace, shortlink_cluster, pod) (shortlink_node_chunk_tail_needed_bytes{part="index"})
          / max by (namespace, shortlink_cluster, pod) (shortlink_node_chunk_tail_limit_bytes) > 0.8
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The chunk indexes of node {{ $labels.namespace }}/{{ $labels.pod }} are outgrowing their memory.
          description: They need {{ $value | humanizePercentage }} of chunks.tailCacheBytes. Above 100%, creates and redirects of old links become very slow.
          runbook_url: RUNBOOKS/ShortLinkChunkIndexMemoryLow.md
      - alert: ShortLinkChunksUnderReplicated
        expr: max by (namespace, shortlink_cluster) (shortlink_node_chunks_under_replicated) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Chunks of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are under-replicated.
          description: '{{ $value }} chunks have fewer local copies than chunks.redundancy. They are still stored in the object store.'
          runbook_url: RUNBOOKS/ShortLinkChunksUnderReplicated.md
      # Each scrub reads all shards, so a later one on any pod replaces the findings, provided that it could read every object.
      - alert: ShortLinkScrubFoundDamage
        expr: |-
          max by (namespace, shortlink_cluster, result) (
            shortlink_node_chunk_scrub_objects{result=~"missing|corrupt"} > 0
            unless on (namespace, pod)
            shortlink_node_chunk_scrub_seconds < on (namespace, shortlink_cluster) group_left ()
            max by (namespace, shortlink_cluster) (
              shortlink_node_chunk_scrub_seconds
              unless on (namespace, pod) shortlink_node_chunk_scrub_objects{result="unreadable"} > 0
            )
          )
        labels:
          severity: critical
        annotations:
          summary: A scrub of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} found {{ $labels.result }} objects.
          description: '{{ $value }} chunk objects in the object store are {{ $labels.result }}.'
          runbook_url: RUNBOOKS/ShortLinkScrubFoundDamage.md
      - alert: ShortLinkChunkCorrupt
        expr: sum by (namespace, shortlink_cluster, pod) (increase(shortlink_node_chunk_events_total{event="corrupt"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} read a corrupt chunk.
          description: A disk or the object store returned corrupt data. The chunk is recreated or fetched again automatically.
          runbook_url: RUNBOOKS/ShortLinkChunkCorrupt.md
      - alert: ShortLinkChunkMissing
        expr: sum by (namespace, shortlink_cluster) (increase(shortlink_node_chunk_missing_total[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: A chunk of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is missing from the object store.
          description: An object that the cluster references was not found. Stop any process or lifecycle rule that deletes objects from the bucket.
          runbook_url: RUNBOOKS/ShortLinkChunkMissing.md
      - alert: ShortLinkMergesFallBehind
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_chunk_candidates) > 8
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Chunk merges in shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are falling behind.
          description: A lookup may read up to {{ $value }} chunks. The target is chunks.maxCandidates (6 by default).
          runbook_url: RUNBOOKS/ShortLinkMergesFallBehind.md
      - alert: ShortLinkGarbageStays
        expr: |-
          max by (namespace, shortlink_cluster) (
            shortlink_node_chunk_garbage_bytes and shortlink_node_chunk_garbage_overdue_seconds > 5 * 3600
          )
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Garbage collection in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is overdue.
          description: The object store holds {{ $value | humanize1024 }}B of unreferenced objects, some of which should have been deleted hours ago.
          runbook_url: RUNBOOKS/ShortLinkGarbageStays.md
      - alert: ShortLinkNoRoomForCopies
        expr: sum by (namespace, shortlink_cluster, pod) (increase(shortlink_node_chunk_events_total{event="diskFull"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.namespace }}/{{ $labels.pod }} has insufficient disk space for chunk copies.
          description: Reads of these chunks fall back to other nodes or the object store.
          runbook_url: RUNBOOKS/ShortLinkNoRoomForCopies.md
      - alert: ShortLinkSuperseded
        expr: max by (namespace, shortlink_cluster) (shortlink_node_superseded or shortlink_node_health_problem{reason="Superseded"}) == 1
        labels:
          severity: critical
        annotations:
          summary: Another cluster was restored from the objects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }}.
          description: This cluster still serves requests but no longer uploads data. Two clusters are now serving the same links.
          runbook_url: RUNBOOKS/ShortLinkSuperseded.md

  # docs/reference/health.md lists the states. A state can move between nodes with the leadership, so short gaps are bridged.
  - name: shortlink-health
    rules:
      - alert: ShortLinkHistoryDiverged
        expr: max by (namespace, shortlink_cluster) (shortlink_node_health_problem{reason="HistoryDiverged"}) > 0
        labels:
          severity: critical
        annotations:
          summary: The object store contains another history of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }}.
          description: The cluster still serves requests, but uploads and backups have stopped. Its volumes were probably rolled back.
          runbook_url: RUNBOOKS/ShortLinkHistoryDiverged.md
      - alert: ShortLinkWorkStopped
        expr: |-
          max by (namespace, shortlink_cluster, reason) (max_over_time(
            shortlink_node_health_problem{severity!="unknown", reason!~"Superseded|HistoryDiverged|Backup.*|VerificationOverdue|ObjectStoreFailing|CountsDropped|PeersDisconnected|WebhookLagging|.*IndexFull"}[2m]
          )) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Background work in {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} has stopped ({{ $labels.reason }}).
          description: shortlink info shows the affected nodes and the cause.
          runbook_url: RUNBOOKS/ShortLinkWorkStopped.md
      - alert: ShortLinkIndexFull
        expr: max by (namespace, shortlink_cluster, reason) (max_over_time(shortlink_node_health_problem{reason=~".*IndexFull"}[2m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: An index of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} has reached its size limit ({{ $labels.reason }}).
          description: Searches or reports may be incomplete. shortlink info shows the affected nodes and the limit.
          runbook_url: RUNBOOKS/ShortLinkIndexFull.md
      - alert: ShortLinkHealthUnknown
        expr: max by (namespace, shortlink_cluster, reason) (max_over_time(shortlink_node_health_problem{severity="unknown"}[2m])) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The health of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is unknown ({{ $labels.reason }}).
          description: shortlink info shows the affected nodes and the cause.
          runbook_url: RUNBOOKS/ShortLinkHealthUnknown.md

  - name: shortlink-operator
    rules:
      - alert: ShortLinkOperatorNotLeading
        expr: absent(leader_election_master_status == 1 and on (namespace, pod) shortlink_operator_informer_stale_seconds)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The ShortLink operator has no leader or is not being scraped.
          description: Clusters continue to serve requests and recover from failures, but are not scaled, upgraded or given replacement nodes.
          runbook_url: RUNBOOKS/ShortLinkOperatorNotLeading.md
      - alert: ShortLinkOperatorReconcileErrors
        expr: |-
          sum by (namespace) (increase(controller_runtime_reconcile_errors_total{controller="shortlinkcluster"}[15m])) > 5
          and sum by (namespace) (increase(controller_runtime_reconcile_errors_total{controller="shortlinkcluster"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The ShortLink operator in {{ $labels.namespace }} is failing to reconcile.
          description: '{{ $value | humanize }} reconciliations failed in 15 minutes, and failures are continuing.'
          runbook_url: RUNBOOKS/ShortLinkOperatorReconcileErrors.md
      - alert: ShortLinkOperatorStale
        expr: max by (namespace, pod) (shortlink_operator_informer_stale_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The ShortLink operator {{ $labels.namespace }}/{{ $labels.pod }} has a stale cache.
          description: The API server last confirmed one of its caches {{ $value | humanizeDuration }} ago.
          runbook_url: RUNBOOKS/ShortLinkOperatorStale.md
      - alert: ShortLinkOperatorStuck
        expr: max by (namespace, pod) (workqueue_longest_running_processor_seconds{controller="shortlinkcluster"}) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The ShortLink operator {{ $labels.namespace }}/{{ $labels.pod }} has a stuck reconciliation.
          description: A reconciliation has been running for {{ $value | humanizeDuration }}, although the timeout is one minute.
          runbook_url: RUNBOOKS/ShortLinkOperatorStuck.md
      - alert: ShortLinkClusterNotReady
        expr: |-
          max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="Ready"}) < 1
          unless max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="Suspended"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} is not ready.'
          description: Some or all links may be unavailable. See the message of the Ready condition for the cause.
          runbook_url: RUNBOOKS/ShortLinkClusterNotReady.md
      - alert: ShortLinkClusterDegraded
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="Degraded"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} is degraded.'
          description: A component is unavailable, or a change failed or was rejected. See the message of the Degraded condition.
          runbook_url: RUNBOOKS/ShortLinkClusterDegraded.md
      - alert: ShortLinkClusterStuck
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_step_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: An operation on {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} has stalled.
          description: The plan has been at the same step for {{ $value | humanizeDuration }}. See status.plan.waitingFor for the cause.
          runbook_url: RUNBOOKS/ShortLinkClusterStuck.md
      - alert: ShortLinkClusterCertificatesInvalid
        expr: |-
          max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="CertificatesValid"}) == 0
          unless max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_tls_enabled) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The certificates of {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} are invalid.
          description: See the message of the CertificatesValid condition for the cause.
          runbook_url: RUNBOOKS/ShortLinkClusterCertificatesInvalid.md
      - alert: ShortLinkClusterRegionsUnhealthy
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="RegionsHealthy"}) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A region of {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} is unavailable or misconfigured.
          description: See the message of the RegionsHealthy condition for the cause.
          runbook_url: RUNBOOKS/ShortLinkClusterRegionsUnhealthy.md
      - alert: ShortLinkClusterUploadsUnhealthy
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="UploadsHealthy"}) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Uploads from {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} are not completing.
          description: See the message of the UploadsHealthy condition for the cause.
          runbook_url: RUNBOOKS/ShortLinkClusterUploadsUnhealthy.md

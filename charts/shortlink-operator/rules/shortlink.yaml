# SPDX-License-Identifier: Apache-2.0
# Rules for Prometheus. templates/prometheus-rules.yaml puts them into a PrometheusRule, with RUNBOOKS replaced by
# monitoring.rules.runbookBaseUrl. Each alert has a page in docs/operations/runbooks and tests in e2e/monitoring/rules.
# Labels: the PodMonitor of a cluster gives namespace, pod and shortlink_cluster; metrics of the operator about a cluster
# carry cluster_namespace and shortlink_cluster.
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

  - name: shortlink-requests
    rules:
      # 99.9 % of redirects in 30 days: 14.4 times the budget for an hour is 2 % of it, 6 times for six hours 5 %. The short
      # window ends the alert soon after the cause. Less than 10 failures are no outage, however large their share is.
      - alert: ShortLinkRedirectsFailing
        expr: |-
          shortlink:redirect_errors:ratio_rate1h > 14.4 * 0.001
          and shortlink:redirect_errors:ratio_rate5m > 14.4 * 0.001
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_redirects_total{result="unavailable"}[1h])) > 10
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Redirects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} fail.
          description: '{{ $value | humanizePercentage }} of the redirects of the last hour were answered with 503. At this pace the monthly budget of 0.1 % is spent in two days.'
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
          summary: Redirects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} fail now and then.
          description: '{{ $value | humanizePercentage }} of the redirects of the last six hours were answered with 503. At this pace the monthly budget of 0.1 % is spent in five days.'
          runbook_url: RUNBOOKS/ShortLinkRedirectErrorBudgetBurning.md
      # 99 % within 250 ms.
      - alert: ShortLinkRedirectsSlow
        expr: |-
          shortlink:redirects_slow:ratio_rate1h > 14.4 * 0.01
          and shortlink:redirects_slow:ratio_rate5m > 14.4 * 0.01
          and sum by (namespace, shortlink_cluster) (increase(shortlink_node_redirect_seconds_count[1h])) > 100
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Redirects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are slow.
          description: '{{ $value | humanizePercentage }} of the redirects of the last hour took longer than 250 ms.'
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
          summary: Redirects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are slow now and then.
          description: '{{ $value | humanizePercentage }} of the redirects of the last six hours took longer than 250 ms.'
          runbook_url: RUNBOOKS/ShortLinkRedirectLatencyBudgetBurning.md
      - alert: ShortLinkApiErrors
        expr: |-
          sum by (namespace, shortlink_cluster) (rate(shortlink_node_api_requests_total{outcome="serverError"}[5m]))
          / sum by (namespace, shortlink_cluster) (rate(shortlink_node_api_requests_total[5m])) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Requests to the API of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} fail.
          description: '{{ $value | humanizePercentage }} of the requests of programs fail by no fault of theirs.'
          runbook_url: RUNBOOKS/ShortLinkApiErrors.md
      - alert: ShortLinkWritesRefused
        expr: sum by (namespace, shortlink_cluster) (rate(shortlink_node_proposals_total{result="overloaded"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.shortlink_cluster }} turns writes away.'
          description: '{{ $value | printf "%.1f" }} writes a second are refused, because more is asked than the disks or the upload to the object store can do.'
          runbook_url: RUNBOOKS/ShortLinkWritesRefused.md
      - alert: ShortLinkStreamsRefused
        expr: sum by (namespace, shortlink_cluster, tier) (rate(shortlink_node_no_room_total{event="stream"}[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.shortlink_cluster }} takes no more messages of streams.'
          description: '{{ $value | printf "%.1f" }} appends a second are refused for lack of room ({{ $labels.tier }}). What is left is for links and keys, which are refused next.'
          runbook_url: RUNBOOKS/ShortLinkStreamsRefused.md
      - alert: ShortLinkConnectionsDropped
        expr: sum by (namespace, shortlink_cluster, pod) (rate(shortlink_node_redirect_connections_dropped_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} closes connections of visitors at once.
          description: '{{ $value | printf "%.1f" }} connections a second are dropped, because redirect.maxConnections are open.'
          runbook_url: RUNBOOKS/ShortLinkConnectionsDropped.md

  - name: shortlink-consensus
    rules:
      - alert: ShortLinkShardWithoutLeader
        expr: sum by (namespace, shortlink_cluster, shard) (shortlink_node_raft_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} has no leader.
          description: Nobody can read or write its links. Shard 0 is the meta group, without which nothing is repaired.
          runbook_url: RUNBOOKS/ShortLinkShardWithoutLeader.md
      # With two voters it is always so; the condition SizeAdvised says that.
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
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} can lose no other node.
          description: Its leader reaches {{ $value }} voters, which is just a majority. The loss of one more stops it.
          runbook_url: RUNBOOKS/ShortLinkQuorumAtRisk.md
      - alert: ShortLinkElections
        expr: max by (namespace, shortlink_cluster, shard) (changes(shortlink_node_raft_term[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} elects a leader again and again.
          description: '{{ $value }} new terms in 15 minutes. Each of them is a pause of writes.'
          runbook_url: RUNBOOKS/ShortLinkElections.md
      - alert: ShortLinkReplicaLags
        expr: max by (namespace, shortlink_cluster, pod, shard) (shortlink_node_raft_apply_lag_entries) > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} does not keep up with shard {{ $labels.shard }}.
          description: '{{ $value }} committed entries wait to be applied.'
          runbook_url: RUNBOOKS/ShortLinkReplicaLags.md
      - alert: ShortLinkReplicaDiffers
        expr: min by (namespace, shortlink_cluster, pod, shard) (shortlink_node_replica_healthy) == 0
        labels:
          severity: critical
        annotations:
          summary: The state of shard {{ $labels.shard }} on pod {{ $labels.namespace }}/{{ $labels.pod }} is not its leader's.
          description: The replica has stopped to serve. Never ignore it; two replicas that differ are a defect, or a disk that lies.
          runbook_url: RUNBOOKS/ShortLinkReplicaDiffers.md
      - alert: ShortLinkClockOff
        expr: max by (namespace, shortlink_cluster, pod) (shortlink_node_clock_offset_seconds) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The clock of pod {{ $labels.namespace }}/{{ $labels.pod }} and that of another one are far apart.
          description: They differ by {{ $value | humanizeDuration }}. Beyond clock.maxJumpMs (10 s) a node may not lead any more.
          runbook_url: RUNBOOKS/ShortLinkClockOff.md

  - name: shortlink-nodes
    rules:
      - alert: ShortLinkNodeNotAlive
        expr: max by (namespace, shortlink_cluster) (sum by (namespace, shortlink_cluster, pod) (shortlink_node_ring_nodes{state=~"DOWN|OUT"})) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A node of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is not alive.
          description: 'Nodes that the others have not heard of for so long that they do without them: {{ $value }}.'
          runbook_url: RUNBOOKS/ShortLinkNodeNotAlive.md
      - alert: ShortLinkNodeNotScraped
        expr: up{shortlink_cluster!=""} == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} does not answer Prometheus.
          description: Nothing is known of this node of {{ $labels.shortlink_cluster }}, and no other alert about it can fire.
          runbook_url: RUNBOOKS/ShortLinkNodeNotScraped.md
      - alert: ShortLinkNodeNotReady
        expr: max by (namespace, shortlink_cluster, pod) (shortlink_node_ready) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} is not ready.
          description: The node runs and cannot answer redirects; its /readyz says what it waits for.
          runbook_url: RUNBOOKS/ShortLinkNodeNotReady.md
      - alert: ShortLinkNodeRestarting
        expr: max by (namespace, shortlink_cluster, pod) (changes(process_start_time_seconds{shortlink_cluster!=""}[30m])) > 2
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} starts again and again.
          description: '{{ $value }} restarts in 30 minutes.'
          runbook_url: RUNBOOKS/ShortLinkNodeRestarting.md
      - alert: ShortLinkNodeSick
        expr: max by (namespace, shortlink_cluster, pod) (shortlink_node_heartbeats_withheld) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The disk or the engine of pod {{ $labels.namespace }}/{{ $labels.pod }} is stuck.
          description: The node sends no heartbeats, so that the others do without it.
          runbook_url: RUNBOOKS/ShortLinkNodeSick.md
      - alert: ShortLinkNodesCutOff
        expr: |-
          count by (namespace, shortlink_cluster) (shortlink_node_peer_connected == 0)
          unless on (namespace, shortlink_cluster)
          sum by (namespace, shortlink_cluster) (shortlink_node_ring_nodes{state=~"SUSPECT|DOWN|OUT"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Nodes of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} that live do not reach each other.
          description: '{{ $value }} connections between nodes are missing although every node is alive.'
          runbook_url: RUNBOOKS/ShortLinkNodesCutOff.md
      - alert: ShortLinkRingBraked
        expr: max by (namespace, shortlink_cluster) (shortlink_node_ring_braked) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Too many nodes of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are down at once.
          description: Nothing is moved or repaired until some of them are back, or until somebody says which are gone.
          runbook_url: RUNBOOKS/ShortLinkRingBraked.md
      - alert: ShortLinkSlowDisk
        expr: histogram_quantile(0.99, sum by (namespace, shortlink_cluster, pod, le) (rate(shortlink_node_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of pod {{ $labels.namespace }}/{{ $labels.pod }} is slow.
          description: One of a hundred durable writes takes longer than {{ $value | humanizeDuration }}. Every write waits for a majority of the disks.
          runbook_url: RUNBOOKS/ShortLinkSlowDisk.md
      - alert: ShortLinkThreadBlocked
        expr: max by (namespace, shortlink_cluster, pod, thread) (shortlink_node_event_loop_delay_seconds{quantile="0.99", thread=~"main|engine|redirect"}) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.thread }} thread of pod {{ $labels.namespace }}/{{ $labels.pod }} is late.
          description: What it should do at once waits for {{ $value | humanizeDuration }} and more.
          runbook_url: RUNBOOKS/ShortLinkThreadBlocked.md
      - alert: ShortLinkDiskFilling
        expr: |-
          predict_linear(shortlink_node_disk_free_bytes[6h], 24 * 3600) < 0
          and shortlink_node_disk_free_bytes / shortlink_node_disk_size_bytes < 0.5
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The volume of pod {{ $labels.namespace }}/{{ $labels.pod }} will be full within a day.
          description: At the pace of the last six hours nothing of it will be free tomorrow.
          runbook_url: RUNBOOKS/ShortLinkDiskFilling.md
      - alert: ShortLinkDiskAlmostFull
        expr: shortlink_node_disk_free_bytes / shortlink_node_disk_size_bytes < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The volume of pod {{ $labels.namespace }}/{{ $labels.pod }} is almost full.
          description: '{{ $value | humanizePercentage }} of it are free. A node whose disk is full ends, and does not start again until there is room.'
          runbook_url: RUNBOOKS/ShortLinkDiskAlmostFull.md
      # A short-lived certificate always ends soon, so it must also be near the end of its lifetime, if the node reports that.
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
          summary: The certificate of pod {{ $labels.namespace }}/{{ $labels.pod }} has not been renewed.
          description: It ends in {{ $value | humanizeDuration }}. Whoever issues it should have replaced it by now.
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
          summary: The certificate of pod {{ $labels.namespace }}/{{ $labels.pod }} ends within a day.
          description: It ends in {{ $value | humanizeDuration }}. From then on the node finds no other one.
          runbook_url: RUNBOOKS/ShortLinkCertificateExpires.md

  - name: shortlink-cold-data
    rules:
      - alert: ShortLinkUploadBacklog
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_generations_waiting) > 4
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is not uploaded as fast as it is written.
          description: '{{ $value }} generations wait for the object store. At 16 the shard takes no more writes, once chunks.maxHotBytes are on the nodes.'
          runbook_url: RUNBOOKS/ShortLinkUploadBacklog.md
      - alert: ShortLinkHotTierFull
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_generations_waiting) >= 16
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} takes no more writes, or is about to.
          description: '{{ $value }} generations wait for the object store, and the disks may not hold more than chunks.maxHotBytes of them.'
          runbook_url: RUNBOOKS/ShortLinkHotTierFull.md
      - alert: ShortLinkCheckpointOld
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_checkpoint_age_seconds) > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: What was written to shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is on the nodes only.
          description: The newest checkpoint in the object store is {{ $value | humanizeDuration }} old; what came later would be lost with all nodes.
          runbook_url: RUNBOOKS/ShortLinkCheckpointOld.md
      - alert: ShortLinkObjectStoreFailing
        expr: sum by (namespace, shortlink_cluster) (increase(shortlink_node_chunk_failures_total[15m])) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Work on chunks of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} fails.
          description: '{{ $value | humanize }} pieces of work failed in 15 minutes, and are tried again. Most often the object store does not answer, or refuses.'
          runbook_url: RUNBOOKS/ShortLinkObjectStoreFailing.md
      - alert: ShortLinkChunksUnderReplicated
        expr: max by (namespace, shortlink_cluster) (shortlink_node_chunks_under_replicated) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Chunks of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} have too few copies on nodes.
          description: '{{ $value }} chunks have fewer copies than chunks.redundancy. Each is in the object store all the same.'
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
          summary: 'A scrub of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} found objects that are {{ $labels.result }}.'
          description: '{{ $value }} objects of chunks in the object store are {{ $labels.result }}.'
          runbook_url: RUNBOOKS/ShortLinkScrubFoundDamage.md
      - alert: ShortLinkChunkCorrupt
        expr: sum by (namespace, shortlink_cluster, pod) (increase(shortlink_node_chunk_events_total{event="corrupt"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} read a chunk that is not what was written.
          description: It is made or copied again by itself. A disk or an object store gives back other bytes than it was given.
          runbook_url: RUNBOOKS/ShortLinkChunkCorrupt.md
      - alert: ShortLinkChunkMissing
        expr: sum by (namespace, shortlink_cluster) (increase(shortlink_node_chunk_missing_total[15m])) > 0
        labels:
          severity: critical
        annotations:
          summary: A chunk of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} is not in the object store.
          description: The cluster refers to an object that the store says it does not have. Stop whatever deletes objects there.
          runbook_url: RUNBOOKS/ShortLinkChunkMissing.md
      - alert: ShortLinkMergesFallBehind
        expr: max by (namespace, shortlink_cluster, shard) (shortlink_node_chunk_candidates) > 8
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Chunks of shard {{ $labels.shard }} of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} are not merged fast enough.
          description: A lookup may have to ask {{ $value }} chunks; merging should keep it at chunks.maxCandidates (4).
          runbook_url: RUNBOOKS/ShortLinkMergesFallBehind.md
      # Nodes of release 0.1 do not say what is overdue; for them it is enough that there was garbage all the time.
      - alert: ShortLinkGarbageStays
        expr: |-
          max by (namespace, shortlink_cluster) (
            shortlink_node_chunk_garbage_bytes and shortlink_node_chunk_garbage_overdue_seconds > 5 * 3600
            or (
              min_over_time(shortlink_node_chunk_garbage_bytes[6h]) > 0
              and shortlink_node_chunk_garbage_bytes offset 6h
              unless on (namespace, shortlink_cluster) shortlink_node_chunk_garbage_overdue_seconds
            )
          )
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Objects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }} that nothing refers to are not deleted.
          description: Of {{ $value | humanize1024 }}B of garbage, some should have been deleted hours ago.
          runbook_url: RUNBOOKS/ShortLinkGarbageStays.md
      - alert: ShortLinkNoRoomForCopies
        expr: sum by (namespace, shortlink_cluster, pod) (increase(shortlink_node_chunk_events_total{event="diskFull"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} has no room for the chunks that it should hold.
          description: Reads of them go to other nodes or to the object store.
          runbook_url: RUNBOOKS/ShortLinkNoRoomForCopies.md
      - alert: ShortLinkSuperseded
        expr: max by (namespace, shortlink_cluster) (shortlink_node_superseded) == 1
        labels:
          severity: critical
        annotations:
          summary: Another cluster was made of the objects of {{ $labels.namespace }}/{{ $labels.shortlink_cluster }}.
          description: This one serves what it has and moves nothing to the object store any more. Two clusters now answer for the same links.
          runbook_url: RUNBOOKS/ShortLinkSuperseded.md

  - name: shortlink-operator
    rules:
      - alert: ShortLinkOperatorNotLeading
        expr: absent(leader_election_master_status == 1 and on (namespace, pod) shortlink_operator_informer_stale_seconds)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No process of the ShortLink operator leads, or none is seen.
          description: Clusters go on serving and heal what they can by themselves; nothing is scaled, updated or replaced.
          runbook_url: RUNBOOKS/ShortLinkOperatorNotLeading.md
      - alert: ShortLinkOperatorReconcileErrors
        expr: sum by (namespace) (increase(controller_runtime_reconcile_errors_total{controller="shortlinkcluster"}[15m])) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The ShortLink operator in {{ $labels.namespace }} fails again and again.
          description: '{{ $value | humanize }} reconciliations failed in 15 minutes.'
          runbook_url: RUNBOOKS/ShortLinkOperatorReconcileErrors.md
      - alert: ShortLinkOperatorStale
        expr: max by (namespace, pod) (shortlink_operator_informer_stale_seconds) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The ShortLink operator {{ $labels.namespace }}/{{ $labels.pod }} hears nothing of Kubernetes.
          description: Some of what it knows is {{ $value | humanizeDuration }} old.
          runbook_url: RUNBOOKS/ShortLinkOperatorStale.md
      - alert: ShortLinkOperatorStuck
        expr: max by (namespace, pod) (workqueue_longest_running_processor_seconds{controller="shortlinkcluster"}) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The ShortLink operator {{ $labels.namespace }}/{{ $labels.pod }} is stuck with a cluster.
          description: It has been at work on one cluster for {{ $value | humanizeDuration }}; a minute is the limit.
          runbook_url: RUNBOOKS/ShortLinkOperatorStuck.md
      - alert: ShortLinkClusterNotReady
        expr: |-
          max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="Ready"}) < 1
          unless max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="Suspended"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} does not serve all of its links.'
          description: The condition Ready is not True; its message says why.
          runbook_url: RUNBOOKS/ShortLinkClusterNotReady.md
      - alert: ShortLinkClusterDegraded
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="Degraded"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} is degraded.'
          description: It serves, and something is missing or was refused. The message of the condition Degraded says what.
          runbook_url: RUNBOOKS/ShortLinkClusterDegraded.md
      - alert: ShortLinkClusterStuck
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_step_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The operator has waited for an hour with {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }}.
          description: 'Its plan has been at the same step for {{ $value | humanizeDuration }}. status.plan.waitingFor says what it waits for.'
          runbook_url: RUNBOOKS/ShortLinkClusterStuck.md
      - alert: ShortLinkClusterCertificatesInvalid
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="CertificatesValid"}) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The certificates of {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} are not as they should be.
          description: The message of the condition CertificatesValid says why.
          runbook_url: RUNBOOKS/ShortLinkClusterCertificatesInvalid.md
      - alert: ShortLinkClusterUploadsUnhealthy
        expr: max by (cluster_namespace, shortlink_cluster) (shortlink_operator_cluster_condition{type="UploadsHealthy"}) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Uploads of {{ $labels.cluster_namespace }}/{{ $labels.shortlink_cluster }} do not get done.
          description: The message of the condition UploadsHealthy says why.
          runbook_url: RUNBOOKS/ShortLinkClusterUploadsUnhealthy.md

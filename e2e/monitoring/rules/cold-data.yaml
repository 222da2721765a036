# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: each alert fires when it should and stays quiet otherwise. e2e/monitoring/rules.e2e.ts runs them.
rule_files:
  - ../../../charts/shortlink-operator/rules/shortlink.yaml
evaluation_interval: 1m
tests:
  - name: 'ShortLinkUploadBacklog fires: six wait'
    interval: 1m
    input_series:
      - series: 'shortlink_node_generations_waiting{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '6x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShortLinkUploadBacklog
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Shard 1 of web/links is not uploaded as fast as it is written.'
              description: '6 generations wait for the object store. At 16 the shard takes no more writes, once chunks.maxHotBytes are on the nodes.'
              runbook_url: 'RUNBOOKS/ShortLinkUploadBacklog.md'
  - name: 'ShortLinkUploadBacklog is quiet: one comes and goes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_generations_waiting{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '0x10 1x10 2x10 0x10'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShortLinkUploadBacklog
        exp_alerts: []
  - name: 'ShortLinkHotTierFull fires: sixteen wait'
    interval: 1m
    input_series:
      - series: 'shortlink_node_generations_waiting{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '16x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkHotTierFull
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Shard 1 of web/links takes no more writes, or is about to.'
              description: '16 generations wait for the object store, and the disks may not hold more than chunks.maxHotBytes of them.'
              runbook_url: 'RUNBOOKS/ShortLinkHotTierFull.md'
  - name: 'ShortLinkHotTierFull is quiet: six wait, which is another alert'
    interval: 1m
    input_series:
      - series: 'shortlink_node_generations_waiting{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '6x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkHotTierFull
        exp_alerts: []
  - name: 'ShortLinkCheckpointOld fires: none is taken any more'
    interval: 1m
    input_series:
      - series: 'shortlink_node_checkpoint_age_seconds{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '0+60x100'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkCheckpointOld
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'What was written to shard 1 of web/links is on the nodes only.'
              description: 'The newest checkpoint in the object store is 1h 30m 0s old; what came later would be lost with all nodes.'
              runbook_url: 'RUNBOOKS/ShortLinkCheckpointOld.md'
  - name: 'ShortLinkCheckpointOld is quiet: one is taken every ten minutes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_checkpoint_age_seconds{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '0 60 120 180 240 300 360 420 480 540 0 60 120 180 240 300 360 420 480 540x80'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkCheckpointOld
        exp_alerts: []
  - name: 'ShortLinkObjectStoreFailing fires: a failure a minute'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_failures_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+1x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShortLinkObjectStoreFailing
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Work on chunks of web/links fails.'
              description: '15 pieces of work failed in 15 minutes, and are tried again. Most often the object store does not answer, or refuses.'
              runbook_url: 'RUNBOOKS/ShortLinkObjectStoreFailing.md'
  - name: 'ShortLinkObjectStoreFailing is quiet: two in an hour'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_failures_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x10 1x10 2x20'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShortLinkObjectStoreFailing
        exp_alerts: []
  - name: 'ShortLinkChunksUnderReplicated fires: seven, for longer than an hour'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunks_under_replicated{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '7x100'
      - series: 'shortlink_node_chunks_under_replicated{namespace="web", shortlink_cluster="links", pod="links-1"}'
        values: '6x100'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkChunksUnderReplicated
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Chunks of web/links have too few copies on nodes.'
              description: '7 chunks have fewer copies than chunks.redundancy. Each is in the object store all the same.'
              runbook_url: 'RUNBOOKS/ShortLinkChunksUnderReplicated.md'
  - name: 'ShortLinkChunksUnderReplicated is quiet: while a node is replaced'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunks_under_replicated{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '7x30 0x70'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkChunksUnderReplicated
        exp_alerts: []
  - name: 'ShortLinkScrubFoundDamage fires: two objects are missing'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="right"}'
        values: '98x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="missing"}'
        values: '2x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="corrupt"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkScrubFoundDamage
        exp_alerts:
          - exp_labels:
              namespace: web
              result: missing
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'A scrub of web/links found objects that are missing.'
              description: '2 objects of chunks in the object store are missing.'
              runbook_url: 'RUNBOOKS/ShortLinkScrubFoundDamage.md'
  - name: 'ShortLinkScrubFoundDamage is quiet: all are right'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="right"}'
        values: '100x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="missing"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="corrupt"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="extra"}'
        values: '3x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkScrubFoundDamage
        exp_alerts: []
  - name: 'ShortLinkScrubFoundDamage is quiet: some could not be read, which says nothing of them'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="unreadable"}'
        values: '4x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="missing"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkScrubFoundDamage
        exp_alerts: []
  - name: 'ShortLinkScrubFoundDamage is quiet: a later scrub on another pod found nothing'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="missing"}'
        values: '2x10'
      - series: 'shortlink_node_chunk_scrub_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '10x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-1", result="missing"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-1", result="unreadable"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_seconds{namespace="web", shortlink_cluster="links", pod="links-1"}'
        values: '20x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkScrubFoundDamage
        exp_alerts: []
  - name: 'ShortLinkScrubFoundDamage fires: the scrub that found nothing was earlier'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="missing"}'
        values: '2x10'
      - series: 'shortlink_node_chunk_scrub_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '20x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-1", result="missing"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-1", result="unreadable"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_seconds{namespace="web", shortlink_cluster="links", pod="links-1"}'
        values: '10x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkScrubFoundDamage
        exp_alerts:
          - exp_labels:
              namespace: web
              result: missing
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'A scrub of web/links found objects that are missing.'
              description: '2 objects of chunks in the object store are missing.'
              runbook_url: 'RUNBOOKS/ShortLinkScrubFoundDamage.md'
  - name: 'ShortLinkScrubFoundDamage fires: the later scrub could not read everything'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-0", result="missing"}'
        values: '2x10'
      - series: 'shortlink_node_chunk_scrub_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '10x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-1", result="missing"}'
        values: '0x10'
      - series: 'shortlink_node_chunk_scrub_objects{namespace="web", shortlink_cluster="links", pod="links-1", result="unreadable"}'
        values: '4x10'
      - series: 'shortlink_node_chunk_scrub_seconds{namespace="web", shortlink_cluster="links", pod="links-1"}'
        values: '20x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkScrubFoundDamage
        exp_alerts:
          - exp_labels:
              namespace: web
              result: missing
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'A scrub of web/links found objects that are missing.'
              description: '2 objects of chunks in the object store are missing.'
              runbook_url: 'RUNBOOKS/ShortLinkScrubFoundDamage.md'
  - name: 'ShortLinkChunkCorrupt fires: one was read'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_events_total{namespace="web", shortlink_cluster="links", pod="links-0", event="corrupt"}'
        values: '0x10 1x20'
      - series: 'shortlink_node_chunk_events_total{namespace="web", shortlink_cluster="links", pod="links-0", event="fetched"}'
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkChunkCorrupt
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Pod web/links-0 read a chunk that is not what was written.'
              description: 'It is made or copied again by itself. A disk or an object store gives back other bytes than it was given.'
              runbook_url: 'RUNBOOKS/ShortLinkChunkCorrupt.md'
  - name: 'ShortLinkChunkCorrupt is quiet: work is done'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_events_total{namespace="web", shortlink_cluster="links", pod="links-0", event="corrupt"}'
        values: '0x30'
      - series: 'shortlink_node_chunk_events_total{namespace="web", shortlink_cluster="links", pod="links-0", event="fetched"}'
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkChunkCorrupt
        exp_alerts: []
  - name: 'ShortLinkChunkMissing fires: a read found none'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_missing_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x10 1x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkChunkMissing
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'A chunk of web/links is not in the object store.'
              description: 'The cluster refers to an object that the store says it does not have. Stop whatever deletes objects there.'
              runbook_url: 'RUNBOOKS/ShortLinkChunkMissing.md'
  - name: 'ShortLinkChunkMissing is quiet: none is missing'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_missing_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkChunkMissing
        exp_alerts: []
  - name: 'ShortLinkMergesFallBehind fires: twenty candidates for hours'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_candidates{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '20x100'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkMergesFallBehind
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shard: '1'
              shortlink_cluster: links
            exp_annotations:
              summary: 'Chunks of shard 1 of web/links are not merged fast enough.'
              description: 'A lookup may have to ask 20 chunks; merging should keep it at chunks.maxCandidates (4).'
              runbook_url: 'RUNBOOKS/ShortLinkMergesFallBehind.md'
  - name: 'ShortLinkMergesFallBehind is quiet: four'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_candidates{namespace="web", shortlink_cluster="links", pod="links-0", shard="1"}'
        values: '4x100'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkMergesFallBehind
        exp_alerts: []
  - name: 'ShortLinkGarbageStays fires: it only grows'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_garbage_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1073741824x500'
    alert_rule_test:
      - eval_time: 8h
        alertname: ShortLinkGarbageStays
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Objects of web/links that nothing refers to are not deleted.'
              description: 'Of 1GiB of garbage, some should have been deleted hours ago.'
              runbook_url: 'RUNBOOKS/ShortLinkGarbageStays.md'
  - name: 'ShortLinkGarbageStays is quiet: it comes and goes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_garbage_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1073741824x100 0x100 1073741824x300'
    alert_rule_test:
      - eval_time: 8h
        alertname: ShortLinkGarbageStays
        exp_alerts: []
  - name: 'ShortLinkGarbageStays fires: an object is overdue'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_garbage_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1073741824x500'
      - series: 'shortlink_node_chunk_garbage_overdue_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+60x500'
    alert_rule_test:
      - eval_time: 8h
        alertname: ShortLinkGarbageStays
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Objects of web/links that nothing refers to are not deleted.'
              description: 'Of 1GiB of garbage, some should have been deleted hours ago.'
              runbook_url: 'RUNBOOKS/ShortLinkGarbageStays.md'
  - name: 'ShortLinkGarbageStays is quiet: there is always some, and none is overdue'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_garbage_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1073741824x500'
      - series: 'shortlink_node_chunk_garbage_overdue_seconds{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x500'
    alert_rule_test:
      - eval_time: 8h
        alertname: ShortLinkGarbageStays
        exp_alerts: []
  - name: 'ShortLinkGarbageStays is quiet: a node of release 0.1 has had it for two hours'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_garbage_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '1073741824x500'
    alert_rule_test:
      - eval_time: 2h
        alertname: ShortLinkGarbageStays
        exp_alerts: []
  - name: 'ShortLinkNoRoomForCopies fires: one was not kept'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_events_total{namespace="web", shortlink_cluster="links", pod="links-0", event="diskFull"}'
        values: '0x10 1x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkNoRoomForCopies
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Pod web/links-0 has no room for the chunks that it should hold.'
              description: 'Reads of them go to other nodes or to the object store.'
              runbook_url: 'RUNBOOKS/ShortLinkNoRoomForCopies.md'
  - name: 'ShortLinkNoRoomForCopies is quiet: all were'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_events_total{namespace="web", shortlink_cluster="links", pod="links-0", event="diskFull"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkNoRoomForCopies
        exp_alerts: []
  - name: 'ShortLinkSuperseded fires: somebody rebuilt it elsewhere'
    interval: 1m
    input_series:
      - series: 'shortlink_node_superseded{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0 1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkSuperseded
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'Another cluster was made of the objects of web/links.'
              description: 'This one serves what it has and moves nothing to the object store any more. Two clusters now answer for the same links.'
              runbook_url: 'RUNBOOKS/ShortLinkSuperseded.md'
  - name: 'ShortLinkSuperseded is quiet: nobody did'
    interval: 1m
    input_series:
      - series: 'shortlink_node_superseded{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: ShortLinkSuperseded
        exp_alerts: []

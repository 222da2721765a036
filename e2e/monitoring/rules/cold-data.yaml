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
              summary: 'Uploads from shard 1 of web/links are falling behind.'
              description: '6 generations are waiting for upload. At 16, the shard rejects writes if its hot data also exceeds chunks.maxHotBytes.'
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
              summary: 'Shard 1 of web/links is rejecting writes, or soon will.'
              description: '16 generations are waiting for upload. Writes are rejected once their size exceeds chunks.maxHotBytes.'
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
              summary: 'Recent writes to shard 1 of web/links are not backed up.'
              description: 'The latest checkpoint in the object store is 1h 30m 0s old. Later writes would be lost if all volumes were lost.'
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
  - name: 'ShortLinkBackupsNotCurrent fires: a verification has found damage'
    interval: 1m
    input_series:
      - series: 'shortlink_node_backup_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="BackupDamaged"}'
        values: '0x10 1x90'
      - series: 'shortlink_node_backup_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="BackupOverdue"}'
        values: '0x100'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkBackupsNotCurrent
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              reason: BackupDamaged
              shortlink_cluster: links
            exp_annotations:
              summary: 'The backups of web/links are not current (BackupDamaged).'
              description: 'A backup has failed, is damaged or is overdue, or its store is unsafe. shortlink info shows the cause.'
              runbook_url: 'RUNBOOKS/ShortLinkBackupsNotCurrent.md'
  - name: 'ShortLinkBackupsNotCurrent is quiet: the first backup works on its second attempt'
    interval: 1m
    input_series:
      - series: 'shortlink_node_backup_problem{namespace="web", shortlink_cluster="links", pod="links-0", reason="BackupOverdue"}'
        values: '0x83 1x10'
    alert_rule_test:
      - eval_time: 90m
        alertname: ShortLinkBackupsNotCurrent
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
              summary: 'Chunk operations in web/links are failing.'
              description: 'Failed operations are retried. The usual cause is an object store that is unreachable or rejects requests.'
              runbook_url: 'RUNBOOKS/ShortLinkObjectStoreFailing.md'
  - name: 'ShortLinkObjectStoreFailing is quiet: a two-minute burst that has ended'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_failures_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x20 13 26 39x30'
    alert_rule_test:
      - { eval_time: 26m, alertname: ShortLinkObjectStoreFailing, exp_alerts: [] }
      - { eval_time: 32m, alertname: ShortLinkObjectStoreFailing, exp_alerts: [] }
  - name: 'ShortLinkObjectStoreFailing is quiet: two in an hour'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_failures_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0x10 1x10 2x20'
    alert_rule_test:
      - eval_time: 30m
        alertname: ShortLinkObjectStoreFailing
        exp_alerts: []
  - name: 'ShortLinkChunkIndexMemoryLow fires: the indexes still fit'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_tail_needed_bytes{namespace="web", shortlink_cluster="links", pod="links-0", part="index"}'
        values: '85x30'
      - series: 'shortlink_node_chunk_tail_needed_bytes{namespace="web", shortlink_cluster="links", pod="links-0", part="filter"}'
        values: '200x30'
      - series: 'shortlink_node_chunk_tail_limit_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '100x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkChunkIndexMemoryLow
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'The chunk indexes of node web/links-0 are outgrowing their memory.'
              description: 'They need 85% of chunks.tailCacheBytes. Above 100%, creates and redirects of old links become very slow.'
              runbook_url: 'RUNBOOKS/ShortLinkChunkIndexMemoryLow.md'
  - name: 'ShortLinkChunkIndexMemoryLow is quiet: only the filters do not fit'
    interval: 1m
    input_series:
      - series: 'shortlink_node_chunk_tail_needed_bytes{namespace="web", shortlink_cluster="links", pod="links-0", part="index"}'
        values: '75x30'
      - series: 'shortlink_node_chunk_tail_needed_bytes{namespace="web", shortlink_cluster="links", pod="links-0", part="filter"}'
        values: '200x30'
      - series: 'shortlink_node_chunk_tail_limit_bytes{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '100x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkChunkIndexMemoryLow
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
              summary: 'Chunks of web/links are under-replicated.'
              description: '7 chunks have fewer local copies than chunks.redundancy. They are still stored in the object store.'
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
              summary: 'A scrub of web/links found missing objects.'
              description: '2 chunk objects in the object store are missing.'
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
              summary: 'A scrub of web/links found missing objects.'
              description: '2 chunk objects in the object store are missing.'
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
              summary: 'A scrub of web/links found missing objects.'
              description: '2 chunk objects in the object store are missing.'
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
              summary: 'Node web/links-0 read a corrupt chunk.'
              description: 'A disk or the object store returned corrupt data. The chunk is recreated or fetched again automatically.'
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
              summary: 'A chunk of web/links is missing from the object store.'
              description: 'An object that the cluster references was not found. Stop any process or lifecycle rule that deletes objects from the bucket.'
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
              summary: 'Chunk merges in shard 1 of web/links are falling behind.'
              description: 'A lookup may read up to 20 chunks. The target is chunks.maxCandidates (6 by default).'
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
              summary: 'Garbage collection in web/links is overdue.'
              description: 'The object store holds 1GiB of unreferenced objects, some of which should have been deleted hours ago.'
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
              summary: 'Node web/links-0 has insufficient disk space for chunk copies.'
              description: 'Reads of these chunks fall back to other nodes or the object store.'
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
              summary: 'Another cluster was restored from the objects of web/links.'
              description: 'This cluster still serves requests but no longer uploads data. Two clusters are now serving the same links.'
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

# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: each alert fires when it should and stays quiet otherwise. e2e/monitoring/rules.e2e.ts runs them.
rule_files:
  - ../../../charts/shortlink-operator/rules/shortlink.yaml
evaluation_interval: 1m
tests:
  - name: 'ShortLinkRedirectsFailing fires: five of a hundred redirects fail'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="found"}'
        values: '0+570x90'
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="unavailable"}'
        values: '0+30x90'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsFailing
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'Redirects in web/links are failing.'
              description: '5% of redirects in the last hour returned 503. At this rate, the 30-day error budget of 0.1% is exhausted in about two days or less.'
              runbook_url: 'RUNBOOKS/ShortLinkRedirectsFailing.md'
  - name: 'ShortLinkRedirectsFailing is quiet: none fails'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="found"}'
        values: '0+600x90'
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="unavailable"}'
        values: '0+0x90'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsFailing
        exp_alerts: []
  - name: 'ShortLinkRedirectsFailing is quiet: all of a handful fail'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="found"}'
        values: '0+0x90'
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="unavailable"}'
        values: '0x30 1x20 4x40'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsFailing
        exp_alerts: []
  - name: 'ShortLinkRedirectsFailing is quiet: it is over'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="found"}'
        values: '0+570x90'
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="unavailable"}'
        values: '0+30x60 1800x30'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsFailing
        exp_alerts: []
  - name: 'ShortLinkRedirectErrorBudgetBurning fires: one of a hundred redirects fails for hours'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="found"}'
        values: '0+594x480'
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="unavailable"}'
        values: '0+6x480'
    alert_rule_test:
      - eval_time: 7h
        alertname: ShortLinkRedirectErrorBudgetBurning
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Redirects in web/links are failing intermittently.'
              description: '1% of redirects in the last six hours returned 503. At this rate, the 30-day error budget of 0.1% is exhausted within five days.'
              runbook_url: 'RUNBOOKS/ShortLinkRedirectErrorBudgetBurning.md'
  - name: 'ShortLinkRedirectErrorBudgetBurning is quiet: one of a thousand fails, which the budget allows'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="found"}'
        values: '0+5994x480'
      - series: 'shortlink_node_redirects_total{namespace="web", shortlink_cluster="links", pod="links-0", result="unavailable"}'
        values: '0+6x480'
    alert_rule_test:
      - eval_time: 7h
        alertname: ShortLinkRedirectErrorBudgetBurning
        exp_alerts: []
  - name: 'ShortLinkCreatesFailing fires: one of twenty fails, among many invalid requests'
    interval: 1m
    input_series:
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="ok"}'
        values: '0+570x90'
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="serverError"}'
        values: '0+30x90'
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="clientError"}'
        values: '0+6000x90'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkCreatesFailing
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'Creates in web/links are failing.'
              description: '5% of valid creates in the last hour failed. At this rate, the 30-day error budget of 0.1% is exhausted in about two days or less.'
              runbook_url: 'RUNBOOKS/ShortLinkCreatesFailing.md'
  - name: 'ShortLinkCreatesFailing is quiet: it is over'
    interval: 1m
    input_series:
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="ok"}'
        values: '0+570x90'
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="serverError"}'
        values: '0+30x60 1800x30'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkCreatesFailing
        exp_alerts: []
  - name: 'ShortLinkCreateErrorBudgetBurning fires: one of a hundred creates fails for hours'
    interval: 1m
    input_series:
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="ok"}'
        values: '0+594x480'
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="serverError"}'
        values: '0+6x480'
    alert_rule_test:
      - eval_time: 7h
        alertname: ShortLinkCreateErrorBudgetBurning
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Creates in web/links are failing intermittently.'
              description: '1% of valid creates in the last six hours failed. At this rate, the 30-day error budget of 0.1% is exhausted within five days.'
              runbook_url: 'RUNBOOKS/ShortLinkCreateErrorBudgetBurning.md'
  - name: 'ShortLinkCreateErrorBudgetBurning is quiet: one of a thousand fails, which the budget allows'
    interval: 1m
    input_series:
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="ok"}'
        values: '0+5994x480'
      - series: 'shortlink_node_link_creates_total{namespace="web", shortlink_cluster="links", pod="links-0", outcome="serverError"}'
        values: '0+6x480'
    alert_rule_test:
      - eval_time: 7h
        alertname: ShortLinkCreateErrorBudgetBurning
        exp_alerts: []
  - name: 'ShortLinkRedirectsSlow fires: a third takes longer than 250 ms'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+400x90'
      - series: 'shortlink_node_redirect_seconds_count{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+600x90'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsSlow
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: critical
              shortlink_cluster: links
            exp_annotations:
              summary: 'Redirects in web/links are slow.'
              description: '33.33% of redirects in the last hour took longer than 250 ms.'
              runbook_url: 'RUNBOOKS/ShortLinkRedirectsSlow.md'
  - name: 'ShortLinkRedirectsSlow is quiet: one of a hundred does'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+594x90'
      - series: 'shortlink_node_redirect_seconds_count{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+600x90'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsSlow
        exp_alerts: []
  - name: 'ShortLinkRedirectsSlow is quiet: there are hardly any'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+0x90'
      - series: 'shortlink_node_redirect_seconds_count{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+1x90'
    alert_rule_test:
      - eval_time: 70m
        alertname: ShortLinkRedirectsSlow
        exp_alerts: []
  - name: 'ShortLinkRedirectLatencyBudgetBurning fires: ten of a hundred take longer than 250 ms for hours'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+540x480'
      - series: 'shortlink_node_redirect_seconds_count{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+600x480'
    alert_rule_test:
      - eval_time: 7h
        alertname: ShortLinkRedirectLatencyBudgetBurning
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Redirects in web/links are intermittently slow.'
              description: '10% of redirects in the last six hours took longer than 250 ms.'
              runbook_url: 'RUNBOOKS/ShortLinkRedirectLatencyBudgetBurning.md'
  - name: 'ShortLinkRedirectLatencyBudgetBurning is quiet: five of a hundred do'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_seconds_bucket{namespace="web", shortlink_cluster="links", pod="links-0", le="0.25"}'
        values: '0+570x480'
      - series: 'shortlink_node_redirect_seconds_count{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+600x480'
    alert_rule_test:
      - eval_time: 7h
        alertname: ShortLinkRedirectLatencyBudgetBurning
        exp_alerts: []
  - name: 'ShortLinkApiErrors fires: a tenth of the requests of programs fails'
    interval: 1m
    input_series:
      - series: 'shortlink_node_api_requests_total{namespace="web", shortlink_cluster="links", pod="links-0", transport="http", outcome="ok"}'
        values: '0+90x30'
      - series: 'shortlink_node_api_requests_total{namespace="web", shortlink_cluster="links", pod="links-0", transport="http", outcome="serverError"}'
        values: '0+5x30'
      - series: 'shortlink_node_api_requests_total{namespace="web", shortlink_cluster="links", pod="links-0", transport="grpc", outcome="serverError"}'
        values: '0+5x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkApiErrors
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'API requests to web/links are failing.'
              description: '10% of API requests are failing with server errors.'
              runbook_url: 'RUNBOOKS/ShortLinkApiErrors.md'
  - name: 'ShortLinkApiErrors is quiet: mistakes of the programs do not count'
    interval: 1m
    input_series:
      - series: 'shortlink_node_api_requests_total{namespace="web", shortlink_cluster="links", pod="links-0", transport="http", outcome="ok"}'
        values: '0+50x30'
      - series: 'shortlink_node_api_requests_total{namespace="web", shortlink_cluster="links", pod="links-0", transport="http", outcome="clientError"}'
        values: '0+50x30'
      - series: 'shortlink_node_api_requests_total{namespace="web", shortlink_cluster="links", pod="links-0", transport="http", outcome="serverError"}'
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkApiErrors
        exp_alerts: []
  - name: 'ShortLinkStreamsRefused fires: appends are refused because a disk is nearly full'
    interval: 1m
    input_series:
      - series: 'shortlink_node_no_room_total{namespace="web", shortlink_cluster="links", pod="links-0", event="stream", tier="disk"}'
        values: '0+6x20'
      - series: 'shortlink_node_no_room_total{namespace="web", shortlink_cluster="links", pod="links-0", event="stream", tier="hot"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkStreamsRefused
        exp_alerts:
          - exp_labels:
              tier: disk
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'web/links is rejecting stream appends.'
              description: '0.1 appends per second are rejected because the disk tier is almost full. The remaining space is reserved for links and keys.'
              runbook_url: 'RUNBOOKS/ShortLinkStreamsRefused.md'
  - name: 'ShortLinkStreamsRefused is quiet: a two-minute burst that has ended'
    interval: 1m
    input_series:
      - series: 'shortlink_node_no_room_total{namespace="web", shortlink_cluster="links", pod="links-0", event="stream", tier="disk"}'
        values: '0x20 13 26 39x30'
    alert_rule_test:
      - { eval_time: 26m, alertname: ShortLinkStreamsRefused, exp_alerts: [] }
      - { eval_time: 32m, alertname: ShortLinkStreamsRefused, exp_alerts: [] }
  - name: 'ShortLinkStreamsRefused is quiet: only links are refused, which is another alert'
    interval: 1m
    input_series:
      - series: 'shortlink_node_no_room_total{namespace="web", shortlink_cluster="links", pod="links-0", event="row", tier="disk"}'
        values: '0+6x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkStreamsRefused
        exp_alerts: []
  - name: 'ShortLinkWritesRefused fires: writes are turned away for a quarter of an hour'
    interval: 1m
    input_series:
      - series: 'shortlink_node_proposals_total{namespace="web", shortlink_cluster="links", pod="links-0", result="committed"}'
        values: '0+60x30'
      - series: 'shortlink_node_proposals_total{namespace="web", shortlink_cluster="links", pod="links-0", result="overloaded"}'
        values: '0+6x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkWritesRefused
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'web/links is rejecting writes.'
              description: '0.1 writes per second are rejected because the load exceeds disk or upload throughput.'
              runbook_url: 'RUNBOOKS/ShortLinkWritesRefused.md'
  - name: 'ShortLinkWritesRefused is quiet: they were for two minutes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_proposals_total{namespace="web", shortlink_cluster="links", pod="links-0", result="committed"}'
        values: '0+60x30'
      - series: 'shortlink_node_proposals_total{namespace="web", shortlink_cluster="links", pod="links-0", result="overloaded"}'
        values: '0+0x5 6 12x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkWritesRefused
        exp_alerts: []
  - name: 'ShortLinkCountsDropped fires: the visit queue is full'
    interval: 1m
    input_series:
      - series: 'shortlink_node_visits_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+10x30'
      - series: 'shortlink_node_counts_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0", reason="bufferFull"}'
        values: '0+0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkCountsDropped
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Node web/links-0 is dropping counts.'
              description: '150 clicks or additions to series were dropped in 15 minutes. Redirects are not affected.'
              runbook_url: 'RUNBOOKS/ShortLinkCountsDropped.md'
  - name: 'ShortLinkCountsDropped fires: the count buffer is full'
    interval: 1m
    input_series:
      - series: 'shortlink_node_visits_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+0x30'
      - series: 'shortlink_node_counts_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0", reason="bufferFull"}'
        values: '0+2x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkCountsDropped
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Node web/links-0 is dropping counts.'
              description: '30 clicks or additions to series were dropped in 15 minutes. Redirects are not affected.'
              runbook_url: 'RUNBOOKS/ShortLinkCountsDropped.md'
  - name: 'ShortLinkCountsDropped is quiet: the last drop was long ago'
    interval: 1m
    input_series:
      - series: 'shortlink_node_visits_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '7+0x30'
      - series: 'shortlink_node_counts_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0", reason="bufferFull"}'
        values: '3+0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkCountsDropped
        exp_alerts: []
  - name: 'ShortLinkConnectionsDropped fires: connections are dropped all the time'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_connections_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '0+10x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkConnectionsDropped
        exp_alerts:
          - exp_labels:
              namespace: web
              pod: links-0
              severity: warning
              shortlink_cluster: links
            exp_annotations:
              summary: 'Node web/links-0 is dropping redirect connections.'
              description: '0.2 connections per second are dropped because the node has reached redirect.maxConnections or is low on memory.'
              runbook_url: 'RUNBOOKS/ShortLinkConnectionsDropped.md'
  - name: 'ShortLinkConnectionsDropped is quiet: none is dropped'
    interval: 1m
    input_series:
      - series: 'shortlink_node_redirect_connections_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0"}'
        values: '3+0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: ShortLinkConnectionsDropped
        exp_alerts: []
  - name: 'ShortLinkWebhookLags fires: the receiver stays down while the leader changes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_webhook_lag_seconds{namespace="web", shortlink_cluster="links", pod="links-0", webhook="0123456789abcdef"}'
        values: '0+60x25 stale'
      - series: 'shortlink_node_webhook_lag_seconds{namespace="web", shortlink_cluster="links", pod="links-1", webhook="0123456789abcdef"}'
        values: '_x26 1560+60x20'
    alert_rule_test:
      - eval_time: 35m
        alertname: ShortLinkWebhookLags
        exp_alerts:
          - exp_labels:
              namespace: web
              severity: warning
              shortlink_cluster: links
              webhook: 0123456789abcdef
            exp_annotations:
              summary: 'Webhook 0123456789abcdef of web/links is lagging.'
              description: 'Its oldest undelivered event is more than 15 minutes old. shortlink webhook list shows the cause.'
              runbook_url: 'RUNBOOKS/ShortLinkWebhookLags.md'
  - name: 'ShortLinkWebhookLags is quiet: the receiver returns after 20 minutes'
    interval: 1m
    input_series:
      - series: 'shortlink_node_webhook_lag_seconds{namespace="web", shortlink_cluster="links", pod="links-0", webhook="0123456789abcdef"}'
        values: '0+60x20 0x20'
    alert_rule_test:
      - eval_time: 35m
        alertname: ShortLinkWebhookLags
        exp_alerts: []
  - name: 'ShortLinkMemoryLow fires: one node rejects requests, and another drops connections'
    interval: 1m
    input_series:
      - series: 'shortlink_node_memory_rejections_total{namespace="web", shortlink_cluster="links", pod="links-0", reason="deadline"}'
        values: '0+5x20'
      - series: 'shortlink_node_memory_rejections_total{namespace="web", shortlink_cluster="links", pod="links-1", reason="deadline"}'
        values: '0x20'
      - series: 'shortlink_node_connections_dropped_total{namespace="web", shortlink_cluster="links", pod="links-1", thread="main", reason="memory"}'
        values: '0+5x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: ShortLinkMemoryLow
        exp_alerts:
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-0, severity: warning }
            exp_annotations:
              summary: 'Node web/links-0 is low on memory.'
              description: 'It has been rejecting requests or dropping connections for ten minutes to stay within its memory limit.'
              runbook_url: 'RUNBOOKS/ShortLinkMemoryLow.md'
          - exp_labels: { namespace: web, shortlink_cluster: links, pod: links-1, severity: warning }
            exp_annotations:
              summary: 'Node web/links-1 is low on memory.'
              description: 'It has been rejecting requests or dropping connections for ten minutes to stay within its memory limit.'
              runbook_url: 'RUNBOOKS/ShortLinkMemoryLow.md'
  - name: 'ShortLinkMemoryLow is quiet: there was one burst, and some clients time out'
    interval: 1m
    input_series:
      - series: 'shortlink_node_memory_rejections_total{namespace="web", shortlink_cluster="links", pod="links-0", reason="queueFull"}'
        values: '0 500x20'
      - series: 'shortlink_node_connections_dropped_total{namespace="web", shortlink_cluster="links", pod="links-0", thread="main", reason="timeout"}'
        values: '0+5x20'
    alert_rule_test:
      - eval_time: 12m
        alertname: ShortLinkMemoryLow
        exp_alerts: []

// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MetricsHub } from '../../telemetry/metrics-hub.ts';
import type { Probe } from './problem-reporter.ts';

const recentMs = 5 * minuteMs;
const message =
  'clicks or additions to series were dropped, usually because clicks.queueBytes or counters.maxBytes was reached';

/** Detects drops by their counters, so that the redirect threads have no additional work. */
export function droppedCountsProbe(hub: MetricsHub, clock: Clock): Probe {
  let last = { total: 0, atMs: -Infinity };
  return () => {
    const total = hub.total('shortlink_node_visits_dropped_total') + hub.total('shortlink_node_counts_dropped_total');
    if (total > last.total) last = { total, atMs: clock.monotonicMs() };
    return clock.monotonicMs() - last.atMs < recentMs ? [{ reason: 'CountsDropped', message }] : [];
  };
}

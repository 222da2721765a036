// SPDX-License-Identifier: Apache-2.0
import { noMetrics } from '../../telemetry/sink.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { RequestLog } from '../shared/request-log.ts';

/** A request log that keeps its lines and counts, with a clock that only the test advances. */
export function recordedRequests(slowMs = 1000) {
  const lines: object[] = [];
  const counts: string[] = [];
  const clock = { atMs: 0, nowMs: () => Date.now(), monotonicMs: (): number => clock.atMs };
  const metrics: MetricsSink = {
    ...noMetrics,
    add: (name, _value, ...[labels]) =>
      void counts.push([name.replace('shortlink_node_', ''), ...Object.values<unknown>(labels ?? {})].join(' ')),
  };
  const logger = { warn: (fields: object, msg: string) => void lines.push({ ...fields, msg }) };
  return { lines, counts, clock, metrics, requestLog: new RequestLog({ logger, metrics, clock, slowMs }) };
}

// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

/** Returns the handler for failed appends whose client did not wait for an acknowledgement. */
export function countLostAppends(metrics: MetricsSink, onError: (error: unknown) => void): (error: unknown) => void {
  return (error) => {
    metrics.add('shortlink_node_unacknowledged_appends_failed_total', 1);
    if (!(error instanceof ServiceError)) onError(error);
  };
}

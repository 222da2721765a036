// SPDX-License-Identifier: Apache-2.0
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { OnVisit } from './responder.ts';
import type { VisitQueue } from './visit-queue.ts';

interface CaptureOptions {
  readonly queue: VisitQueue;
  readonly metrics: Pick<MetricsSink, 'add'>;
  readonly needsAddress: boolean;
  readonly isCounting: () => boolean;
}

/** Returns the function that queues a visit for the clicks thread. */
export function captureVisits({ queue, metrics, needsAddress, isCounting }: CaptureOptions): OnVisit {
  return (code, link, socket, head) => {
    if (isCounting() && !queue.add(code, link, needsAddress ? (socket.remoteAddress ?? '') : '', head))
      metrics.add('shortlink_node_visits_dropped_total', 1);
  };
}

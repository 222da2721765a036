// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../ports/clock.ts';
import type { Random } from '../../ports/random.ts';
import { missRevision, sampleWeight } from '../../services/analytics/attention/record/misses.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { OnMiss, OnVisit } from './responder.ts';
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

interface MissOptions extends CaptureOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly random: Pick<Random, 'int'>;
  readonly unknownCodes: boolean;
}

/** Further requests for unknown codes are sampled, so that a flood costs the clicks thread little. */
const exactPerSecond = 200;

/** Returns the function that queues a miss. Misses leave half of the queue to clicks. */
export function captureMisses(options: MissOptions): OnMiss {
  const { queue, metrics, clock, random, needsAddress, isCounting, unknownCodes } = options;
  let secondEndMs = -Infinity;
  let requests = 0;
  let toSkip = 0;
  const sample = (): 'unknown' | 'sampled' | undefined => {
    const nowMs = clock.monotonicMs();
    if (nowMs >= secondEndMs) {
      secondEndMs = nowMs + 1000;
      requests = 0;
    }
    if (++requests <= exactPerSecond) return 'unknown';
    if (toSkip-- > 0) return undefined;
    // With a fixed interval, a periodic request could always be skipped.
    toSkip = random.int(2 * sampleWeight - 1);
    return 'sampled';
  };
  return (code, reason, socket, head) => {
    if (!isCounting() || (reason === 'unknown' && !unknownCodes)) return;
    const kind = reason === 'unknown' ? sample() : reason;
    if (kind === undefined) return;
    const link = { createRevision: missRevision(kind), creatorId: '', url: '' };
    const isQueued = !queue.isHalfFull && queue.add(code, link, needsAddress ? (socket.remoteAddress ?? '') : '', head);
    if (!isQueued && reason !== 'unknown') metrics.add('shortlink_node_visits_dropped_total', 1);
  };
}

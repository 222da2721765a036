// SPDX-License-Identifier: Apache-2.0
// Takes visits from the queue of a redirect thread, and records each one as a click or a miss, unless it is ignored.
import type { Clock } from '../../ports/clock.ts';
import type { VisitQueue } from '../../servers/redirect/visit-queue.ts';
import type { MissRecorder } from '../../services/analytics/attention/record/miss-recorder.ts';
import { missKindOf } from '../../services/analytics/attention/record/misses.ts';
import { fallbackRevision } from '../../services/analytics/click-storage/click-series.ts';
import type { ClickRecorder } from '../../services/analytics/clicks/record/click-recorder.ts';
import type { VisitorClassifier } from '../../services/analytics/visitors/visitors.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { VisitFilter } from './ignored-visits.ts';

/** Limits the visits per event loop iteration, so that flushes still run under any load. */
export const batchMaxVisits = 1000;

interface BatchDependencies {
  readonly clock: Clock;
  readonly metrics: MetricsSink;
  readonly isIgnored: VisitFilter;
  readonly classifier: VisitorClassifier;
  readonly recorder: Pick<ClickRecorder, 'add'>;
  readonly misses: Pick<MissRecorder, 'add'>;
}

/** Counts one batch, and returns the number of visits in it. */
export function countBatch(queue: Pick<VisitQueue, 'take'>, dependencies: BatchDependencies): number {
  const { clock, metrics, isIgnored, classifier, recorder, misses } = dependencies;
  const atMs = clock.nowMs();
  const kinds = { person: 0, bot: 0, preview: 0 };
  let taken = 0;
  for (; taken < batchMaxVisits; taken++) {
    const visit = queue.take();
    if (visit === undefined) break;
    const miss = missKindOf(visit.createRevision);
    if (isIgnored(visit.head, visit.peerAddress)) {
      if (miss === undefined) metrics.add('shortlink_node_visits_ignored_total', 1);
      continue;
    }
    const visitor = classifier.classify(visit.head, visit.peerAddress);
    if (miss !== undefined) {
      misses.add(visit.code, miss, visitor);
      continue;
    }
    recorder.add(visit, visitor, atMs);
    if (visit.createRevision !== fallbackRevision) kinds[visitor.kind]++;
  }
  for (const kind of ['person', 'bot', 'preview'] as const)
    metrics.add('shortlink_node_visits_total', kinds[kind], { result: kind });
  return taken;
}

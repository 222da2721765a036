// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import type { Visit } from '../../servers/redirect/visit-queue.ts';
import { missRevision } from '../../services/analytics/attention/record/misses.ts';
import { VisitorClassifier } from '../../services/analytics/visitors/visitors.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { countBatch } from './count-batch.ts';
import { ignoredVisits } from './ignored-visits.ts';

function visitOf(code: string, createRevision: number, query = ''): Visit {
  const head = `GET /${code}${query} HTTP/1.1\r\nHost: a\r\n\r\n`;
  return { code, createRevision, head, creatorId: 'ann', peerAddress: '', ruleId: 0, destinationId: 0, linkUrlId: 0 };
}

test('a visit is recorded as either a click or a miss, unless it is ignored', () => {
  const visits = [
    visitOf('ignored-click', 1, '?no-count'),
    visitOf('ignored-miss', missRevision('unknown'), '?no-count'),
    visitOf('miss', missRevision('unknown')),
    visitOf('click', 1),
  ];
  const clicks: string[] = [];
  const misses: string[] = [];
  const totals: Record<string, number> = {};
  const add = (name: string, count: number, ..._labels: unknown[]): void => {
    totals[name] = (totals[name] ?? 0) + count;
  };
  const queue = { take: () => visits.shift() };
  const taken = countBatch(queue, {
    clock: new ManualClock(),
    metrics: { ...noMetrics, add },
    isIgnored: ignoredVisits({ ignoreNetworks: [], ignoreParameter: 'no-count' }, []),
    classifier: new VisitorClassifier({ countryOf: () => undefined }),
    recorder: { add: ({ code }) => void clicks.push(code) },
    misses: { add: (code, kind) => void misses.push(`${code} ${kind}`) },
  });
  expect({ taken, clicks, misses }).toEqual({ taken: 4, clicks: ['click'], misses: ['miss unknown'] });
  expect(totals).toEqual({ shortlink_node_visits_total: 1, shortlink_node_visits_ignored_total: 1 });
});

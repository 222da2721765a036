// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect } from 'vitest';
import { allPartitions } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordKinds, recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../../../core/statemachine/rows/record-row.ts';
import { noMetrics } from '../../../../telemetry/sink.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { fakeDependencies, FakeShards } from '../../../testing/fake-shards.ts';
import type { CountedLink, VisitTarget } from '../../click-storage/click-series.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';
import type { Visitor } from '../../visitors/visitors.ts';
import { foldPartitions } from '../fold/fold-partitions.ts';
import { newClickReader } from '../query/click-reader.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import { periodOf } from '../read/click-period.ts';
import { ClickRecorder } from '../record/click-recorder.ts';

export const options = { deadlineMs: Infinity };
export const nowMs = Date.parse('2030-03-12T12:00Z');
export const links = ['a', 'b', 'z'].map((code) => ({
  code,
  createRevision: 1,
  creatorId: code === 'b' ? 'bob' : 'ann',
}));
export const [link = { code: '', createRevision: 0, creatorId: '' }] = links;
export const person = { kind: 'person', hasReferrer: false } as const;

interface TestVisit extends VisitTarget {
  readonly link: CountedLink;
  readonly visitor: Visitor;
  readonly atMs: number;
}

export async function recordVisits(
  tools: ServiceDependencies & { readonly eventsKeepMs?: number },
  visits: readonly TestVisit[],
): Promise<void> {
  const settings = { metrics: noMetrics, flushMs: 2000, maxFlushMs: 0, maxBytes: 2 ** 26 };
  const recorder = new ClickRecorder({ ...settings, timers: new ManualClock(), ...tools });
  for (const { visitor, atMs, ruleId, destinationId, linkUrlId, ...visit } of visits)
    recorder.add({ ...visit.link, ruleId, destinationId, linkUrlId }, visitor, atMs);
  expect(await recorder.close(1000)).toBe(0);
}

/** Returns two fake shards, with functions that record, fold and read clicks. */
export function clickCluster() {
  const shards = new FakeShards(['i']);
  shards.nowMs = nowMs;
  const timers = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), timers };
  const tools = { ...dependencies, keepDays: 0, pace: async () => {} };
  const reader = newClickReader(dependencies);
  const record = async (visits: readonly TestVisit[]) => recordVisits(tools, visits);
  const sum = async (
    series: readonly string[],
    filter: ClickFilter = {},
    period = periodOf({ interval: 'day' }, nowMs),
  ) => reader.sum({ series, period, filter, firstDay: 0, includePrevious: true, mayBePartial: false }, options);
  const records = async (kind: RecordKind) => {
    const range = { kind, gte: recordSuffix(kind, ''), lt: Uint8Array.of(recordKinds[kind] + 1) };
    const all = [];
    for (const shard of [1, 2])
      for await (const page of new StoredClicks(shards, shard, () => linearizable(options)).scan(range))
        all.push(...page);
    return all;
  };
  const fold = async (overrides: Partial<typeof tools> = {}) => {
    for (const shard of [1, 2]) await foldPartitions({ ...tools, ...overrides }, shard, allPartitions);
  };
  const click = async (count = 1, atMs = nowMs) =>
    record(Array.from({ length: count }, () => ({ link, visitor: person, atMs })));
  const clicks = async () => (await sum([linkSeries(link)])).stats.clicks;
  return { shards, timers, tools, reader, record, sum, records, fold, click, clicks };
}

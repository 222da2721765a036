// SPDX-License-Identifier: Apache-2.0
import { Socket } from 'node:net';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { listCells } from '../../core/links/clicks/rows/click-cells.ts';
import { additionOf } from '../../core/statemachine/commands/additions.ts';
import { createLink } from '../../core/statemachine/testing/commands.ts';
import { fullnessFor } from '../../engine/machines/full-shard.ts';
import { missKindOf, sampleWeight } from '../../services/analytics/attention/record/misses.ts';
import { combinationOf, quarterMs } from '../../services/analytics/click-storage/combinations.ts';
import { newClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import { newClickBuffer } from '../../services/analytics/clicks/record/click-buffer.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import { linkSeries } from '../../services/shared/link-series.ts';
import { fakeDependencies, FakeShards } from '../../services/testing/fake-shards.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { captureMisses, captureVisits } from './capture-visits.ts';
import { RedirectServer } from './redirect-server.ts';
import { newVisitMemory, VisitQueue } from './visit-queue.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;

/**
 * Connects a redirect server to a small buffer for click counts. While `disk.shortage` is set, the fake shard rejects
 * writes, as the real engine does.
 */
async function startNode(disk: { shortage: 'rows' | 'streams' | undefined }) {
  const shards = new FakeShards();
  const time = new ManualClock();
  const write = shards.write.bind(shards);
  await write(1, [createLink('a')], options);
  shards.write = async (shard, commands, call) => {
    const capacity = { generations: [], maxHotBytes: undefined, ...disk };
    const fullness = fullnessFor(defined(additionOf(commands), 'an addition'), capacity);
    if (fullness !== undefined) throw new ServiceError('overloaded', fullness.message);
    return write(shard, commands, call);
  };
  const totals = new Map<string, number>();
  const add: MetricsSink['add'] = (name, value, ..._labels) => void totals.set(name, (totals.get(name) ?? 0) + value);
  const dependencies = { ...fakeDependencies(shards), metrics: { ...noMetrics, add } };
  const buffer = newClickBuffer({ ...dependencies, timers: time, maxBytes: 1 });
  const queue = new VisitQueue(newVisitMemory(64 * 1024));
  const server = new RedirectServer({
    ...dependencies,
    resolver: newRedirectService(shards, { consistency: 'linearizable', clock: systemClock, timeoutMs: 1000 }),
    status: 302,
    maxAgeSeconds: 0,
    maxConnections: 10,
    onError: (error) => expect.fail(String(error)),
    onVisit: captureVisits({ ...dependencies, queue, needsAddress: false, isCounting: () => true }),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => server.close());
  const visitor = { kind: 'person', hasReferrer: false } as const;
  let series = '';
  return {
    /** Follows the link, counts the visit and flushes the counts. Returns the HTTP status. */
    visit: async (): Promise<number> => {
      const { status } = await fetch(`http://127.0.0.1:${port}/a`, { redirect: 'manual' });
      const link = defined(queue.take(), 'a visit');
      series = linkSeries(link);
      const quarter = Math.floor(shards.nowMs / quarterMs);
      buffer.add({
        series,
        quarter,
        cells: listCells(new Map([[quarter, new Map([[combinationOf(visitor, undefined), 1]])]])),
      });
      await time.advance(2000);
      return status;
    },
    flush: async () => time.advance(2000),
    dropped: () => totals.get('shortlink_node_counts_dropped_total') ?? 0,
    stored: async (): Promise<number> => {
      return defined((await newClickReader(dependencies).totals([series], options))[0], 'the total');
    },
  };
}

test.each(['streams', 'rows'] as const)(
  'if disk space is too low to write %s, redirects still succeed and a metric counts the dropped clicks',
  async (shortage) => {
    const disk: Parameters<typeof startNode>[0] = { shortage };
    const node = await startNode(disk);
    for (let i = 0; i < 5; i++) expect(await node.visit()).toBe(302);
    expect([await node.stored(), node.dropped()]).toEqual([0, 4]);

    disk.shortage = undefined;
    await node.flush();
    expect(await node.visit()).toBe(302);
    expect([await node.stored(), node.dropped()]).toEqual([2, 4]);
  },
);

function missQueue(changed: Partial<Parameters<typeof captureMisses>[0]> = {}) {
  const queue = new VisitQueue(newVisitMemory(128 * 1024));
  const bytes = Buffer.from('GET / HTTP/1.1\r\n\r\n');
  const head = { bytes, start: 0, end: bytes.length };
  const tools = { ...fakeDependencies(new FakeShards()), clock: new ManualClock(), metrics: noMetrics, queue };
  const onMiss = captureMisses({
    ...tools,
    needsAddress: false,
    unknownCodes: true,
    isCounting: () => true,
    ...changed,
  });
  const socket = new Socket();
  return { queue, head, request: (code: string) => onMiss(code, 'unknown', socket, head) };
}

test('a flood of unknown codes is sampled without bias, and leaves space for clicks', () => {
  const { queue, head, request } = missQueue();
  let queued = 0;
  let estimate = 0;
  for (let i = 0; i < 320_000; i++) {
    request(i % sampleWeight === 0 ? 'periodic' : 'other');
    const visit = queue.take();
    if (visit !== undefined) queued++;
    if (visit?.code === 'periodic') estimate += missKindOf(visit.createRevision) === 'sampled' ? sampleWeight : 1;
  }
  expect(queued).toBeLessThan(12_000);
  expect(Math.abs(estimate - 10_000)).toBeLessThan(3000);
  for (let i = 0; i < 200_000; i++) request('other');
  expect(queue.add('a', { createRevision: 1, creatorId: '', url: '' }, '', head)).toBe(true);
});

test.each([{ unknownCodes: false }, { isCounting: () => false }])('unknown codes are not queued with %o', (off) => {
  const { queue, request } = missQueue(off);
  request('a');
  expect(queue.isEmpty).toBe(true);
});

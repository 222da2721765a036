// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { allPartitions, partitionOf, partitionOfSegment } from '../../../../core/links/clicks/rows/click-records.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { clickCluster, link, nowMs, options, person, recordVisits } from '../testing/click-cluster.ts';
import { foldPartitions } from './fold-partitions.ts';
import { sweepOldClicks } from './sweep-old-clicks.ts';

function visitsTo(count: number) {
  return Array.from({ length: count }, (_, i) => ({ link: { ...link, code: `a${i}` }, visitor: person, atMs: nowMs }));
}

test('small partitions share two proposals, and need less than one read each', async () => {
  const { shards, tools, record, records } = clickCluster();
  await record(visitsTo(48));
  const partitions = (await records('clickSegment')).map(({ id }) => partitionOfSegment(id));
  expect(partitions.length).toBeGreaterThan(30);
  shards.calls.length = 0;
  expect(await foldPartitions(tools, 1, partitions)).toBe(true);
  const { read, write } = Object.groupBy(shards.calls, ({ type }) => type);
  expect(write).toHaveLength(2);
  expect(read?.length).toBeLessThan(partitions.length);
  expect(await records('clickSegment')).toEqual([]);
});

test('clicks are folded once at revisions of 2^48 and above', async () => {
  const { shards, record, click, clicks, fold, records } = clickCluster();
  await click();
  await fold();
  shards.skipRevisions(2 ** 48);
  await record([0, 1, 2].map((hours) => ({ link, visitor: person, atMs: nowMs - hours * hourMs })));
  for (const expected of [4, 5]) {
    expect(await clicks()).toBe(expected);
    await fold();
    expect(await records('clickSegment')).toEqual([]);
    expect(await clicks()).toBe(expected);
    await click();
  }
});

test('neither a fold nor a sweep drops clicks that are old only by a clock that has jumped', async () => {
  const { shards, tools, click, clicks, fold } = clickCluster();
  const map = defined(shards.map(), 'map');
  vi.spyOn(shards, 'map').mockReturnValue({ ...map, clock: { recordedMs: nowMs } });
  const ahead = { ...tools, keepDays: 30, clock: { ...tools.clock, nowMs: () => nowMs + 365 * dayMs } };
  await click();
  await fold(ahead);
  await sweepOldClicks(ahead, 1, tools.pace);
  await click();
  await fold();
  expect(await clicks()).toBe(2);
});

test('a large partition is folded alone', { tags: ['integration'] }, async () => {
  const { tools, record, records } = clickCluster();
  const referrers = Array.from({ length: 1500 }, (_, i) => `${i}.${'x'.repeat(200)}.example`);
  await record(
    referrers.map((referrerHost, i) => {
      return { link, visitor: { ...person, hasReferrer: true, referrerHost }, atMs: nowMs - (i % 100) * hourMs };
    }),
  );
  const pace = vi.fn<(series: number) => Promise<void>>();
  await foldPartitions({ ...tools, pace }, 1, [...new Set([partitionOf(linkSeries(link)), ...allPartitions])]);
  expect(pace.mock.calls[0]).toEqual([1, 1]);
  expect(await records('clickSegment')).toEqual([]);
});

test.each(
  ['failure', 'fold', 'visit', 'late visit'].flatMap(
    (name) =>
      [
        [name, Infinity],
        [name, 300],
      ] as const,
  ),
)(
  'a fold of several partitions counts each visit once, whichever of its calls is followed by a %s, in slices of %d bytes',
  { tags: ['integration'] },
  async (interference, sliceBytes) => {
    const visits = visitsTo(6);
    const series = visits.map((visit) => linkSeries(visit.link));
    // The last series is left out, and its start in the floor must not move.
    const partitions = [...new Set(series.slice(0, -1).map(partitionOf))];
    for (let call = 1, calls = 1; call <= calls; call++) {
      const { shards, tools, reader, record, fold, records } = clickCluster();
      const behind = { ...tools, clock: { ...tools.clock, nowMs: () => nowMs - dayMs } };
      await record(visits);
      await fold();
      await recordVisits(behind, visits);
      let expected = 2;
      calls = 0;
      const after = async <T>(result: T): Promise<T> => {
        if (++calls !== call) return result;
        if (interference === 'failure') throw new ServiceError('timeout', 'the response was lost');
        await recordVisits(interference === 'late visit' ? behind : tools, visits);
        expected++;
        if (interference === 'fold') await fold();
        return result;
      };
      const read = shards.read.bind(shards);
      const write = shards.write.bind(shards);
      const spies = [
        vi.spyOn(shards, 'read').mockImplementation(async (...args) => after(await read(...args))),
        vi.spyOn(shards, 'write').mockImplementation(async (...args) => after(await write(...args))),
      ];
      // A failed fold has not reached its last call.
      if ((await foldPartitions({ ...tools, sliceBytes }, 1, partitions).catch(asServiceError)) instanceof ServiceError)
        calls++;
      for (const spy of spies) spy.mockRestore();
      expect(await reader.totals(series, options)).toEqual(series.map(() => expected));
      await fold();
      expect(await reader.totals(series, options)).toEqual(series.map(() => expected));
      expect(await records('clickSegment')).toEqual([]);
    }
  },
);

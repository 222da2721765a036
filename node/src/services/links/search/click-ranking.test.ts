// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock, settle } from '@shortlink/common/testing/manual-clock.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SqliteIndex } from '../../../adapters/search/sqlite-index.ts';
import { freshLink } from '../../../core/links/rows/link.ts';
import { dateOf, storeDailySums } from '../../analytics/clicks/testing/recorded-daily-sums.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { ClickRanking } from './click-ranking.ts';
import type { RankingKind } from './click-ranking.ts';

async function rankingOf(links: number, by: RankingKind = 'clicks') {
  const shards = new FakeShards(['i']);
  const time = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), clock: time, timers: time };
  for (let i = 0; i < links; i++) {
    const link = { code: `${i % 2 === 0 ? 'a' : 'z'}${i}`, createRevision: 1, creatorId: 'ann' };
    await storeDailySums(shards, link, { [dateOf(shards.nowMs)]: { n: 1, 'h:0': 1 } });
  }
  const index = new SqliteIndex(':memory:', 'test', 10_000);
  onTestFinished(() => index.close());
  const onFailure = (error: unknown): never => expect.fail(String(error));
  const ranking = new ClickRanking({ ...dependencies, index, by, hasSpace: () => true, onFailure });
  return { shards, time, index, ranking, setClicks: vi.spyOn(index, 'setClicks') };
}

test(
  'copies the click total of every link to the index, across pages and shards',
  { tags: ['integration'] },
  async () => {
    const { ranking, setClicks } = await rankingOf(1200);
    expect(await ranking.refresh(1000)).toBe(true);
    expect(new Set(setClicks.mock.calls.flatMap(([totals]) => totals.map(({ code }) => code))).size).toBe(1200);
  },
);

test.each([
  ['clicks', 0],
  ['lastClick', 0],
  ['tagClicks', 1],
] as const)('a scan for the ranking by %s sums the clicks of tags %i times', async (by, times) => {
  const { index, ranking } = await rankingOf(1, by);
  const sumTagClicks = vi.spyOn(index, 'sumTagClicks');
  expect(await ranking.refresh(1000)).toBe(true);
  expect(sumTagClicks).toHaveBeenCalledTimes(times);
});

test('queries run while the clicks of tags are summed, and see only finished sums', async () => {
  const { time, index, ranking } = await rankingOf(0, 'tagClicks');
  const fields = { url: 'https://example.com/', creatorId: 'ann', expiresAtMs: undefined, revision: 1 };
  const links = Array.from({ length: 5001 }, (_, i) => ({
    ...freshLink({ ...fields, code: `c${i}`, createdAtMs: i }),
    tags: ['print'],
    status: 'active' as const,
  }));
  index.update({ shard: 1, progress: { logIndex: 1, scanAfter: undefined }, links, removedCodes: [] });
  for (const clicks of [1, 2]) {
    index.setClicks(links.map(({ code }) => ({ code, createRevision: 1, clicks })));
    const refreshed = ranking.refresh(1000);
    await settle();
    expect(index.rankTags({}, 1)).toMatchObject([{ clicks: (clicks - 1) * links.length }]);
    await time.advance(0);
    expect(await refreshed).toBe(true);
    expect(index.rankTags({}, 1)).toMatchObject([{ clicks: clicks * links.length }]);
  }
});

test('after each scan, pauses for ten times as long as the scan took', async () => {
  const { time, ranking, setClicks } = await rankingOf(1);
  const clock = vi.spyOn(time, 'monotonicMs').mockReturnValue(0);
  setClicks.mockImplementationOnce(() => void clock.mockReturnValue(100));
  await ranking.refresh(1000);
  for (const [nowMs, scans] of [
    [1099, 1],
    [1100, 2],
  ] as const) {
    clock.mockReturnValue(nowMs);
    await ranking.refresh(1000);
    expect(setClicks).toHaveBeenCalledTimes(scans);
  }
});

test('reports an incomplete refresh while a shard is unavailable', async () => {
  const { shards, ranking } = await rankingOf(2);
  shards.failures.set(2, new ServiceError('unavailable', 'no leader'));
  expect(await ranking.refresh(1000)).toBe(false);
  shards.failures.clear();
  expect(await ranking.refresh(1000)).toBe(true);
});

// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, onTestFinished, test } from 'vitest';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { fallbackRevision } from '../../../services/analytics/click-storage/click-series.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { ClickRecorder } from '../../../services/analytics/clicks/record/click-recorder.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { startApi } from '../../testing/api-fixture.ts';

test('the people whom an expired link sends to its fallback URL are counted, but never as clicks', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const { shards } = api;
  const link = { code: 'poster', creatorId: 'ann', url: 'https://example.com/?utm_campaign=sale' };
  await api.links.create(
    { ...link, expiredUrl: 'https://example.com/over', expiresAtMs: shards.nowMs + 1000 },
    { deadlineMs: Infinity },
  );
  shards.nowMs += 40 * 86_400_000;
  const tools = { ...fakeDependencies(shards), timers: new ManualClock(), keepDays: 0, pace: async () => {} };
  const recorder = new ClickRecorder({
    ...tools,
    metrics: noMetrics,
    flushMs: 2000,
    maxFlushMs: 0,
    maxBytes: 2 ** 26,
  });
  for (const code of ['poster', 'unknown'])
    for (const kind of ['person', 'person', 'bot'] as const)
      recorder.add(
        { code, createRevision: fallbackRevision, creatorId: '' },
        { kind, isScan: true, hasReferrer: false },
        shards.nowMs,
      );
  await recorder.close(1000);

  const expectCounts = async (): Promise<void> => {
    for (const query of ['', 'code=poster&scan=true', 'creatorId=ann', 'utmCampaign=sale']) {
      const { total, period } = (await api.request('GET', `/api/v1/clicks?${query}`)).body as Api.ClickStats;
      expect([period.fallbacks, total, period.clicks, period.scans, period.bots], query).toEqual([2, 0, 0, 0, 0]);
    }
  };
  await expectCounts();
  for (const { id } of shards.map()?.shards ?? []) await foldPartitions(tools, id, allPartitions);
  await expectCounts();
});

// SPDX-License-Identifier: Apache-2.0
// Helpers that exercise services with a given configuration, for the tests in option-limits.rocksdb.test.ts.
import { dayMs } from '@shortlink/common/durations.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect } from 'vitest';
import { SqliteIndex } from '../../adapters/search/sqlite-index.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import type { Config } from '../../config/options.ts';
import { freshLink } from '../../core/links/rows/link.ts';
import { newVisitMemory, VisitQueue } from '../../servers/redirect/visit-queue.ts';
import { EventService } from '../../services/admin/audit-log/events.ts';
import { ClickFolder } from '../../services/analytics/clicks/fold/click-folder.ts';
import { periodOf } from '../../services/analytics/clicks/read/click-period.ts';
import { ClickRecorder } from '../../services/analytics/clicks/record/click-recorder.ts';
import { clickCluster, nowMs, person } from '../../services/analytics/clicks/testing/click-cluster.ts';
import { TestIndex } from '../../services/analytics/clicks/testing/test-index.ts';
import { retentionOf } from '../../services/links/fields/link-retention.ts';
import { newLinksService } from '../../services/links/links.ts';
import { Sessions } from '../../services/people/sessions.ts';
import { Users } from '../../services/people/users.ts';
import { listRecords } from '../../services/records/records.ts';
import { linkSeries } from '../../services/shared/link-series.ts';
import { fakeDependencies, FakeShards } from '../../services/testing/fake-shards.ts';
import { noMetrics } from '../../telemetry/sink.ts';

const options = { deadlineMs: Infinity };

export async function countClick({ clicks, counters }: Config): Promise<void> {
  const link = { code: 'code', createRevision: 1, creatorId: 'ann' };
  const queue = new VisitQueue(newVisitMemory(clicks.queueBytes));
  queue.add(link.code, { ...link, url: 'https://example.com/' }, '127.0.0.1', {
    bytes: Buffer.from('GET /code'),
    start: 0,
    end: 9,
  });
  expect(queue.take()).toMatchObject(link);
  const shards = new FakeShards();
  const tools = { ...fakeDependencies(shards), timers: systemTimers, metrics: noMetrics, ...counters, ...clicks };
  const recorder = new ClickRecorder(tools);
  recorder.add(link, { kind: 'person', hasReferrer: false }, shards.nowMs);
  expect(await recorder.close(60_000)).toBe(0);
  const time = new ManualClock();
  const folder = new ClickFolder({
    ...tools,
    clock: time,
    timers: time,
    onError: (error) => expect.fail(String(error)),
  });
  for (let round = 0; round < 3; round++) await time.advance(60_000);
  folder.stop();
  expect(await listRecords(tools, 'clickSegment', { limit: 1 }, { ...options, consistency: 'linearizable' })).toEqual(
    [],
  );
}

export async function indexClicks(config: Config): Promise<void> {
  const { tools, record, fold } = clickCluster();
  const link = { code: 'code', createRevision: 1, creatorId: 'ann' };
  await record([{ link, visitor: person, atMs: nowMs }]);
  await fold();
  const limits = { fileBytes: config.clicks.indexBytes, memoryBytes: memorySizes(config).clickIndexBytes };
  const index = new TestIndex({ ...tools, limits, readLinks: async () => new Map() });
  const sums = { period: periodOf({ interval: 'day' }, nowMs), filter: {}, firstDay: 0, includePrevious: false };
  const summed = await index.sum({ ...sums, series: [linkSeries(link)], mayBePartial: false }, options);
  expect(summed?.stats.clicks).toBe(limits.fileBytes === 0 ? undefined : 1);
}

export async function recordSignIn({ events: { keepDays }, oidc, auth }: Config): Promise<void> {
  const dependencies = fakeDependencies(new FakeShards());
  const users = new Users(dependencies, { ...oidc, ...auth });
  const user = await users.record({ issuer: 'https://id.example', subject: '1', name: 'Ann', groups: [] }, options);
  expect(users.keysValidUntilMs(user)).toBe(user.lastSignInAtMs + oidc.keyGraceDays * dayMs);
  const sessions = new Sessions(dependencies, auth);
  for (const method of ['oidc', 'invitation'] as const) {
    const { token } = await sessions.create({ id: user.id, token: '', role: 'member', method }, options);
    await sessions.load(token);
    const ttlMs = method === 'oidc' ? auth.sessionHours * 3_600_000 : auth.invitedSessionDays * dayMs;
    expect(sessions.verify(token)?.expiresAtMs).toBe(user.lastSignInAtMs + ttlMs);
  }
  const events = new EventService(dependencies, keepDays * dayMs);
  events.record({ type: 'session.created', actor: 'ann', subject: 'ann', outcome: 'ok' });
  await expect.poll(async () => (await events.list({ limit: 10 }, options)).events).toHaveLength(Math.min(1, keepDays));
}

export async function keepExpiredLink(config: Config): Promise<void> {
  const shards = new FakeShards();
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(fakeDependencies(shards), {
    destinations,
    codeLength: 8,
    ...retentionOf(config.links),
  });
  await links.create({ code: 'a', url: 'https://example.com/', expiresAtMs: shards.nowMs + 1 }, options);
  shards.nowMs += 2;
  expect(await links.update('a', { title: 'Kept' }, options)).toMatchObject({ title: 'Kept' });
}

export async function indexLinks({ search }: Config): Promise<void> {
  const index = new SqliteIndex(':memory:', 'test', search.maxLinks);
  try {
    const link = { url: 'https://example.com/', creatorId: 'ann', expiresAtMs: undefined };
    const links = [1, 2].map((n) => freshLink({ ...link, code: `c${n}`, createdAtMs: Date.UTC(2030, n), revision: n }));
    index.update({
      shard: 1,
      progress: { logIndex: 1, scanAfter: undefined },
      links: links.map((one) => ({ ...one, status: 'active' })),
      removedCodes: [],
    });
    expect(index.find({}, 10)).toHaveLength(Math.min(2, search.maxLinks));
  } finally {
    index.close();
  }
}

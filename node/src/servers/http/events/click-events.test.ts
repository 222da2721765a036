// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { eventPages } from '@shortlink/client/event-pages.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { beforeEach, expect, test, vi } from 'vitest';
import type { Link } from '../../../core/links/rows/link.ts';
import { EventService } from '../../../services/admin/audit-log/events.ts';
import { ClickRecorder } from '../../../services/analytics/clicks/record/click-recorder.ts';
import { person } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import type { FakeShards } from '../../../services/testing/fake-shards.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { startPeople } from '../../testing/people-fixture.ts';

const url = 'https://example.com/';
const quarterMs = 900_000;
let admin: Api.Methods;
let shards: FakeShards;
let recorder: ClickRecorder;

beforeEach(async () => {
  const people = await startPeople();
  admin = people.admin;
  shards = people.api.shards;
  const settings = { flushMs: 2000, maxFlushMs: 0, maxBytes: 2 ** 26, eventsKeepMs: shards.eventsKeepMs };
  recorder = new ClickRecorder({
    ...fakeDependencies(shards),
    timers: new ManualClock(),
    metrics: noMetrics,
    ...settings,
  });
});

type Visited = Pick<Link, 'code' | 'createRevision' | 'creatorId' | 'reportClicks' | 'externalId'>;

async function create(code: string, reportClicks = true): Promise<Visited> {
  const fields = { code, creatorId: 'ann', externalId: `Order-${code}`, reportClicks };
  const { revision } = await admin.createLink({ body: { url, ...fields } });
  return { ...fields, createRevision: revision };
}

function click(link: Visited, count = 1, atMs = shards.nowMs): void {
  for (let i = 0; i < count; i++) recorder.add(link, person, atMs);
}

async function commit(): Promise<void> {
  recorder.drain();
  await new Promise((resolve) => setImmediate(resolve));
}

async function clickEvents(code?: string): Promise<readonly Api.AuditEvent[]> {
  return (await admin.listEvents({ type: ['link.clicked'], ...(code && { code }) })).events;
}

test('a commit yields one event for the people who visited a reporting link, with nothing about them', async () => {
  const [reporting, silent, crawled] = [await create('a'), await create('b', false), await create('c')];
  const clickedAt = new Date(shards.nowMs).toISOString();
  for (let i = 0; i < 5000; i++)
    recorder.add(
      reporting,
      { ...person, country: 'DE', hasReferrer: true, referrerHost: `${i}.example` },
      shards.nowMs,
    );
  click(silent);
  for (const link of [reporting, crawled])
    for (const kind of ['bot', 'preview'] as const) recorder.add(link, { ...person, kind }, shards.nowMs);
  await commit();
  const link = { subject: 'a', creatorId: 'ann', externalId: 'Order-a' };
  expect(await clickEvents()).toEqual([
    { id: expect.any(String), type: 'link.clicked', time: expect.any(String), ...link, clicks: 5000, clickedAt },
  ]);
  expect(await admin.getClicks({ code: 'a' })).toMatchObject({ total: 5000, bots: 1, previews: 1 });
});

test('a batch whose confirmation was lost is sent again, and yields no second event', async () => {
  const link = await create('a');
  const write = shards.write.bind(shards);
  vi.spyOn(shards, 'write').mockImplementationOnce(async (...call) => {
    await write(...call);
    throw new ServiceError('timeout', 'the response was lost');
  });
  click(link, 2);
  await commit();
  click(link, 3);
  expect(await recorder.close(1000)).toBe(0);
  expect((await clickEvents()).map(({ clicks }) => clicks)).toEqual([2, 3]);
  expect((await admin.getClicks({ code: 'a' })).total).toBe(5);
});

test('clicks that wait for their shard share an event only within a quarter hour and for the same owner', async () => {
  const link = await create('a');
  const startMs = Math.floor(shards.nowMs / (4 * quarterMs)) * 4 * quarterMs;
  const down = vi.spyOn(shards, 'write').mockRejectedValue(new ServiceError('unavailable', 'no leader'));
  const steps = [
    [link, 0],
    [link, 0],
    [link, 1],
    [link, quarterMs],
    [{ ...link, creatorId: 'bob' }, quarterMs],
  ] as const;
  for (const [visited, afterMs] of steps) {
    click(visited, 1, startMs + afterMs);
    await commit();
  }
  down.mockRestore();
  expect(await recorder.close(1000)).toBe(0);
  const events = await clickEvents();
  expect(events.map(({ creatorId, clicks }) => `${creatorId} ${clicks}`)).toEqual(['ann 1', 'ann 2', 'ann 1', 'bob 1']);
});

test('lists omit clicks unless they are selected, and do not have to page through them', async () => {
  const link = await create('a');
  shards.nowMs++;
  for (let i = 0; i < 1500; i++) click({ ...link, code: `other-${i}` });
  click(link);
  await commit();
  shards.nowMs++;
  await admin.updateLink({ code: 'a', body: { title: 'A' } });
  const typesOf = async (query: Parameters<Api.Methods['listEvents']>[0]) =>
    (await admin.listEvents(query)).events.map(({ type }) => type);
  expect(await typesOf({ order: 'newest', limit: 2 })).toEqual(['link.updated', 'link.created']);
  expect(await typesOf({ code: 'a' })).toEqual(['link.created', 'link.updated']);
  const type = ['link.created', 'link.clicked', 'link.updated'] as const;
  expect(await typesOf({ code: 'a', type })).toEqual(type);
  for (const order of ['oldest', 'newest'] as const) {
    const found: string[] = [];
    for await (const { events } of eventPages(admin, { type, order })) found.push(...events.map((one) => one.type));
    const all = ['link.created', ...Array.from({ length: 1501 }, () => 'link.clicked'), 'link.updated'];
    expect(found).toEqual(order === 'oldest' ? all : all.toReversed());
  }
});

test('a cursor that has caught up returns no earlier clicks when their type is added', async () => {
  const link = await create('a');
  click(link);
  await commit();
  const { cursor } = await admin.listEvents({});
  click(link, 2);
  await commit();
  expect((await admin.listEvents({ cursor, type: ['link.clicked'] })).events).toMatchObject([{ clicks: 2 }]);
});

test('a purge deletes the events of clicks and the external ID, and clicks that arrive later yield none', async () => {
  const link = await create('a');
  click(link);
  await commit();
  expect((await admin.listEvents({ code: 'a' })).events).toMatchObject([{ externalId: 'Order-a' }]);
  click(link);
  await admin.purgeLink({ body: { code: 'a' } });
  await commit();
  expect([await clickEvents(), await clickEvents('a')]).toEqual([[], []]);
  expect(JSON.stringify(await admin.listEvents({ code: 'a' }))).not.toMatch(/Order-a|"ann"/);
});

test('clicks that a reset has discarded yield no event, but those of a link that was just deleted do', async () => {
  const [reset, deleted] = [await create('a'), await create('b')];
  click(reset);
  click(deleted);
  await admin.resetClicks({ body: { code: 'a' } });
  await admin.deleteLink({ code: 'b' });
  await commit();
  expect(await clickEvents()).toMatchObject([{ subject: 'b' }]);
});

test('an entry below level 12 records an event without owners', async () => {
  shards.level = 11;
  await admin.createLink({ body: { code: 'a', url } });
  const events = new EventService(fakeDependencies(shards), shards.eventsKeepMs);
  const [created] = (await events.list({ code: 'a', limit: 1 }, { deadlineMs: Infinity })).events;
  expect(created).toMatchObject({ type: 'link.created' });
  expect(created).not.toHaveProperty('owners');
});

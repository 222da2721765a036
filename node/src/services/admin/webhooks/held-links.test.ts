// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { limits } from '@shortlink/common/limits.ts';
import { beforeEach, expect, test } from 'vitest';
import { person, recordVisits } from '../../analytics/clicks/testing/click-cluster.ts';
import { dayMs, options, startFixture, summary } from './testing/delivery-fixture.ts';
import type { DeliveryFixture } from './testing/delivery-fixture.ts';
import { startDeliverer } from './testing/start-deliverer.ts';
import type { DeliveringNode } from './testing/start-deliverer.ts';
import { WebhookRecords } from './webhook-records.ts';

const retryMs = 5 * 60_000;
let hook: DeliveryFixture;
let node: DeliveringNode;

beforeEach(async () => {
  hook = await startFixture(['link.created', 'link.updated', 'admin.request']);
  node = startDeliverer(hook.tools, hook.shards);
});

const accepted = (): string[] => hook.accepted.splice(0).map(summary);
const status = async () => hook.webhooks.get(hook.id, options);
const reasons = (): string[] => node.problems().map(({ reason }) => reason);
const many = (count: number, prefix: string): string[] => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

function failLink(code: string, response: number | Promise<number>): void {
  hook.respond = async ({ data }) => (data.subject?.startsWith(code) === true ? response : 204);
}

async function retryFor(ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += retryMs) await node.poll(retryMs);
}

test.each([404, 410, 429, 500])(
  'status %i for one event holds back only its link, which catches up in order (WH-I2)',
  async (code) => {
    failLink('a', code);
    await hook.change('a', 'b', 'a', 'z');
    await node.poll();
    await retryFor(6 * retryMs);
    await hook.change(...Array.from({ length: 45 }, () => 'a'), 'b');
    await node.poll();
    expect(accepted().filter((text) => text !== 'webhook.test')).toEqual(['b/1', 'z/1', 'b/2']);
    expect(await status()).toMatchObject({
      pauseReason: undefined,
      failingLinks: 1,
      warning: expect.stringContaining('deliveries fail'),
    });
    expect(reasons()).toEqual(['WebhookLagging']);

    hook.respond = () => 204;
    node.isLeader = false;
    await node.poll();
    node = startDeliverer(hook.tools, hook.shards);
    await node.poll(retryMs);
    await hook.change('a');
    await node.poll();
    expect(accepted()).toEqual(Array.from({ length: 48 }, (_, i) => `a/${i + 1}`));
    expect([await status(), reasons()]).toMatchObject([
      { lagMs: 0, failingLinks: 0, retryAtMs: undefined, warning: undefined },
      [],
    ]);
  },
);

test('a request that hangs does not delay the following pages (WH-I2)', async () => {
  const pending = Promise.withResolvers<number>();
  failLink('a', pending.promise);
  await hook.change('a', 'a', ...many(600, 'z'), 'a');
  await node.poll();
  await node.poll(500);
  expect(accepted()).toHaveLength(600);
  pending.resolve(204);
  await node.poll();
  expect(accepted()).toEqual(['a/1', 'a/2', 'a/3']);
});

test('a rejected event that is not about a link holds back no other', async () => {
  failLink('first', 400);
  for (const subject of ['first', 'second'])
    hook.tools.events.record({ type: 'admin.request', subject, outcome: 'ok' });
  await node.poll();
  hook.respond = () => 204;
  await node.poll(1000);
  expect(hook.accepted.map(({ data }) => data.subject)).toEqual(['second', 'first']);
});

test('an event is skipped after a day of rejections, which the receiver, the status and the health report', async () => {
  hook.respond = ({ type }) => (type === 'link.created' ? 404 : 204);
  await hook.change('a', 'a');
  await retryFor(dayMs);
  expect(accepted()).toEqual([]);
  await retryFor(12 * retryMs);
  const eventId = hook.requests[0]?.data.id;
  expect(hook.accepted).toMatchObject([{ type: 'events.missed', data: { eventId } }, { type: 'link.updated' }]);
  expect(await status()).toMatchObject({ lagMs: 0, skipped: { count: 1, eventId } });
  expect(node.problems()).toEqual([{ reason: 'WebhookEventSkipped', message: expect.stringContaining(`${eventId}`) }]);
  await node.poll(dayMs);
  expect(reasons()).toEqual([]);
});

test('a skipped event is reported although the next event of its link lags', async () => {
  failLink('a', 404);
  await hook.change('a', 'a');
  await retryFor(dayMs + 12 * retryMs);
  expect(reasons()).toEqual(['WebhookLagging', 'WebhookEventSkipped']);
  expect((await status()).warning).toMatch(/15 minutes behind.*it skipped event/);
});

test('an event does not inherit the rejections of a click that a purge has deleted', async () => {
  await hook.change('a');
  await hook.webhooks.update(hook.id, { types: ['link.clicked', 'link.purged'] }, options);
  failLink('a', 404);
  const link = { code: 'a', createRevision: 1, creatorId: 'ann', reportClicks: true };
  const visits = [{ link, visitor: person, atMs: hook.shards.nowMs }];
  await recordVisits({ ...hook.tools, eventsKeepMs: hook.shards.eventsKeepMs }, visits);
  await retryFor(dayMs);
  hook.shards.nowMs++;
  await hook.links.purge('a', options);
  await node.poll();
  await retryFor(12 * retryMs);
  expect([hook.requests[0]?.type, hook.requests.at(-1)?.type]).toEqual(['link.clicked', 'link.purged']);
  expect((await status()).skipped).toBeUndefined();
});

test('a purge reaches the events that wait in a held lane', async () => {
  failLink('a', 503);
  await hook.change('a', 'a', 'a');
  await node.poll();
  const pending = Promise.withResolvers<number>();
  hook.respond = async (request) => (summary(request) === 'a/2' ? pending.promise : 204);
  await node.poll(1000);
  await hook.links.purge('a', options);
  await node.poll(1000);
  pending.resolve(204);
  await node.poll();
  expect(accepted()).toEqual(['a/1', 'a/2', 'link.updated']);
});

test('a receiver that also rejects the notice has its event skipped while it accepts others', async () => {
  hook.respond = ({ data }) => (data.subject === 'b' ? 204 : 404);
  await hook.change('a');
  await retryFor(dayMs + 12 * retryMs);
  expect((await status()).skipped).toBeUndefined();
  hook.shards.nowMs += retryMs - 1000;
  await hook.change('b');
  await node.poll();
  await node.poll(1000);
  expect((await status()).skipped).toMatchObject({ count: 1 });
});

test.each([302, 408, 429, 503])('an event that gets status %i is never skipped', { tags: ['slow'] }, async (code) => {
  failLink('a', code);
  await hook.change('a');
  await retryFor(dayMs + 12 * retryMs);
  expect(accepted()).toEqual([]);
  failLink('a', 404);
  await node.poll(retryMs);
  await node.poll(dayMs);
  hook.respond = () => 204;
  await node.poll(retryMs);
  expect(accepted()).toEqual(['a/1']);
});

test('a receiver that rejects everything for more than a day loses nothing (WH-I3)', async () => {
  hook.respond = () => 401;
  await hook.change('a', 'z', 'a');
  await retryFor(dayMs + 12 * retryMs);
  hook.respond = () => 204;
  await node.poll(retryMs);
  expect(accepted().toSorted()).toEqual(['a/1', 'a/2', 'z/1']);
});

test.each([
  ['short', 'a', webhookLimits.heldLinks],
  ['the longest', 'a'.repeat(limits.codeMaxBytes - 3), 72],
])(
  'in an outage, a bounded number of links with %s codes is retried, and delivery resumes by itself',
  async (_, prefix, count) => {
    hook.respond = () => 503;
    await hook.change(...many(600, prefix));
    await node.poll();
    for (let day = 0; day < 3; day++) await node.poll(dayMs);
    expect(new Set(hook.requests.map(summary)).size).toBeLessThan(2 * webhookLimits.concurrentRequests);
    expect([await status(), reasons()]).toMatchObject([
      { failingLinks: count, pauseReason: undefined },
      ['WebhookLagging'],
    ]);
    hook.respond = () => 204;
    await node.poll(retryMs);
    expect(accepted().toSorted()).toEqual(
      many(600, prefix)
        .map((code) => `${code}/1`)
        .toSorted(),
    );
    expect(reasons()).toEqual([]);
  },
);

test('the receiver is notified if the events of a held link expire', async () => {
  failLink('a', 500);
  await hook.change('a');
  await node.poll();
  await node.poll(20 * dayMs);
  await hook.change('a');
  await node.poll();
  hook.respond = () => 204;
  await node.poll(11 * dayMs);
  await node.poll(retryMs);
  expect(accepted()).toEqual(['events.missed', 'a/2']);
});

test('a notice of expired events that fails holds back nothing, and is retried', async () => {
  await hook.webhooks.update(hook.id, { paused: true }, options);
  await hook.change('a');
  await node.poll(31 * dayMs);
  await hook.change('b');
  hook.respond = ({ type }) => (type === 'events.missed' ? 400 : 204);
  await hook.webhooks.update(hook.id, { paused: false }, options);
  await node.poll();
  await hook.change('c');
  await node.poll();
  hook.respond = () => 204;
  await node.poll(1000);
  await node.poll(retryMs);
  expect(accepted()).toEqual(['b/1', 'c/1', 'events.missed']);
});

test('at level 12, the cursor stays before a failing event, so that an older release delivers it', async () => {
  hook.shards.level = 12;
  const stored = async () =>
    (await new WebhookRecords(hook.tools).progress.get(hook.id, { ...options, consistency: 'linearizable' }))?.value;
  const before = await stored();
  failLink('a', 404);
  await hook.change('a', 'b');
  await node.poll();
  await node.poll(1000);
  const after = await stored();
  expect(after).toMatchObject({
    cursor: before?.cursor,
    delivered: [hook.accepted[0]?.data.id],
    backoff: { failures: 2 },
  });
  expect(after).not.toHaveProperty('held');
  hook.shards.level = 13;
  await node.poll(2000);
  expect(await status()).toMatchObject({ failingLinks: 1 });
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHmac } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import { beforeEach, expect, test, vi } from 'vitest';
import type { HttpSender, OutboundRequest } from '../../../ports/http-sender.ts';
import { person, recordVisits } from '../../analytics/clicks/testing/click-cluster.ts';
import { newLinksService } from '../../links/links.ts';
import type { LinksService } from '../../links/links.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { settle, startDeliverer } from './testing/start-deliverer.ts';
import { webhookTools } from './testing/webhook-tools.ts';
import type { WebhookTools } from './webhook-messages.ts';
import { WebhookRecords } from './webhook-records.ts';
import { Webhooks } from './webhooks.ts';

const dayMs = 24 * 3_600_000;
const options = { deadlineMs: Infinity };
const url = 'https://example.org/';

let shards: FakeShards;
let tools: WebhookTools;
let links: LinksService;
let webhooks: Webhooks;
let retryAfterMs: number | undefined;
let requests: OutboundRequest[];
let respond: (request: OutboundRequest) => number | Promise<number>;

beforeEach(() => {
  shards = new FakeShards(['i']);
  shards.eventsKeepMs = 3 * dayMs;
  requests = [];
  respond = () => 204;
  retryAfterMs = undefined;
  const sender: HttpSender = {
    send: async (request) => (
      requests.push(request),
      { kind: 'response', status: await respond(request), retryAfterMs }
    ),
    close: () => undefined,
  };
  tools = webhookTools(fakeDependencies(shards), shards.eventsKeepMs, sender);
  links = newLinksService(tools, { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set() } });
  webhooks = new Webhooks(tools);
});

const startNode = (isLeader = true) => startDeliverer(tools, shards, isLeader);

async function create(...codes: readonly string[]): Promise<void> {
  for (const code of codes) {
    shards.nowMs++;
    await links.create({ code, url }, options);
  }
}

/** Returns a summary, such as "link.created a", of each request sent since the last call. */
function sent(): string[] {
  return requests.splice(0).map(({ body = '' }) => {
    const { type, data } = JSON.parse(body) as { type: string; data: { subject?: string } };
    return `${type} ${data.subject ?? ''}`.trim();
  });
}

async function newWebhook(receiver = url): Promise<string> {
  return (await webhooks.create({ url: receiver }, options)).id;
}

test('the leader delivers each new event of the selected types once, and other nodes deliver nothing', async () => {
  await create('before');
  await webhooks.create({ url, types: ['link.created', 'link.deleted'] }, options);
  const codes = Array.from({ length: 520 }, (_, i) => `${'az'[i % 2]}${i}`);
  await create(...codes);
  shards.nowMs++;
  await links.update('a0', { disabled: true }, options);
  await links.delete('a0', options);
  await startNode(false).poll();
  expect(sent()).toEqual([]);
  await startNode().poll();
  expect(sent().toSorted()).toEqual([...codes.map((code) => `link.created ${code}`), 'link.deleted a0'].toSorted());
});

test('writes nothing while idle, and makes no shard calls if events are disabled', async () => {
  await newWebhook();
  const node = startNode();
  await node.poll();
  shards.calls.length = 0;
  await node.poll(1000);
  expect(shards.calls.filter(({ type }) => type === 'write')).toEqual([]);
  shards.calls.length = 0;
  shards.adminRequests.length = 0;
  tools = webhookTools(tools, 0);
  await startNode().poll();
  expect([...shards.calls, ...shards.adminRequests]).toEqual([]);
});

test('retries only the failed event, with backoff, and each retry has the same ID but a new signature', async () => {
  const id = await newWebhook();
  await create('a', 'b', 'c');
  respond = ({ body }) => (body?.includes('"subject":"b"') === true ? 500 : 200);
  const node = startNode();
  const counts: number[] = [];
  for (const afterMs of [0, 999, 1, 1999, 1]) await node.poll(afterMs).then(() => counts.push(requests.length));
  expect(counts).toEqual([3, 3, 4, 4, 5]);
  const distinct = (name: string): number =>
    new Set(
      requests
        .toSpliced(2, 1)
        .slice(1)
        .map(({ headers }) => headers[name]),
    ).size;
  expect([distinct('webhook-id'), distinct('webhook-signature')]).toEqual([1, 3]);
  const failing = { lagMs: 3001, retryAtMs: shards.nowMs + 4000, lastAttempt: { status: 500 } };
  expect(await webhooks.get(id, options)).toMatchObject(failing);
  expect(node.lags.get(id)).toBe(3.001);
  sent();
  respond = () => 200;
  await webhooks.test(id, options);
  await node.poll();
  await node.poll();
  expect(sent()).toEqual(['webhook.test', 'link.created b']);
  expect([await webhooks.get(id, options), node.lags.get(id)]).toMatchObject([{ lagMs: 0, retryAtMs: undefined }, 0]);
});

test("if a link is purged after a failed delivery, the retry does not contain the link's URL", async () => {
  await newWebhook();
  await create('a');
  respond = () => 500;
  const node = startNode();
  await node.poll();
  await links.purge('a', options);
  await node.poll(1000);
  expect(requests.map(({ body }) => body?.includes(url))).toEqual([true, false]);
});

test('a hung receiver does not delay other webhooks', async () => {
  await Promise.all([newWebhook('https://hangs.example/'), newWebhook()]);
  respond = async (request) => (request.url === url ? 200 : new Promise<never>(() => undefined));
  const node = startNode();
  for (const code of ['a', 'b', 'c']) await create(code).then(async () => node.poll());
  expect(requests.map((request) => request.url === url).toSorted()).toEqual([false, false, false, true, true, true]);
});

test('a new leader resumes from the stored delivery position, which the former leader cannot move backwards', async () => {
  await newWebhook();
  await create('a', 'b');
  const stalled = Promise.withResolvers<number>();
  respond = async () => (requests.length === 1 ? 200 : stalled.promise);
  const former = startNode();
  await former.poll();
  expect(sent()).toEqual(['link.created a', 'link.created b']);
  respond = () => 200;
  await create('c');
  const next = startNode();
  await next.poll();
  stalled.resolve(200);
  former.isLeader = false;
  await former.poll();
  await next.poll();
  expect([sent(), former.lags.size]).toEqual([['link.created b', 'link.created c'], 0]);
});

test('resumes delivery when an unavailable shard recovers', async () => {
  await newWebhook();
  await create('a');
  shards.failures.set(1, new ServiceError('unavailable', 'no quorum'));
  const node = startNode();
  await node.poll();
  shards.failures.clear();
  await node.poll();
  expect(sent()).toEqual(['link.created a']);
});

test.each([
  ['gone', () => (respond = () => 410)],
  ['restored', () => (shards.rebuilt = { origin: 'other', count: 1 })],
  ['manual', async (id: string) => webhooks.update(id, { paused: true }, options)],
])('if a webhook is paused with reason "%s", it keeps its position until it is resumed', async (pauseReason, cause) => {
  const id = await newWebhook();
  await cause(id);
  await create('a');
  const node = startNode();
  await node.poll();
  await node.poll(dayMs);
  sent();
  respond = () => 200;
  await node.poll(3_600_000);
  expect([sent(), await webhooks.get(id, options)]).toMatchObject([[], { pauseReason, lagMs: dayMs + 3_600_000 }]);
  expect(node.lags.has(id)).toBe(pauseReason !== 'manual');
  const problem = { reason: 'WebhookPaused', message: expect.stringContaining(`shortlink webhook resume ${id}`) };
  expect(node.problems()).toEqual(pauseReason === 'manual' ? [] : [problem]);
  await webhooks.update(id, { paused: false }, options);
  await node.poll();
  expect([sent(), node.problems()]).toEqual([['link.created a'], []]);
});

test('sends events.missed once if undelivered events expired, but not if the webhook was merely idle', async () => {
  const id = await newWebhook();
  const node = startNode();
  for (let day = 0; day < 5; day++) await node.poll(dayMs);
  await webhooks.update(id, { paused: true }, options);
  await create('expired');
  await node.poll(4 * dayMs);
  await create('kept');
  await webhooks.update(id, { paused: false }, options);
  await node.poll();
  await node.poll();
  expect(sent()).toEqual(['events.missed', 'link.created kept']);
});

test('an event created after a pause is not sent, even if the deliverer has not yet detected the pause', async () => {
  const id = await newWebhook();
  await create('a');
  respond = async () => {
    if (requests.length > 1) return 200;
    await webhooks.update(id, { paused: true }, options);
    await create('later');
    shards.nowMs += 1000;
    return 200;
  };
  await startNode().poll();
  expect(sent()).toEqual(['link.created a']);
});

test("deleting a webhook during a delivery stops further deliveries and removes the webhook's lag metric", async () => {
  const id = await newWebhook();
  await create('a');
  await links.delete('a', options);
  const pending = Promise.withResolvers<number>();
  respond = async () => pending.promise;
  const node = startNode();
  await node.poll();
  await webhooks.delete(id, options);
  await node.poll();
  pending.resolve(200);
  await node.poll();
  expect([sent(), node.lags.size]).toEqual([['link.created a'], 0]);
});

test('while the delivery position cannot be stored, reports the lag and does not resend events', async () => {
  const id = await newWebhook();
  await create('a');
  const write = vi
    .spyOn(shards, 'write')
    .mockRejectedValue(new ServiceError('overloaded', 'too many writes are queued'));
  const node = startNode();
  await node.poll();
  write.mockRestore();
  await create('b');
  const again = vi.spyOn(shards, 'write').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  for (let i = 0; i < 3; i++) await node.poll(1000);
  expect([sent(), node.lags.get(id)]).toEqual([['link.created a'], 3]);
  again.mockRestore();
  await node.poll();
  expect(sent()).toEqual(['link.created b']);
});

test('if events expire before they reach a slow receiver, the receiver is notified of every gap', async () => {
  await newWebhook();
  // Three events expire during each request.
  for (let i = 0; i < 1700; i++) await create(`a${i}`).then(() => (shards.nowMs += 333));
  shards.nowMs += 3 * dayMs - 1699 * 334;
  respond = () => ((shards.nowMs += 1000), 200);
  await startNode().poll();
  const messages = sent();
  const numbers = messages.map((text) => Number(/\d+$/.exec(text)?.[0]));
  const unannounced = messages.filter((_, i) => (numbers[i] ?? 0) - (numbers[i - 1] ?? NaN) > 1);
  expect([messages.length > 500, unannounced]).toEqual([true, []]);
});

test('the stored delivery position does not grow while deliveries keep failing and events keep expiring', async () => {
  shards.level = 12;
  const id = await newWebhook();
  for (let i = 0; i < 150; i++) await create(`a${i}`).then(() => (shards.nowMs += 999));
  shards.nowMs += 3 * dayMs - 149_000;
  respond = ({ body = '' }) => (body.includes('"a149"') ? 500 : 200);
  const node = startNode();
  await node.poll();
  await node.poll(140_000);
  const progress = await new WebhookRecords(tools).progress.get(id, { ...options, consistency: 'linearizable' });
  expect([requests.length > 140, (progress?.value.delivered.length ?? Infinity) < 12]).toEqual([true, true]);
});

test.each([
  [120_000, 120_000],
  [10, 1000],
  [dayMs, 3_600_000],
])('if Retry-After requests %i ms, the next attempt follows after %i ms', async (requestedMs, delayMs) => {
  await newWebhook();
  await create('a');
  respond = () => 429;
  retryAfterMs = requestedMs;
  const node = startNode();
  const counts: number[] = [];
  for (const afterMs of [0, delayMs - 1, 1]) await node.poll(afterMs).then(() => counts.push(requests.length));
  expect(counts).toEqual([1, 1, 2]);
});

/** Returns which of the secrets verify the request. */
function verifiedBy({ headers, body }: OutboundRequest, secrets: readonly string[]): string[] {
  const content = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`;
  return secrets.filter((secret) => {
    const signature = createHmac('sha256', Buffer.from(secret.slice('whsec_'.length), 'base64')).update(content);
    return headers['webhook-signature']?.split(' ').includes(`v1,${signature.digest('base64')}`);
  });
}

test('a rotation keeps the backlog, and both secrets verify requests until the overlap ends', async () => {
  const { id, secret: first } = await webhooks.create({ url }, options);
  await create('a');
  respond = () => 503;
  const node = startNode();
  await node.poll();
  const { secret: second, overlapUntilMs } = await webhooks.rotate(id, 60_000, options);
  expect(overlapUntilMs).toBe(shards.nowMs + 60_000);
  respond = () => 204;
  await node.poll();
  await create('b');
  await node.poll(60_000);
  expect(requests.map((request) => verifiedBy(request, [first, second]))).toEqual([[first], [first, second], [second]]);
  expect(sent()).toEqual(['link.created a', 'link.created a', 'link.created b']);
});

test('a retried rotation returns the same secret, and another one must end the overlap', async () => {
  const id = await newWebhook();
  const rotate = async (overlapMs: number, idempotencyKey: string) =>
    webhooks.rotate(id, overlapMs, { ...options, idempotencyKey });
  const { secret } = await rotate(dayMs, 'one');
  expect(await rotate(dayMs, 'one')).toMatchObject({ secret });
  await expect(rotate(dayMs, 'two')).rejects.toMatchObject({ kind: 'conflict' });
  shards.nowMs += 3_600_000;
  await expect(rotate(dayMs, 'one')).rejects.toMatchObject({ kind: 'idempotencyMismatch' });
  const latest = await rotate(0, 'two');
  await webhooks.test(id, options);
  expect(requests.map((request) => verifiedBy(request, [secret, latest.secret]))).toEqual([[latest.secret]]);
});

test('webhooks can be managed while a shard without their settings is unavailable', async () => {
  const ids = await Promise.all(Array.from({ length: 8 }, async () => newWebhook()));
  shards.calls.length = 0;
  await new WebhookRecords(tools).list(options);
  shards.failures.set(shards.calls[0]?.shard === 1 ? 2 : 1, new ServiceError('unavailable', 'no quorum'));
  expect((await webhooks.list(options)).map(({ lagMs }) => lagMs)).toEqual(ids.map(() => undefined));
  for (const id of ids) {
    expect(await webhooks.update(id, { paused: true }, options)).toMatchObject({ pauseReason: 'manual' });
    await webhooks.delete(id, options);
  }
  expect(await webhooks.list(options)).toEqual([]);
});

test('a retry that was scheduled under a fast clock does not wait for its future date', async () => {
  await newWebhook();
  await create('a');
  respond = () => 500;
  shards.nowMs += dayMs;
  await startNode().poll();
  expect(sent()).toEqual(['link.created a']);
  shards.nowMs -= dayMs;
  await startNode().poll();
  expect(sent()).toEqual(['link.created a']);
});

test('a webhook of one owner receives the events of that owner’s links, including their arrival, departure and purge', async () => {
  const { id } = await webhooks.create({ url, creatorId: 'ann' }, options);
  for (const [code, creatorId] of Object.entries({ a: 'ann', b: 'bob', c: 'bob', d: 'ann' }))
    await links.create({ code, url, creatorId }, options);
  await links.transfer('b', 'ann', options);
  await links.transfer('d', 'bob', options);
  await click('a', 'c');
  for (const code of ['a', 'c', 'd']) await links.delete(code, options);
  for (const code of ['a', 'c']) await links.purge(code, options);
  const node = startNode();
  await node.poll();
  const changes = ['created a', 'created d', 'transferred b', 'transferred d', 'deleted a', 'purged a'];
  expect(sent().toSorted()).toEqual(changes.map((change) => `link.${change}`).toSorted());

  await click('a2', 'c2');
  await node.poll();
  expect(sent()).toEqual(['link.clicked a2']);
  await webhooks.update(id, { creatorId: null }, options);
  await click('c2');
  await node.poll();
  expect(sent()).toEqual(['link.clicked c2']);
});

/** Commits one click on each link. Those that start with `a` belong to ann. */
async function click(...codes: readonly string[]): Promise<void> {
  const visits = codes.map((code) => ({
    link: { code, createRevision: 1, creatorId: code.startsWith('a') ? 'ann' : 'bob', reportClicks: true },
    visitor: person,
    atMs: shards.nowMs,
  }));
  await recordVisits({ ...tools, eventsKeepMs: shards.eventsKeepMs }, visits);
}

test('the events of different links are sent concurrently, and each link’s events stay in order', async () => {
  await newWebhook();
  await create(...Array.from({ length: 100 }, (_, i) => `a${i}`));
  await click(...Array.from({ length: 29 }, (_, i) => `c${i}`));
  await create('b');
  await click('b');
  await links.delete('b', options);
  const waiting: ((status: number) => void)[] = [];
  respond = async () => new Promise((resolve) => void waiting.push(resolve));
  await startNode().poll();
  const groups = [];
  while (waiting.length > 0) {
    groups.push(waiting.length);
    for (const resolve of waiting.splice(0)) resolve(204);
    await settle();
  }
  expect(groups).toEqual([128, 2, 1, 1]);
  expect(sent().slice(129)).toEqual(['link.created b', 'link.clicked b', 'link.deleted b']);
});

// SPDX-License-Identifier: Apache-2.0
import { metaShardId } from '@shortlink/common/ids.ts';
import { expect, test, vi } from 'vitest';
import { noEvents } from '../../../core/statemachine/reads/base/event-page.ts';
import type { HttpSender } from '../../../ports/http-sender.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { newLinksService } from '../../links/links.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { webhookTools } from './testing/webhook-tools.ts';
import { WebhookDeliverer } from './webhook-deliverer.ts';
import { Webhooks } from './webhooks.ts';

const options = { deadlineMs: Infinity };
const url = 'https://example.org/';

/** Delivers three webhooks for 64 shards, from a node without replicas of the first `remote` shards. */
async function start(remote: number) {
  const shards = new FakeShards(Array.from({ length: 63 }, (_, i) => `b${10 + i}`));
  shards.eventsKeepMs = 86_400_000;
  const send = vi
    .fn<HttpSender['send']>()
    .mockResolvedValue({ kind: 'response', status: 204, retryAfterMs: undefined });
  const tools = webhookTools(fakeDependencies(shards), shards.eventsKeepMs, { send, close: () => {} });
  const links = newLinksService(tools, {
    codeLength: 8,
    destinations: { schemes: new Set(['https']), ownHosts: new Set() },
  });
  for (const path of ['a', 'b', 'c']) await new Webhooks(tools).create({ url: url + path }, options);
  const admin = shards.admin.bind(shards);
  vi.spyOn(shards, 'admin').mockImplementation(async (...args) => {
    const response = await admin(...args);
    if (response.type !== 'status') return response;
    const { replicas } = response.status;
    const meta = replicas.slice(0, 1).map((replica) => ({ ...replica, shard: metaShardId }));
    return { ...response, status: { ...response.status, replicas: [...meta, ...replicas.slice(remote)] } };
  });
  const read = vi.spyOn(shards, 'read');
  const onError = (error: unknown): void => expect.fail(String(error));
  const deliverer = new WebhookDeliverer({ ...tools, timers: { after: () => () => {} }, metrics: noMetrics, onError });
  /** Runs one poll, and counts its deliveries and its reads of events. */
  const poll = async (afterMs = 500) => {
    read.mockClear();
    send.mockClear();
    shards.nowMs += afterMs;
    deliverer.wake();
    await new Promise((resolve) => setImmediate(resolve));
    const reads = read.mock.calls.filter(([, [operation]]) => operation?.type === 'events');
    const stale = reads.filter(([, , { consistency }]) => consistency === 'stale').length;
    return { sent: send.mock.calls.length, stale, quorum: reads.length - stale };
  };
  await poll();
  return { shards, read, poll, create: async (code: string) => links.create({ code, url }, options) };
}

test('a poll reads only the local shards that have changed, and delivers their events', async () => {
  const { poll, create } = await start(0);
  expect(await poll()).toEqual({ sent: 0, stale: 0, quorum: 0 });
  await create('a');
  expect(await poll()).toEqual({ sent: 3, stale: 1, quorum: 3 });
  expect(await poll()).toMatchObject({ sent: 0, quorum: 0 });
});

test('all webhooks share one read of each remote shard, which needs no quorum', async () => {
  const { poll, create } = await start(10);
  expect(await poll()).toEqual({ sent: 0, stale: 10, quorum: 0 });
  await create('a');
  expect(await poll()).toEqual({ sent: 3, stale: 10, quorum: 3 });
});

test('an event that a disconnected replica lacks is delivered after ten seconds, even behind later events', async () => {
  const { shards, read, poll, create } = await start(0);
  read.mockImplementation(async (shard, operations, given) =>
    shard === 1 && given.consistency === 'stale'
      ? [noEvents]
      : FakeShards.prototype.read.call(shards, shard, operations, given),
  );
  await create('a');
  expect(await poll()).toMatchObject({ sent: 0 });
  await create('z');
  expect(await poll()).toMatchObject({ sent: 3 });
  expect(await poll(9000)).toMatchObject({ sent: 3 });
});

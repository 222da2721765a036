// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { expect, test } from 'vitest';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { DeliveryQueue } from './delivery-queue.ts';

const timeMs = Date.UTC(2030, 0);
const webhook: Webhook = {
  id: 'hook',
  url: 'https://receiver.invalid/',
  types: ['link.created'],
  key: '00',
  createdAtMs: timeMs,
  createdBy: 'ann',
  rebuilds: 0,
  version: 0,
};

// A cursor has about 32 characters for each shard. Nothing is sent while the record cannot be written.
test.each([
  [1, limits.codeMaxBytes],
  [1024, 8],
  [1024, limits.codeMaxBytes],
])('with %i shards and codes of %i bytes, the progress of an outage fits in its record', (shards, codeBytes) => {
  const cursor = 'c'.repeat(32 * shards);
  const queue = new DeliveryQueue({ cursor, delivered: [] }, () => true);
  const messages = Array.from({ length: 500 }, (_, i) => ({
    id: String(i).padStart(24, '0'),
    type: 'link.created',
    timeMs,
    data: {},
    lane: String(i % 200).padStart(codeBytes, 'a'),
    position: `${String(i).padStart(46, '0')}30`,
  }));
  queue.setPage({ messages, cursor, more: true, missed: false });
  const attempt = { timeMs, type: 'link.created', status: 404, message: 'HTTP 404' };
  for (const message of queue.take()) queue.fail(webhook, message, { attempt });
  const progress = { ...queue.progress, delivered: messages.map(({ id }) => id) };
  expect(progress.held?.length).toBeGreaterThan(10);
  expect(JSON.stringify(progress).length).toBeLessThan(limits.recordValueMaxBytes);
});

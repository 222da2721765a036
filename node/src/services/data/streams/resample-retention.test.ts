// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { keepAll } from '../../../core/statemachine/rows/stream-retention.ts';
import type { Retention } from '../../../core/statemachine/rows/stream-retention.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newStreamService } from './streams.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const create = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
/** The encoding overhead of a single-message batch, if the value is between 128 bytes and 16 KiB long. */
const framingBytes = 5;

/** Creates a stream and appends `count` messages, one per second. */
async function streamWith(count: number, bytes = 1000) {
  const shards = new FakeShards();
  const streams = newStreamService(fakeDependencies(shards));
  const messages = [{ headers: [], value: new Uint8Array(bytes - framingBytes) }];
  const append = async () => {
    shards.nowMs += 1000;
    await streams.append('a', { create, messages }, options);
  };
  for (let i = 0; i < count; i++) await append();
  const keep = async (limits: Partial<Retention>, idempotencyKey?: string) =>
    streams.change('a', { action: 'keep', retention: { ...keepAll, ...limits } }, { ...options, idempotencyKey });
  const kept = async () => {
    const { first = 0, next = 0 } = (await streams.head('a', options)) ?? {};
    return next - first;
  };
  return { shards, streams, append, keep, kept };
}

it(
  'a new retention limit applies to existing messages, both immediately and as later messages arrive',
  { tags: ['slow'] },
  async () => {
    const sizes = fc.record({
      count: fc.integer({ min: 1, max: 300 }),
      limit: fc.integer({ min: 1, max: 100 }),
      trimmed: fc.nat(20),
      isAge: fc.boolean(),
    });
    const holds = fc.asyncProperty(sizes, async ({ count, limit, trimmed, isAge }) => {
      const { streams, append, keep, kept } = await streamWith(trimmed + count, 10_000);
      await streams.change('a', { action: 'trim', number: trimmed + 1 }, options);
      await keep(isAge ? { seconds: limit } : { bytes: limit * 10_000 });
      for (let added = 0; added <= limit; added++, await append()) {
        expect(await kept()).toBeGreaterThanOrEqual(Math.min(limit, count + added));
        expect(await kept()).toBeLessThanOrEqual(Math.ceil((limit * 17) / 16));
      }
    });
    await fc.assert(holds, { numRuns: 30 });
  },
);

it('a retried retention change returns the original response without reading the messages again', async () => {
  const { shards, append, keep } = await streamWith(50);
  const response = await keep({ seconds: 10 }, 'once');
  await append();
  shards.calls.length = 0;
  expect(await keep({ seconds: 10 }, 'once')).toEqual(response);
  expect(shards.calls.map(({ type }) => type)).toEqual(['read', 'write']);
});

it('a retention limit takes effect even if the existing messages cannot be read', async () => {
  const { shards, keep, kept } = await streamWith(50);
  const read = shards.read.bind(shards);
  vi.spyOn(shards, 'read')
    .mockImplementationOnce(read)
    .mockRejectedValueOnce(new ServiceError('unavailable', 'injected failure'));
  await keep({ seconds: 10 });
  shards.nowMs += 10_000;
  expect(await kept()).toBe(0);
});

it('retention samples are ignored if a message was deleted after the samples were taken', async () => {
  const { shards, streams, keep, kept } = await streamWith(50);
  const write = shards.write.bind(shards);
  vi.spyOn(shards, 'write').mockImplementationOnce(async (...args) => {
    for (const number of [49, 50]) await streams.change('a', { action: 'erase', number }, options);
    return write(...args);
  });
  await keep({ bytes: 2000 });
  expect(await kept()).toBeGreaterThanOrEqual(4);
});

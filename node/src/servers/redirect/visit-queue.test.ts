// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ruleIdOf } from '../../services/analytics/click-storage/combinations.ts';
import { newVisitMemory, VisitQueue } from './visit-queue.ts';
import type { Visit } from './visit-queue.ts';

const ruleUrl = 'https://example.com/rule';
const url = 'https://example.com/';
const destinationId = ruleIdOf(url);
const queueBytes = 64 * 1024;
const small: Visit = {
  code: 'a',
  createRevision: 1,
  ruleId: 0,
  destinationId,
  linkUrlId: 0,
  creatorId: 'ann',
  peerAddress: '',
  head: 'GET',
};

function newQueuePair() {
  const memory = newVisitMemory(queueBytes);
  const [writer, reader] = [new VisitQueue(memory), new VisitQueue(memory)];
  const add = ({ code, peerAddress, head, ...link }: Visit, start = 0): boolean => {
    const bytes = Buffer.from('-'.repeat(start) + head, 'latin1');
    const linkUrl = link.linkUrlId === 0 ? undefined : url;
    return writer.add(code, { ...link, url, linkUrl, ruleUrl: link.ruleId === 0 ? undefined : ruleUrl }, peerAddress, {
      bytes,
      start,
      end: bytes.length,
    });
  };
  return { add, reader };
}

test('returns accepted visits intact and in order, and never rejects a visit while the queue is empty', () => {
  const visit = fc.record({
    code: fc.constantFrom('a', 'c'.repeat(255)),
    createRevision: fc.maxSafeNat(),
    ruleId: fc.constantFrom(0, ruleIdOf(ruleUrl)),
    destinationId: fc.constant(destinationId),
    linkUrlId: fc.constantFrom(0, destinationId),
    creatorId: fc.constantFrom('ann', 'Zoë', '東'.repeat(42)),
    peerAddress: fc.constantFrom('', '2001:db8::1'),
    head: fc.integer({ min: 0, max: 16 * 1024 }).map((length) => String.fromCharCode(length % 256).repeat(length)),
  });
  fc.assert(
    fc.property(fc.array(fc.option(visit, { freq: 2, nil: undefined }), { size: 'large' }), (steps) => {
      const { add, reader } = newQueuePair();
      const queued: Visit[] = [];
      for (const [i, step] of steps.entries()) {
        if (step === undefined) expect(reader.take()).toEqual(queued.shift());
        else if (add(step, i % 2)) queued.push(step);
        else expect(queued).not.toEqual([]);
      }
    }),
  );
});

test('rejects visits while the queue is full, and accepts visits again after a read', () => {
  const { add, reader } = newQueuePair();
  const visit = { ...small, head: 'x'.repeat(1000) };
  const accepted = Array.from({ length: 100 }, () => add(visit)).filter(Boolean).length;
  expect(accepted).toBeLessThan(queueBytes / 1000);
  reader.take();
  expect(add(visit)).toBe(true);
});

test('wakes the reader when a visit arrives', async () => {
  const { add, reader } = newQueuePair();
  const waiting = reader.whenReadable().then(() => reader.take());
  await Promise.resolve();
  add(small);
  expect(await waiting).toEqual(small);
});

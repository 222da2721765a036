// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { firstKept, heldBytes, samplesAfter, samplesWithout, numbersAfterRewind } from './stream-retention.ts';
import type { Retention, RetentionSample } from './stream-retention.ts';

const appends = fc.array(
  fc.record({ count: fc.integer({ min: 1, max: 5 }), afterMs: fc.nat(3000), bytes: fc.integer({ min: 1, max: 50 }) }),
  { minLength: 1, maxLength: 200 },
);
const limit = (max: number) => fc.option(fc.integer({ min: 1, max }), { nil: undefined });
const limits: fc.Arbitrary<Retention> = fc.record({ messages: limit(50), seconds: limit(60), bytes: limit(1000) });

it('retention never drops a message too early, and a stream exceeds its time or byte limit by at most 1/16', () => {
  fc.assert(
    fc.property(appends, limits, fc.nat(100_000), (all, retention, waitMs) => {
      const messages: { readonly number: number; readonly timeMs: number; readonly endBytes: number }[] = [];
      let marks: readonly RetentionSample[] = [];
      let [first, next, timeMs, total] = [1, 1, 1000, 0];
      const head = () => ({ first, next, rewinds: [], retention, marks });
      for (const { count, afterMs, bytes } of all) {
        timeMs += afterMs;
        total += bytes;
        first = firstKept(head(), timeMs);
        marks = samplesAfter(head(), { number: next + count, timeMs, bytes });
        for (let i = 0; i < count; i++) messages.push({ number: next++, timeMs, endBytes: total });
      }
      const nowMs = timeMs + waitMs;
      const kept = firstKept(head(), nowMs);
      const { messages: count = Infinity, seconds = Infinity, bytes = Infinity } = retention;
      for (const message of messages) {
        /** Whether the message exceeds any limit, with the time and byte limits scaled by `share`. */
        const used = (share: number): boolean =>
          next - message.number > count ||
          nowMs - message.timeMs >= 1000 * seconds * share ||
          total - message.endBytes >= bytes * share;
        if (message.number >= kept) expect(used(17 / 16)).toBe(false);
        else expect(used(1)).toBe(true);
      }
      expect(marks.length).toBeLessThan(80);
    }),
    { numRuns: 500 },
  );
});

it('heldBytes is never too low, and is exact if the stream has not been trimmed', () => {
  const mib = 2 ** 20;
  const steps = fc.array(fc.record({ bytes: fc.integer({ min: 1, max: 2 * mib }), cut: fc.option(fc.nat(100)) }), {
    minLength: 1,
    maxLength: 300,
  });
  fc.assert(
    fc.property(steps, (all) => {
      const sizes: number[] = [];
      let marks: readonly RetentionSample[] = [];
      let first = 1;
      for (const { bytes, cut } of all) {
        const next = sizes.push(bytes) + 1;
        const retention = { messages: undefined, seconds: undefined, bytes: undefined };
        marks = samplesAfter({ first, next, rewinds: [], retention, marks }, { number: next, timeMs: 0, bytes });
        // Some streams are never trimmed, and the others are trimmed often.
        if (cut !== null && all.length % 3 > 0) first += Math.floor(((next - first) * cut) / 100);
        const held = sizes.slice(first - 1).reduce((sum, size) => sum + size, 0);
        const known = heldBytes({ first, marks });
        expect(known).toBeGreaterThanOrEqual(held);
        expect(known).toBeLessThanOrEqual(first === 1 ? held : Math.max(held + 3 * mib, (4 / 3) * held + 2 * mib));
        expect(marks.length).toBeLessThanOrEqual(80);
      }
    }),
    { numRuns: 300 },
  );
});

it('if a restore skips message numbers, those numbers do not count towards the message limit', () => {
  const retention = { messages: 10, seconds: undefined, bytes: undefined };
  const next = 100 + numbersAfterRewind + 4;
  expect(firstKept({ first: 1, next, rewinds: [{ next: 100 }], retention, marks: [] }, 0)).toBe(94);
});

it('deleting a message that is not counted in any retention sample does not make a byte count negative', () => {
  expect(samplesWithout([{ number: 3, timeMs: 0, bytes: 1 }], 1, 1000)).toMatchObject([{ bytes: 0 }]);
});

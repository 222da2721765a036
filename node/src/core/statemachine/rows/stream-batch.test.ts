// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { encodeBatch, encodeMessages, eraseMessage } from './stream-batch.ts';
import type { StreamMessage } from './stream-batch.ts';

const parts = fc.record({
  id: fc.constant('0f'.repeat(16)),
  bytes: fc.nat(),
  sha256: fc.uint8Array({ minLength: 32, maxLength: 32 }),
});
const message: fc.Arbitrary<StreamMessage> = fc.option(
  fc.record({
    headers: fc.array(fc.tuple(fc.string(), fc.string()), { maxLength: 2 }),
    value: fc.uint8Array({ maxLength: 200, size: 'max' }),
    parts: fc.option(parts, { nil: undefined, freq: 2 }),
  }),
  { nil: undefined },
);

function countedBytes(messages: readonly StreamMessage[]): number {
  return messages.reduce((sum, one) => sum + (one?.parts?.bytes ?? 0), encodeMessages(messages).length);
}

it('eraseMessage returns the encoded batch without the erased message and without any trimmed messages', () => {
  const row = (messages: readonly StreamMessage[]): Uint8Array => encodeBatch(1000, encodeMessages(messages));
  const places = fc.integer({ min: -1, max: 8 });
  fc.assert(
    fc.property(fc.array(message, { maxLength: 8 }), places, fc.nat(4), (messages, place, cut) => {
      const left = messages.map((one, i) => (i === place || i < cut ? undefined : one));
      const erased = { bytes: row(left), freedBytes: countedBytes(messages) - countedBytes(left) };
      const exists = place >= cut && messages[place] !== undefined;
      expect(eraseMessage(row(messages), place, cut)).toEqual(exists ? erased : undefined);
    }),
  );
});

// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { RecordRing } from './record-ring.ts';

function textRing(maxBytes: number, bytesPerRecord = 32) {
  const ring = new RecordRing(maxBytes, bytesPerRecord);
  return {
    ring,
    set: (key: string, text: string) => ring.set(key, (writer) => void writer.text(text)),
    get: (key: string) => ring.get(key)?.text(),
  };
}

it('returns the latest value of a key or nothing, however records are overwritten, moved and replaced', () => {
  const key = fc.oneof(fc.nat(30).map(String), fc.constantFrom('', 'é', '書', '\uD800', '\uD801'));
  const value = fc.oneof(fc.string({ minLength: 4, maxLength: 4 }), fc.string({ maxLength: 300, size: 'max' }));
  const steps = fc.array(fc.tuple(key, fc.option(value)), { maxLength: 300, size: 'max' });
  fc.assert(
    fc.property(fc.nat(1500), steps, (maxBytes, operations) => {
      const { ring, get, set } = textRing(maxBytes);
      const latest = new Map<string, string>();
      for (const [name, text] of operations) {
        if (text === null) {
          expect([undefined, latest.get(name)]).toContain(get(name));
          continue;
        }
        set(name, text);
        latest.set(name, text);
        if (text.length + 100 < maxBytes / 2) expect(get(name)).toBe(text);
      }
      expect(ring.bytes).toBeLessThanOrEqual(maxBytes);
    }),
  );
});

it('does not confuse keys that have the same tag', () => {
  const { get, set } = textRing(1000, 1000);
  set('100000', 'value');
  const others = Array.from({ length: 300_000 }, (_, i) => String(100_001 + i));
  expect(others.filter((key) => get(key) !== undefined)).toEqual([]);
});

it('forgets the previous value if the new one is too large to store', () => {
  const { get, set } = textRing(1000);
  set('a', 'old');
  set('a', 'x'.repeat(1000));
  expect(get('a')).toBeUndefined();
});

it('reports no memory while empty, and its limit once it is full', () => {
  const { ring, set } = textRing(10_000);
  expect(ring.bytes).toBe(0);
  for (let i = 0; i < 1000; i++) set(`key${i}`, 'x'.repeat(20));
  expect(ring.bytes).toBe(10_000);
});

// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatOffset, isRewound, parseOffset } from './stream-offset.ts';

const place = fc.record({ number: fc.nat(), lineage: fc.integer({ min: 0, max: 0xffff_ffff }) });

it('offsets round-trip and sort by message number', () => {
  fc.assert(
    fc.property(place, place, (a, b) => {
      expect(parseOffset(formatOffset(a))).toEqual(a);
      if (a.number !== b.number) expect(formatOffset(a) < formatOffset(b)).toBe(a.number < b.number);
    }),
  );
  for (const text of [
    '',
    '-1',
    'now',
    '1_2',
    `${formatOffset({ number: 1, lineage: 1 })} `,
    '000000000000000x_00000000',
  ])
    expect(parseOffset(text)).toBeUndefined();
});

it('detects an offset that points past messages lost in a restore', () => {
  const head = { lineage: 2, next: 2 ** 40 + 12, rewinds: [{ lineage: 1, next: 10 }] };
  expect(isRewound({ lineage: 1, number: 10 }, head)).toBe(false);
  expect(isRewound({ lineage: 1, number: 11 }, head)).toBe(true);
  expect(isRewound({ lineage: 2, number: 2 ** 40 + 12 }, head)).toBe(false);
  expect(isRewound({ lineage: 3, number: 1 }, head)).toBe(true);
});

it('rejects an offset beyond the largest message number', () => {
  expect(parseOffset('9999999999999999_00000000')).toBeUndefined();
});

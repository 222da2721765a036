// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeNumbers, encodeNumbers, NumberColumn, unzigzag, zigzag } from './number-column.ts';

const numbers = fc.array(fc.oneof(fc.nat({ max: 3 }), fc.nat({ max: 5000 }), fc.nat(), fc.maxSafeNat()), {
  maxLength: 100,
});

describe('a number column', () => {
  it('returns the written values, both when decoded in bulk and by random access', () => {
    fc.assert(
      fc.property(numbers, (values) => {
        const bytes = encodeNumbers(values);
        expect([...decodeNumbers(bytes, values.length)]).toEqual(values);
        // The bytes around a column must not affect its values.
        const column = new NumberColumn(Uint8Array.of(0xff, ...bytes, 0xff, 0xff), values.length, 1, 1 + bytes.length);
        expect(values.map((_, i) => column.at(i))).toEqual(values);
      }),
    );
  });

  it.each([
    ['an empty list', [], 0],
    // The encoding contains only the mode and the base. The values themselves take no bits.
    ['100 identical values', Array.from({ length: 100 }, () => 77), 2],
    ['99 small numbers and one large number', [...Array.from({ length: 99 }, (_, i) => i % 4), 2 ** 50], 50],
    ['10-bit numbers', Array.from({ length: 100 }, (_, i) => (i * 677) % 1024), 127],
  ])('has a compact encoding for %s', (_, values, atMost) => {
    expect(encodeNumbers(values).length).toBeLessThanOrEqual(atMost);
  });

  it('rejects input that is truncated or has trailing bytes', () => {
    fc.assert(
      fc.property(
        numbers.filter((values) => values.length > 0),
        fc.nat(),
        (values, at) => {
          const bytes = encodeNumbers(values);
          expect(() => decodeNumbers(bytes.subarray(0, at % bytes.length), values.length)).toThrow(DecodeError);
          expect(() => decodeNumbers(Uint8Array.of(...bytes, 0), values.length)).toThrow(DecodeError);
        },
      ),
    );
  });

  it('either decodes arbitrary bytes to valid numbers or throws DecodeError', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat({ max: 200 }), (bytes, count) => {
        try {
          const values = decodeNumbers(bytes, count);
          expect(values.every((value) => Number.isSafeInteger(value) && value >= 0)).toBe(true);
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      }),
    );
  });
});

describe('zigzag', () => {
  it('encodes signed integers as non-negative numbers, and decodes them unchanged', () => {
    fc.assert(
      fc.property(fc.integer({ min: -(2 ** 51), max: 2 ** 51 }), (value) => {
        expect(zigzag(value)).toBeGreaterThanOrEqual(0);
        expect(unzigzag(zigzag(value))).toBe(value);
      }),
    );
  });
});

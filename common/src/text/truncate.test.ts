// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { utf8 } from '../bytes.ts';
import { shorten } from './truncate.ts';

it.each([
  [23, 'timed out after 15 secs'],
  [22, 'timed out after 15…'],
  [18, 'timed out after…'],
  [17, 'timed out…'],
  [6, 'tim…'],
])('truncates the text to %i bytes, at a word boundary if possible', (maxBytes, expected) => {
  expect(shorten('timed out after 15 secs', maxBytes)).toBe(expected);
});

it('never exceeds the limit or splits a character', () => {
  fc.assert(
    fc.property(
      fc.string({ unit: fc.constantFrom('a', ' ', 'é', '…', '🙂'), maxLength: 30 }),
      fc.integer({ min: 3, max: 40 }),
      (text, maxBytes) => {
        const short = shorten(text, maxBytes);
        expect(utf8(short).length).toBeLessThanOrEqual(maxBytes);
        expect(short.isWellFormed()).toBe(true);
      },
    ),
  );
});

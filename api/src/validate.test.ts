// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { z } from 'zod';
import { boundedArray, natural } from './schemas.ts';
import { validate, validateParameter } from './validate.ts';

const batch = z.strictObject({ links: boundedArray(z.strictObject({ url: z.string() }), 2) });

test.each([
  [null, 'the request body must be a JSON object'],
  [{}, 'links is required'],
  [{ links: [{ url: 1 }] }, 'links[0].url must be a string'],
  [{ links: [{ uri: 'a' }] }, 'links[0].uri is not a known field; expected one of: url'],
])('explains what is wrong with %j', (value, message) => {
  expect(() => validate(batch, value)).toThrow(message);
});

test('rejects an oversized array without validating its items', () => {
  const item = z.unknown().refine(() => expect.fail('an item was validated'));
  expect(() => validate(boundedArray(item, 2), [1, 2, 3], 'tags')).toThrow('tags must have at most 2 items, but has 3');
});

test('converts parameters to the type of their schema', () => {
  expect(validateParameter(natural.default(5), [], 'p')).toBe(5);
  expect(validateParameter(z.boolean().optional(), ['false'], 'p')).toBe(false);
  expect(validateParameter(z.string(), ['007'], 'p')).toBe('007');
  expect(validateParameter(boundedArray(natural, 2).optional(), ['1'], 'p')).toEqual([1]);
});

test.each([[['']], [['1e3']], [['0x10']], [['1', '2']]])('rejects %j as an integer parameter', (texts) => {
  expect(() => validateParameter(natural, texts, 'limit')).toThrow(/^limit must/);
});

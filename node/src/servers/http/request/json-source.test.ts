// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { compactJson, fieldOf, itemsOf } from './json-source.ts';

it('extracts the source text of each element of an array field, for any field name and any values', () => {
  fc.assert(
    fc.property(fc.string(), fc.array(fc.jsonValue(), { maxLength: 5 }), (name, values) => {
      const text = compactJson(JSON.stringify({ other: values, [name]: values }, null, 2));
      expect(itemsOf(fieldOf(text, name))).toEqual(values.map((value) => JSON.stringify(value)));
    }),
  );
});

it('if a key appears twice, selects the same field as JSON.parse and preserves the source text of its values', () => {
  const text = compactJson(String.raw` { "a": [0], "\u0061" : [ 1e999, "\\", " ,\"]" ] } `);
  expect(itemsOf(fieldOf(text, 'a'))).toEqual(['1e999', String.raw`"\\"`, String.raw`" ,\"]"`]);
});

// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { JsonStringScanner } from './json-strings.ts';

function stringValues(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [];
  return Object.values(value).flatMap(stringValues);
}

function cut(bytes: Buffer, sizes: readonly number[]): Buffer[] {
  const pieces: Buffer[] = [];
  let at = 0;
  for (let i = 0; at < bytes.length; i++) {
    const size = sizes[i % sizes.length] ?? 1;
    pieces.push(bytes.subarray(at, at + size));
    at += size;
  }
  return pieces;
}

const cuts = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 5 });

describe('JsonStringScanner', () => {
  test('finds all string values in any document, regardless of chunk size', () => {
    fc.assert(
      fc.property(fc.jsonValue(), cuts, fc.constantFrom(0, 2), (document, sizes, indent) => {
        const scanner = new JsonStringScanner();
        const pieces = cut(Buffer.from(JSON.stringify(document, undefined, indent)), sizes);
        const found = [...pieces.flatMap((piece) => [...scanner.push(piece)]), ...scanner.end()];
        // Sort, because numeric keys can be ordered differently in the text and in the object.
        expect(found.toSorted()).toEqual(stringValues(document).toSorted());
      }),
    );
  });

  test('decodes escapes', () => {
    const scanner = new JsonStringScanner();
    const text = String.raw`{"a\"":"x\"y","b":["\\","\u00e9"]}`;
    expect([...scanner.push(Buffer.from(text))]).toEqual(['x"y', '\\', 'é']);
  });

  test('rejects a document that ends inside a string', () => {
    const scanner = new JsonStringScanner();
    expect([...scanner.push(Buffer.from('["https://exam'))]).toEqual([]);
    expect(() => [...scanner.end()]).toThrow('ends within a string');
  });
});

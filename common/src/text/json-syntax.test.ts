// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkJson, closingQuote } from './json-syntax.ts';

/** Makes a text too long for the shortcut through JSON.parse. */
const padding = ' '.repeat(17_000);
const fragments = [...'[]{},:"\\ \n0-1.eux\u0001é', 'true', 'null', '"a"', '\\u00e9', '\\n', ''];

function accepts(parse: (text: string) => unknown, text: string): boolean {
  try {
    parse(text);
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

test('accepts exactly what JSON.parse accepts', () => {
  const edit = fc.record({ at: fc.nat(), removed: fc.nat(1), added: fc.constantFrom(...fragments) });
  const property = fc.property(fc.json({ maxDepth: 3 }), fc.array(edit, { maxLength: 2 }), (json, edits) => {
    let text = json;
    for (const { at, removed, added } of edits) {
      const index = at % (text.length + 1);
      text = text.slice(0, index) + added + text.slice(index + removed);
    }
    expect(accepts(checkJson, padding + text)).toBe(accepts(JSON.parse, text));
  });
  fc.assert(property, { numRuns: 1000 });
});

test('accepts any depth, and reports the position of an error', () => {
  const deep = '['.repeat(100_000) + ']'.repeat(100_000);
  expect(() => checkJson(deep)).not.toThrow();
  expect(() => checkJson(`${deep}]`)).toThrow('Unexpected token in JSON at position 200000');
  expect(() => checkJson(deep.slice(0, -1))).toThrow('Unexpected end in JSON at position 199999');
});

test('a quote ends a string unless it is escaped', () => {
  expect(['""', '"\\""', '"\\\\""', '"a'].map((text) => closingQuote(text, 0))).toEqual([1, 3, 3, 2]);
});

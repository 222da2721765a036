// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { toJsonLines } from './json-lines.ts';

function linesOf(json: string) {
  const { lines, ...others } = toJsonLines(new TextEncoder().encode(json), 'links', 'secret');
  return { text: new TextDecoder().decode(lines), ...others };
}

const text = fc.string({ unit: fc.constantFrom(...'"\\,[]{}:\n é😀'.split(''), 'links') });
const item = fc.dictionary(text, fc.oneof(text, fc.jsonValue({ maxDepth: 2 })), { maxKeys: 3 });

test('each item becomes the line that JSON.stringify writes, and the other properties remain', () => {
  fc.assert(
    fc.property(fc.array(item), item, text, (links, inner, cursor) => {
      const others = { before: { links: [inner] }, name: 'links', warnings: [cursor] };
      const result = linesOf(JSON.stringify({ ...others, links, cursor }));
      expect(result.text).toBe(links.map((link) => `${JSON.stringify(link)}\n`).join(''));
      expect(result.count).toBe(links.length);
      expect(JSON.stringify(result.rest)).toBe(JSON.stringify({ ...others, links: [], cursor }));
    }),
  );
});

test('only the wanted items are parsed', () => {
  const links = [{ code: 'a', secret: true }, { code: 'secrets' }, { code: 'c', history: [{ secret: true }] }];
  expect(linesOf(JSON.stringify({ links })).rest).toEqual({ links: [links[0], links[2]] });
});

test('an item of indented JSON still takes one line', () => {
  const links = [{ code: 'a', tags: ['b', 'c'] }, { code: 'd' }];
  const lines = linesOf(JSON.stringify({ links }, undefined, 2))
    .text.trimEnd()
    .split('\n');
  expect(lines.map((line): unknown => JSON.parse(line))).toEqual(links);
});

test.each(['', '<html>', '{}', '{"links":[{"code":"a', '{"links":[{}', '{"links":[{}],"next'])('rejects %j', (json) => {
  expect(() => linesOf(json)).toThrow(SyntaxError);
});

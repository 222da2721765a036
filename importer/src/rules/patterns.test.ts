// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Budget } from '../model/bounds.ts';
import { matcherOf } from './patterns.ts';

test('a matcher agrees with RegExp', () => {
  const quantifier = fc.constantFrom('', '', '', '*', '+', '?', '*?', '{2}', '{1,2}', '{2,}');
  const { pattern } = fc.letrec<{ pattern: string; term: string }>((tie) => ({
    pattern: fc.array(tie('term'), { maxLength: 4 }).map((terms) => terms.join('')),
    term: fc.oneof(
      { maxDepth: 2 },
      fc
        .tuple(fc.constantFrom('a', 'b', '/', '.', '\\.', '\\d', '[ab]', '[^/]'), quantifier)
        .map((parts) => parts.join('')),
      fc.constantFrom('^', '$', '\\b', '|'),
      fc
        .tuple(fc.constantFrom('(', '(?:'), tie('pattern'), quantifier)
        .map(([open, inner, times]) => `${open}${inner})${times}`),
      fc
        .tuple(fc.constantFrom('(?=', '(?!', '(?<=', '(?<!'), tie('pattern'))
        .map(([open, inner]) => `${open}${inner})`),
    ),
  }));
  const text = fc.string({ unit: fc.constantFrom('a', 'A', 'b', '/', '.', '1'), maxLength: 5 });
  const property = fc.property(
    fc.constantFrom('', '^', '^ab'),
    pattern,
    text,
    fc.boolean(),
    (start, rest, path, ignoresCase) => {
      expect(matcherOf(start + rest, new Budget(), ignoresCase)(path)).toBe(
        new RegExp(start + rest, ignoresCase ? 'i' : '').test(path),
      );
    },
  );
  fc.assert(property, { numRuns: 3000 });
});

test.each([
  [String.raw`\A/(?P<id>a+)\z`, true],
  ['(?i)^/AA$', true],
  [String.raw`^/other/(a)\1`, false],
  [String.raw`^/(a)\1`, undefined],
  ['^/[[:alpha:]]+', undefined],
  [String.raw`^/[\p{L}]+`, undefined],
  ['^/a++a', undefined],
  ['^/(?>a+)a', undefined],
  ['^/(a', undefined],
  ['^/(?:){999999999}', undefined],
])('the PCRE pattern %s yields %s for /aa', (pattern, expected) => {
  expect(matcherOf(pattern, new Budget())('/aa')).toBe(expected);
});

// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { matchesGlob } from './glob.ts';

describe('matchesGlob', () => {
  it.each([
    ['h?llo', ['hello', 'hallo'], ['hllo', 'hello!']],
    ['h*llo', ['hllo', 'heeello', 'hllollo'], ['hell', 'ahllo']],
    ['h[ae]llo', ['hello', 'hallo'], ['hillo']],
    ['h[^e]llo', ['hallo'], ['hello', 'hllo']],
    ['[c-a]', ['a', 'b', 'c'], ['d', '-']],
    ['a\\*[\\]]', ['a*]'], ['ab]']],
    ['a[bc', ['ab'], ['a', 'a[bc']],
    ['a\\', ['a\\'], ['a']],
    ['*', ['', 'a'], []],
    ['**', ['a'], ['']],
    ['', [''], ['a']],
  ])('matches %j as Redis does', (pattern, matching, others) => {
    expect([...matching, ...others].filter((text) => matchesGlob(pattern, text))).toEqual(matching);
  });

  it('does not backtrack exponentially', () => {
    expect(matchesGlob(`${'a*'.repeat(100)}b`, 'a'.repeat(1000))).toBe(false);
  });
});

// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Glob, matchesGlob } from './glob.ts';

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

  it('agrees with an equivalent regular expression on long patterns, even if a Glob object is reused', () => {
    const run = fc.array(fc.constantFrom('a', 'a', 'a', '?', '[ab]', '[^b]'), { maxLength: 70, size: 'max' });
    const runs = fc.array(
      run.map((elements) => elements.join('')),
      { minLength: 1, maxLength: 4 },
    );
    const gaps = fc.array(fc.stringMatching(/^[ab]{0,3}$/), { minLength: 5, maxLength: 5 });
    fc.assert(
      fc.property(runs, gaps, (parts, fillers) => {
        const pattern = `${parts.join('*')}b`;
        const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`);
        const glob = new Glob(pattern);
        const plain = parts.map((part) => part.replaceAll(/\?|\[.*?\]/g, 'a'));
        const texts = [
          plain.join(fillers[0]),
          plain.map((part, i) => part + fillers[i]).join(''),
          plain.join('').slice(1),
        ];
        for (const text of texts) expect(glob.matches(`${text}b`)).toBe(expression.test(`${text}b`));
      }),
    );
  });

  it.each([
    [`${'a*'.repeat(511)}b`, 2],
    [`*${'a'.repeat(1022)}b`, 32],
    [`*${'?'.repeat(1021)}b*`, 32],
    [`*[${'c'.repeat(1020)}]*`, 1],
  ])('takes a bounded number of steps per byte (%#)', (pattern, stepsPerByte) => {
    const glob = new Glob(pattern);
    expect(glob.matches('a'.repeat(4096))).toBe(false);
    expect(glob.steps).toBeLessThanOrEqual(4096 * stepsPerByte);
  });
});

// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { codeOf, creatorCount, creatorOf } from './numbered-links.ts';

const numbers = Array.from({ length: 200_000 }, (_, i) => (i % 2 === 0 ? i : i * 499));

describe('numbered links', () => {
  it('have distinct codes of eight characters', () => {
    const codes = numbers.map(codeOf);
    expect(new Set(codes).size).toBe(numbers.length);
    expect(codes.filter((code) => !/^[0-9a-z]{8}$/.test(code))).toEqual([]);
  });

  it('spread consecutive numbers evenly over the codes', () => {
    const groups = Map.groupBy(
      Array.from({ length: 36_000 }, (_, i) => codeOf(i)),
      (code) => code[0],
    );
    expect(groups.size).toBe(36);
    for (const { length } of groups.values()) expect(Math.abs(length - 1000)).toBeLessThan(150);
  });

  it('use every creator', () => {
    expect(new Set(numbers.map(creatorOf)).size).toBe(creatorCount);
  });
});

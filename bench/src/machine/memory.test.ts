// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { memoryOf, parseRollup } from './memory.ts';

test('parses process memory from smaps_rollup', () => {
  const text = [
    '55d0c0000000-7ffe00000000 ---p 00000000 00:00 0                      [rollup]',
    'Rss:                2000 kB',
    'Pss:                1500 kB',
    'Pss_Dirty:          1000 kB',
    'Private_Clean:       200 kB',
    'Private_Dirty:      1000 kB',
    'Anonymous:           900 kB',
    '',
  ].join('\n');
  expect(parseRollup(text)).toEqual({
    ownBytes: 1200 * 1024,
    anonymousBytes: 900 * 1024,
    proportionalBytes: 1500 * 1024,
    residentBytes: 2000 * 1024,
  });
});

test('returns undefined for a process that does not exist', () => {
  expect(memoryOf(2 ** 30)).toBeUndefined();
});

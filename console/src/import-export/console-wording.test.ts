// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { forConsole, noticeForConsole } from './console-wording.ts';

test.each([
  [
    'the existing link differs in url, expiredUrl, and was not changed',
    'The existing link differs in Destination, Fallback URL, and was not changed',
  ],
  [
    'the file changes these fields of existing links: disabled (1), expiresAt (20)',
    'The file changes these fields of existing links: Status (1), Expires (20)',
  ],
  [
    'maxVisits must be at least 1; pass --columns maxVisits= to ignore the column',
    '“Visit limit” must be at least 1; set the column to None',
  ],
])('rewords "%s"', (message, text) => {
  expect(forConsole(message)).toBe(text);
});

test('a notice keeps the headings of the file', () => {
  expect(noticeForConsole('ignored columns: expiredUrl, color')).toBe('Ignored columns: expiredUrl, color');
});

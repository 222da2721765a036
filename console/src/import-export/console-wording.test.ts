// SPDX-License-Identifier: Apache-2.0
import { advised, describe, withoutField } from '@shortlink/importer/model/messages.ts';
import { expect, test } from 'vitest';
import { formatTime } from '../text/format.ts';
import { noticeSentences, rowWording } from './console-wording.ts';

test.each([
  [
    { text: 'the existing link differs in url, expiredUrl, and was not changed', fields: ['url', 'expiredUrl'] },
    'the existing link differs in Destination, Fallback URL, and was not changed',
  ],
  [
    { text: 'maxVisits must be at least 1', remedies: [withoutField('maxVisits')] },
    '“Visit limit” must be at least 1; set "Visit limit" to None to ignore the column',
  ],
  [
    advised('the expiry "pass --team x" is ambiguous', 'dateOrder'),
    'the expiry "pass --team x" is ambiguous; set the date order under More settings',
  ],
  [[{ text: 'the code was generated', isCodeReport: true }, 'the title was shortened'], 'the title was shortened'],
])('words the message %j', (message, text) => {
  expect(describe(message, rowWording)).toBe(text);
});

test('notices keep the spelling of headings and hosts, and omit the time zone', () => {
  const notices = [
    'ignored columns: expiredUrl, color',
    's.example is not a configured domain',
    advised('dates were read in the time zone UTC', 'timeZone'),
    { text: 'the file changes disabled (1), expiresAt (20)', fields: ['disabled', 'expiresAt'] },
  ];
  expect(noticeSentences(notices)).toEqual([
    'Ignored columns: expiredUrl, color.',
    's.example is not a configured domain.',
    'The file changes Status (1), Expires (20).',
  ]);
});

test('the time of a conflicting change is local', () => {
  const time = '2030-03-15T12:00:00.000Z';
  expect(describe(`the link was changed here at ${time}`, rowWording)).toBe(
    `the link was changed here at ${formatTime(time)}`,
  );
});

// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { testStartOf } from './test-start.ts';

const plain = { url: 'https://example.com/a' };
const even = { ...plain, rules: [{ percent: 50, url: 'https://example.com/b' }] };
const uneven = { ...plain, rules: [{ percent: 10, url: 'https://example.com/b' }] };
const timeOf = (time: string): string => `2030-03-12T${time}:00Z`;

test.each([
  ['was created with it', { '12:00': even, '08:00': even }, '08:00', 'exact'],
  ['was edited during it', { '12:00': even, '10:05': even, '08:00': plain }, '10:05', 'exact'],
  ['had the same test earlier', { '10:05': even, '09:00': plain, '08:00': even }, '10:05', 'exact'],
  ['had it minutes earlier', { '10:05': even, '10:02': plain, '08:00': even }, '10:15', 'nextQuarter'],
  ['had other shares', { '10:05': even, '08:00': uneven }, '10:15', 'nextQuarter'],
  ['has lost older versions', { '12:00': even, '11:00': even }, '11:00', 'earliestKnown'],
  ['has no history', {}, '12:00', 'earliestKnown'],
])('finds the start of the test of a link that %s', (_, history, start, kind) => {
  const versions = Object.entries<typeof plain>(history).map(([time, link]) => ({ at: timeOf(time), link }));
  const link = { ...even, createdAt: timeOf('08:00'), updatedAt: timeOf('12:00') };
  expect(testStartOf(link, versions)).toEqual({ atMs: Date.parse(timeOf(start)), kind });
});

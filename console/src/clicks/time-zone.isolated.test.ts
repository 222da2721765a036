// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import { expect, it, vi } from 'vitest';
import { periodOf } from './periods.ts';
import { withKnownZone, zoneOf } from './time-zone.ts';

const system = Intl.DateTimeFormat().resolvedOptions();
const today = new URLSearchParams('days=1');

function reportZone(timeZone: string | undefined): void {
  vi.spyOn(Intl.DateTimeFormat.prototype, 'resolvedOptions').mockReturnValue({
    ...system,
    timeZone: timeZone as string,
  });
}

it.each(['Etc/Unknown', undefined])('statistics use UTC if the browser reports the time zone %s', (zone) => {
  reportZone(zone);
  expect(zoneOf(today)).toBe('UTC');
  expect(zoneOf(new URLSearchParams('tz=Asia/Tokyo'))).toBe('Asia/Tokyo');
});

it('statistics switch to UTC days once the node rejects the time zone of the browser', async () => {
  reportZone('Asia/Tokyo');
  const invalid = (field: string): Error =>
    new ShortlinkError('invalid', { status: 422, kind: 'invalid', field, isRetryable: false });
  await expect(withKnownZone(today, async () => Promise.reject(invalid('from')))).rejects.toThrow('invalid');
  const requested: string[] = [];
  const request = async (): Promise<void> => {
    const { to, timeZone } = periodOf(today, Date.parse('2030-01-31T23:30:00Z'));
    requested.push(`${to} ${timeZone}`);
    if (timeZone !== 'UTC') throw invalid('timeZone');
  };
  await withKnownZone(today, request);
  await withKnownZone(today, request);
  expect(requested).toEqual(['2030-02-01 Asia/Tokyo', '2030-01-31 UTC', '2030-01-31 UTC']);
});

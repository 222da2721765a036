// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { countryFile } from '../../../../e2e/harness/country-file.ts';
import { CountryDatabase } from './country-database.ts';
import { FileGeolocator } from './file-geolocator.ts';
import { TrustedProxies } from './trusted-proxies.ts';

test.each([
  ['the peer is untrusted', '192.0.2.1', '198.51.100.1', '192.0.2.1'],
  ['the peer is trusted', '10.0.0.1', '198.51.100.1', '198.51.100.1'],
  ['a trusted peer sends no X-Forwarded-For header', '10.0.0.1', '', '10.0.0.1'],
  ['the client forges an X-Forwarded-For entry', '10.0.0.1', '203.0.113.9, 198.51.100.1', '198.51.100.1'],
  ['the request passes through two proxies', '::1', ',198.51.100.1 ,\t10.9.9.9', '198.51.100.1'],
  ['the listener is dual-stack', '::ffff:10.0.0.1', '::ffff:198.51.100.1', '198.51.100.1'],
  ['the forwarded IPv4 address has a port', 'fd00::1', '198.51.100.1:4711', '198.51.100.1'],
  ['the forwarded IPv6 address has a port', '10.0.0.1', '[2001:db8::1]:4711', '2001:db8::1'],
  ['an X-Forwarded-For entry is not an address', '10.0.0.1', '198.51.100.1, unknown', undefined],
  ['the connection is closed', '', '198.51.100.1', undefined],
])('determines the client address when %s', (_, peer, forwardedFor, client) => {
  expect(new TrustedProxies(['10.0.0.0/8', '::1', 'fd00::/8']).clientAddress(peer, forwardedFor)).toBe(client);
});

test('ignores X-Forwarded-For unless proxies are configured', () => {
  expect(new TrustedProxies([]).clientAddress('127.0.0.1', '198.51.100.1')).toBe('127.0.0.1');
});

test('reads nested and flat records, and ignores values that are not country codes', () => {
  const database = new CountryDatabase(
    countryFile({ '32.1.0.0/16': 'DE', '198.51.100.0/24': { country_code: 'JP' }, '203.0.113.0/24': '=1+1' }),
  );
  // The IPv6 prefix 2001:: has the same leading bits as the IPv4 prefix 32.1.0.0/16, but must not match it.
  const addresses = ['32.1.2.3', '198.51.100.7', '203.0.113.1', '10.0.0.1', '2001:db8::1'];
  expect(addresses.map((address) => database.countryOf(address))).toEqual([
    'DE',
    'JP',
    undefined,
    undefined,
    undefined,
  ]);
});

test.each([
  [{ country: 'DE', city: 'Berlin' }, 'DE', 0],
  [{ country: 'Germany', country_code: 'DE' }, 'DE', 0],
  [{ registered_country: { iso_code: 'US' } }, undefined, 0],
  [{ autonomous_system_number: 64_496 }, undefined, 1],
  [{ country: 'Germany' }, undefined, 1],
])('the record %j yields the country %s and causes %i warnings', (record, country, warnings) => {
  const warn = vi.fn<(error: Error) => void>();
  const database = new CountryDatabase(countryFile({ '192.0.2.0/24': record }), warn);
  const addresses = ['10.0.0.1', '192.0.2.1', '192.0.2.2'];
  expect(addresses.map((address) => database.countryOf(address))).toEqual([undefined, country, country]);
  expect(warn).toHaveBeenCalledTimes(warnings);
});

test('loads the country file when it appears, and keeps the last valid version if the file is later damaged', () => {
  vi.useFakeTimers();
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-countries-'));
  const path = join(directory, 'countries.mmdb');
  const errors: string[] = [];
  const geolocator = new FileGeolocator({ countryFile: path, trustedProxies: [] }, (error) =>
    errors.push(String(error)),
  );
  onTestFinished(() => {
    geolocator.stop();
    vi.useRealTimers();
    rmSync(directory, { recursive: true });
  });
  const countryAfter = (contents: Buffer | string) => {
    writeFileSync(path, contents);
    vi.advanceTimersByTime(1000);
    return geolocator.countryOf('192.0.2.1', '');
  };
  expect(geolocator.countryOf('192.0.2.1', '')).toBeUndefined();
  expect(countryAfter(countryFile({ '192.0.2.0/24': 'DE' }))).toBe('DE');
  expect(countryAfter('half a download')).toBe('DE');
  expect(countryAfter(countryFile({ '192.0.0.0/16': 'FR' }))).toBe('FR');
  expect(errors).toEqual([expect.stringContaining('does not exist'), expect.stringContaining('not an MMDB file')]);
});

test.each([
  ['10.0.0.1', 'CF-IPCountry: FR', 'FR'],
  ['::ffff:10.3.231.1', 'cf-ipcountry:fr ', 'FR'],
  ['10.0.0.1', 'CF-IPCountry: US\r\nCF-IPCountry: JP, FR', 'FR'],
  ['10.0.0.1', 'CF-IPCountry: XX', 'DE'],
  ['10.0.0.1', 'CF-IPCountry: T1', 'DE'],
  ['10.0.0.1', 'CF-IPCountry: France', 'DE'],
  ['10.0.0.1', 'X-CF-IPCountry: FR', 'DE'],
  ['10.3.232.1', 'CF-IPCountry: FR', undefined],
])('with 1,000 trusted ranges, a German address from the peer %s with %j is in %s', (peer, field, country) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-countries-'));
  const path = join(directory.path, 'countries.mmdb');
  writeFileSync(path, countryFile({ '192.0.2.0/24': 'DE' }));
  const trustedProxies = Array.from({ length: 1000 }, (_, i) => `10.${i >> 8}.${i & 255}.0/24`);
  const options = { countryFile: path, countryHeader: 'CF-IPCountry', trustedProxies };
  const geolocator = new FileGeolocator(options, (error) => expect.fail(String(error)));
  onTestFinished(() => geolocator.stop());
  expect(geolocator.countryOf(peer, '192.0.2.1', `GET /a HTTP/1.1\r\n${field}\r\n\r\n`)).toBe(country);
});

// SPDX-License-Identifier: Apache-2.0
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { expect, test } from 'vitest';
import { certificateProbe } from './certificate-probe.ts';

function validIn(...years: readonly number[]): Buffer {
  const periods = years.map((year) => ({ notBeforeMs: Date.UTC(year), notAfterMs: Date.UTC(year + 1) }));
  return Buffer.from(periods.map((period) => nodePki.newAuthority('test', period).certificate).join(''));
}

test('follows the clock and a renewal', () => {
  let pem = validIn(2030);
  let year = 2029;
  const probe = certificateProbe('tls.api.certFile', () => pem, { nowMs: () => Date.UTC(year, 6) });
  expect(probe()[0]?.message).toBe('the certificate in tls.api.certFile is not valid before 2030-01-01T00:00:00.000Z');
  year = 2030;
  expect(probe()).toEqual([]);
  year = 2031;
  expect(probe()[0]?.message).toBe('the certificate in tls.api.certFile expired at 2031-01-01T00:00:00.000Z');
  pem = validIn(2031);
  expect(probe()).toEqual([]);
});

test.each([
  ['an expired certificate with a valid chain', 1, 'tls.peer.certFile', validIn(2029, 2030)],
  ['an expired CA', 1, 'tls.peer.caFile', validIn(2029)],
  ['an expired CA beside its successor', 0, 'tls.peer.caFile', validIn(2029, 2030)],
  ['a malformed CA', 0, 'tls.peer.caFile', Buffer.from('-----BEGIN CERTIFICATE-----\n')],
  ['a node without TLS', 0, 'tls.peer.certFile', undefined],
] as const)('%s has %i problems', (_, count, option, pem) => {
  expect(certificateProbe(option, () => pem, { nowMs: () => Date.UTC(2030, 6) })()).toHaveLength(count);
});

// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { dnsRecordFor } from './dns-record.ts';

test.each([
  ['Go.example.com:8443/s', 'CNAME', 'go.example.com'],
  ['192.0.2.1:8080', 'A', '192.0.2.1'],
  ['[2001:db8::1]:8080', 'AAAA', '2001:db8::1'],
])('for the host %s, suggests a DNS record of type %s', (host, type, value) =>
  expect(dnsRecordFor(host)).toEqual({ type, value }),
);

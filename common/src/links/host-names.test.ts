// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { hostNameOf } from './host-names.ts';

test.each([
  ['go.example', 'go.example'],
  [' HTTPS://Go.Example:8443/ ', 'go.example'],
  ['go.example.', 'go.example'],
  ['go.example..', 'go.example'],
  ['Bücher.example', 'xn--bcher-kva.example'],
  ['0xC0.0.2.1', '192.0.2.1'],
  ['[::FFFF:192.0.2.1]:80', '192.0.2.1'],
  ['[2001:DB8:0::1]', '[2001:db8::1]'],
  ['No Host', 'no host'],
])('%j has the name %s', (text, name) => {
  expect([hostNameOf(text), hostNameOf(name)]).toEqual([name, name]);
});

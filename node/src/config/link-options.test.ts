// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { checkPublicUrl } from './link-options.ts';

test.each(['', 'https://go.example.com', 'http://go/', 'https://example.com:8443/s/', 'http://[::1]:8080'])(
  'accepts the public URL "%s"',
  (text) => expect(checkPublicUrl(text)).toBeUndefined(),
);

test.each([
  'go.example.com',
  'ftp://go',
  'https://',
  'https://u:p@go',
  'https://go/?a',
  'https://go/#',
  'https://go/"',
])('rejects the public URL "%s" and gives an example of a valid URL', (text) =>
  expect(checkPublicUrl(text)).toContain('https://go.example.com'),
);

// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { parseHead } from './head-parser.ts';

test.each([
  'GET\t/a HTTP/1.1\r\nHost: a',
  'GET /a\tHTTP/1.1\r\nHost: a',
  'GET /a HTTP/1.x\r\nHost: a',
  'GET /a HTTP/1,1\r\nHost: a',
  'GET /a HTTP/1.1\r\nHost: a\0\nFrom: b',
])('one wrong byte makes %j a bad request', (head) => {
  const bytes = Buffer.from(`${head}\r\n\r\n`);
  expect(parseHead(bytes, 0, bytes.length)).toEqual({ kind: 'refused', status: 400 });
});

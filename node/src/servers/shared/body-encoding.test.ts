// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { contentEncodingProblem, decodeBody } from './body-encoding.ts';

it('rejects a Content-Encoding header only if it names a compression format', () => {
  const headers = [undefined, '', 'Identity', 'UTF-8', 'gzip', 'identity, br'];
  expect(headers.filter((header) => contentEncodingProblem(header) !== undefined)).toEqual(['gzip', 'identity, br']);
});

it.each([
  ['utf-8', Buffer.from('\uFEFF"é"')],
  ['"ISO-8859-1"', Buffer.from('"é"', 'latin1')],
  ['iso-8859-1', Buffer.from('\uFEFF"é"')],
  ['utf-16be', Buffer.from('"é"', 'utf16le').swap16()],
  ['utf-16', Buffer.from('\uFEFF"é"', 'utf16le').swap16()],
  ['utf8mb4', Buffer.from('"é"')],
])('decodes a body whose declared charset is %s', (charset, bytes) => {
  expect(decodeBody(bytes, `application/json; charset=${charset}`)).toBe('"é"');
});

it('does not guess an undeclared charset', () => {
  expect(() => decodeBody(Buffer.from('"é"', 'latin1'), 'application/json')).toThrow('not valid UTF-8');
});

it('honours a declared charset even if the bytes are also valid UTF-8', () => {
  expect(decodeBody(Buffer.from('"Ã©"', 'latin1'), 'application/json; charset=iso-8859-1')).toBe('"Ã©"');
});

// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { decodeText, decodeTextStrictly } from './decode-text.ts';

const text = 'a: "ü€😀"\r\n';
const littleEndian = Buffer.from(text, 'utf16le');
const big = Buffer.from(littleEndian).swap16();

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16LE with a byte-order mark', Buffer.concat([Buffer.of(0xff, 0xfe), littleEndian])],
  ['UTF-16BE with a byte-order mark', Buffer.concat([Buffer.of(0xfe, 0xff), big])],
])('decodes %s', (_, bytes) => {
  expect(decodeText(bytes)).toBe(text);
  expect(decodeTextStrictly(bytes)).toBe(text);
});

test('decodes very short texts', () => {
  expect(['', 'a', 'ab'].map((one) => decodeText(Buffer.from(one)))).toEqual(['', 'a', 'ab']);
});

test('a zero byte does not make a text UTF-16', () => {
  expect(decodeText(Buffer.from('a\0bc'))).toBe('a\0bc');
  expect(decodeTextStrictly(littleEndian)).toBeUndefined();
});

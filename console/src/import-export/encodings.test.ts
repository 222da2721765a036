// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { previewIn } from './encodings.ts';

test('the preview shows the words in which encodings differ', () => {
  const sample = Buffer.from(`code,url\ntea,https://example.com/\n\u00E8aj,https://example.com/\u00E8aj`, 'latin1');
  expect([previewIn('windows-1250', sample), previewIn('windows-1252', sample)]).toEqual(['čaj', 'èaj']);
});

test('the preview of a long word includes its first accent', () => {
  expect(previewIn('windows-1250', Buffer.from(`${'a'.repeat(100)}\u00E8aj`, 'latin1'))).toMatch(/^a{20}čaj$/);
});

test('the preview of ASCII in UTF-16 is readable only in that encoding', () => {
  const sample = Buffer.from('code,url', 'utf16le');
  expect(previewIn('utf-16le', sample)).toBe('code url');
  expect(previewIn('utf-8', sample)).toMatch(/^c\uFFFDo/);
});

// SPDX-License-Identifier: Apache-2.0
// The encodings that the console offers, and a preview of a file's text in each of them.

export const encodings = [
  ['windows-1252', 'Western European'],
  ['windows-1250', 'Central European'],
  ['windows-1251', 'Cyrillic'],
  ['windows-1253', 'Greek'],
  ['windows-1254', 'Turkish'],
  ['windows-1255', 'Hebrew'],
  ['windows-1256', 'Arabic'],
  ['windows-1257', 'Baltic'],
  ['windows-1258', 'Vietnamese'],
  ['windows-874', 'Thai'],
  ['macintosh', 'Western European, Mac'],
  ['shift_jis', 'Japanese'],
  ['gbk', 'Simplified Chinese'],
  ['big5', 'Traditional Chinese'],
  ['euc-kr', 'Korean'],
  ['utf-16le', 'UTF-16 LE'],
  ['utf-16be', 'UTF-16 BE'],
  ['utf-8', 'UTF-8'],
] as const;

const previewMaxLength = 40;

/** Returns the first words that are not ASCII, because only those differ between most encodings. */
export function previewIn(encoding: string, sample: Uint8Array): string {
  const words = new TextDecoder(encoding).decode(sample).split(/[\t\n\r ,;"/]+/);
  const telling = words.filter((word) => /\P{ASCII}/u.test(word));
  const text = [...new Set(telling.length > 0 ? telling : words)].join(' ').replaceAll(/\p{Cc}/gu, '\uFFFD');
  const start = Math.max(0, text.search(/\P{ASCII}/u) - previewMaxLength / 2);
  return text.slice(start, start + previewMaxLength);
}

// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '../bytes.ts';

const ellipsis = '…';
/** Matches a last word of up to 40 characters, which is dropped. A longer word, such as a URL, is truncated instead. */
const lastWord = /\s+\S{0,40}$/;

/**
 * Truncates a message after a whole word, and ends it with an ellipsis.
 * @param sizeOf returns the size of a code point in the unit of `maxSize`, which is UTF-8 bytes by default
 */
export function shorten(text: string, maxSize: number, sizeOf = (point: string) => utf8(point).length): string {
  let size = 0;
  let kept = '';
  for (const point of text) {
    size += sizeOf(point);
    if (size > maxSize) return (/\s/.test(text.charAt(kept.length)) ? kept : kept.replace(lastWord, '')) + ellipsis;
    if (size + sizeOf(ellipsis) <= maxSize) kept += point;
  }
  return text;
}

// SPDX-License-Identifier: Apache-2.0
// Extracts the source text of values from valid JSON. Unlike parsed values, the source text preserves numbers that
// JavaScript cannot represent. A JSON.parse reviver also receives the source text, but takes seconds for a body full of
// numbers.
import { closingQuote } from '@shortlink/common/text/json-syntax.ts';

const stringOrSpace = /("[^"\\]*(?:\\.[^"\\]*)*")|[ \t\r\n]+/g;

/** Removes whitespace between tokens. The other functions expect compact JSON. */
export function compactJson(text: string): string {
  return text.replaceAll(stringOrSpace, '$1');
}

/** Returns the source of each array element or object member. */
export function itemsOf(text: string): readonly string[] {
  const items: string[] = [];
  let depth = 0;
  let start = 1;
  for (let at = 1; at < text.length - 1; at++) {
    const one = text[at];
    if (one === '"') at = closingQuote(text, at);
    else if (one === '[' || one === '{') depth++;
    else if (one === ']' || one === '}') depth--;
    else if (one === ',' && depth === 0) {
      items.push(text.slice(start, at));
      start = at + 1;
    }
  }
  if (text.length > 2) items.push(text.slice(start, -1));
  return items;
}

/** Returns the source of a field's value, or an empty string. As in JSON.parse, the last duplicate wins. */
export function fieldOf(text: string, name: string): string {
  for (const member of itemsOf(text).toReversed()) {
    const colon = closingQuote(member, 0) + 1;
    if (JSON.parse(member.slice(0, colon)) === name) return member.slice(colon + 1);
  }
  return '';
}

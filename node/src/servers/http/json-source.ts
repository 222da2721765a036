// SPDX-License-Identifier: Apache-2.0
// Finds values in the text of valid JSON, so that numbers which JavaScript cannot hold stay as they were written.
// A reviver of JSON.parse is told the source too, but takes seconds for a body full of numbers.

const stringOrSpace = /("[^"\\]*(?:\\.[^"\\]*)*")|[ \t\r\n]+/g;

/** Removes the white space between tokens. The other functions take such a text. */
export function compactJson(text: string): string {
  return text.replaceAll(stringOrSpace, '$1');
}

/** Returns the texts of the elements of an array, or of the members of an object. */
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

/** Returns the text of a field of an object: the last one of its name, as for JSON.parse. Empty without it. */
export function fieldOf(text: string, name: string): string {
  for (const member of itemsOf(text).toReversed()) {
    const colon = closingQuote(member, 0) + 1;
    if (JSON.parse(member.slice(0, colon)) === name) return member.slice(colon + 1);
  }
  return '';
}

function closingQuote(text: string, opening: number): number {
  let at = opening + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at;
}

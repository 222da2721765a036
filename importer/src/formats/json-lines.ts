// SPDX-License-Identifier: Apache-2.0
// Turns a list in a JSON object into JSON lines by replacing the commas between its items. Decoding, parsing and
// serializing the items again would take ten times as long, and produce the same bytes.

export interface JsonLines {
  readonly lines: Uint8Array<ArrayBuffer>;
  readonly count: number;
  /** The object, in whose list only the wanted items remain. */
  readonly rest: Readonly<Record<string, unknown>>;
}

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const lineFeed = 0x0a;
const carriageReturn = 0x0d;
const space = 0x20;
const openingBracket = 0x5b;
const closingBracket = 0x5d;
const openingBrace = 0x7b;
const closingBrace = 0x7d;
const decoder = new TextDecoder();

/**
 * Overwrites `json`, whose property `key` is a list of objects. An item is wanted if one of its keys or values is
 * `wanted`. Both texts must be ASCII. @throws SyntaxError
 */
export function toJsonLines(json: Uint8Array<ArrayBuffer>, key: string, wanted: string): JsonLines {
  const start = startOfList(json, key);
  const items: unknown[] = [];
  let count = 0;
  let depth = 0;
  let itemStart = start;
  let isWanted = false;
  for (let at = start; at < json.length; at++) {
    const byte = json[at];
    if (byte === quote) {
      const end = closingQuote(json, at);
      isWanted ||= isText(json, at + 1, end, wanted);
      at = end;
    } else if (byte === openingBrace || byte === openingBracket) {
      if (depth++ === 0) itemStart = at;
    } else if (byte === closingBracket && depth === 0) {
      json[at] = lineFeed;
      const others = `${decoder.decode(json.subarray(0, start))}]${decoder.decode(json.subarray(at + 1))}`;
      const rest = { ...(JSON.parse(others) as object), [key]: items };
      return { lines: json.subarray(start, count === 0 ? start : at + 1), count, rest };
    } else if ((byte === closingBrace || byte === closingBracket) && --depth === 0) {
      count++;
      if (isWanted) items.push(JSON.parse(decoder.decode(json.subarray(itemStart, at + 1))));
      isWanted = false;
    } else if (byte === comma && depth === 0) json[at] = lineFeed;
    else if (byte === lineFeed || byte === carriageReturn) json[at] = space;
  }
  throw new SyntaxError(`the JSON has no complete list "${key}"`);
}

/** Returns the position after the list's opening bracket, or the length of the JSON if it has no such list. */
function startOfList(json: Uint8Array, key: string): number {
  let depth = 0;
  let followsKey = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === quote) {
      const end = closingQuote(json, at);
      followsKey = depth === 1 && isText(json, at + 1, end, key);
      at = end;
    } else if (byte === openingBracket && followsKey) return at + 1;
    else if (byte === openingBrace || byte === openingBracket) depth++;
    else if (byte === closingBrace || byte === closingBracket) depth--;
  }
  return json.length;
}

function closingQuote(json: Uint8Array, opening: number): number {
  let at = opening + 1;
  while (at < json.length && json[at] !== quote) at += json[at] === backslash ? 2 : 1;
  return at;
}

function isText(json: Uint8Array, start: number, end: number, text: string): boolean {
  if (end - start !== text.length) return false;
  for (let i = 0; i < text.length; i++) if (json[start + i] !== text.charCodeAt(i)) return false;
  return true;
}

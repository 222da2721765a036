// SPDX-License-Identifier: Apache-2.0
// Reads the leading elements of an array that `JSON.stringify` has written. A report reads two short arrays for each
// link, and `JSON.parse` would take three times as long, mostly to intern strings and to build values that it discards.

const zero = 0x30;
const backslash = 0x5c;
const quote = 0x22;
/** Numbers with more digits may not be safe integers. */
const digitsMax = 15;

/** The caller must know the type of each element. A string that is returned can keep the whole text in memory. */
export class JsonCursor {
  readonly #text: string;
  /** The start of the next element. */
  #at = 1;

  constructor(text: string) {
    this.#text = text;
  }

  /** The number must not be the last element. */
  number(): number {
    const text = this.#text;
    const start = this.#at;
    const end = text.indexOf(',', start);
    this.#at = end + 1;
    let value = 0;
    for (let at = start; at < end; at++) {
      const digit = text.charCodeAt(at) - zero;
      if (digit < 0 || digit > 9 || at - start === digitsMax) return Number(text.slice(start, end));
      value = 10 * value + digit;
    }
    return value;
  }

  string(): string {
    const text = this.#text;
    const start = this.#at;
    let end = start + 1;
    let hasEscape = false;
    for (; end < text.length && text.charCodeAt(end) !== quote; end++)
      if (text.charCodeAt(end) === backslash) {
        hasEscape = true;
        end++;
      }
    this.#at = end + 2;
    return hasEscape ? (JSON.parse(text.slice(start, end + 1)) as string) : text.slice(start + 1, end);
  }

  strings(): string[] {
    this.#at++;
    if (this.#text.charCodeAt(this.#at) !== quote) {
      this.#at += 2;
      return [];
    }
    const strings = [this.string()];
    while (this.#text[this.#at - 1] === ',') strings.push(this.string());
    this.#at++;
    return strings;
  }

  /** Returns the JSON of the next element, which must be the last. */
  last(): string {
    return this.#text.slice(this.#at, -1);
  }
}

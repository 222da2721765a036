// SPDX-License-Identifier: Apache-2.0
// Checks the syntax of JSON (RFC 8259) without building its values, which can need fifty times the size of their text.

/** Up to this length, JSON.parse needs little memory, and gives the more helpful error. */
const parsedMaxLength = 16 * 1024;
const space = /[ \t\n\r]*/y;
const string = /"[ !#-[\]-\uFFFF]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[ !#-[\]-\uFFFF]*)*"/y;
const literal = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;

/** @throws SyntaxError */
export function checkJson(text: string): void {
  if (text.length <= parsedMaxLength) JSON.parse(text);
  else new SyntaxChecker(text).check();
}

/** Returns the position of the quote that ends the string at `opening`, or the length of the text. */
export function closingQuote(text: string, opening: number): number {
  for (let at = text.indexOf('"', opening + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - backslashes - 1] === '\\') backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return text.length;
}

class SyntaxChecker {
  readonly #text: string;
  /** For each open container, 1 if it is an object. */
  readonly #isObject: Uint8Array;
  #depth = 0;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
    this.#isObject = new Uint8Array(text.length);
  }

  check(): void {
    do {
      while (this.#openValue()) this.#readName();
      while (this.#depth > 0 && this.#skip(this.#closer())) this.#depth--;
      if (this.#depth === 0) break;
      if (!this.#skip(',')) throw this.#error();
      this.#readName();
    } while (this.#depth > 0);
    if (this.#peek() !== undefined) throw this.#error();
  }

  /** Reads a scalar or the start of a container. Returns true if a first element follows. */
  #openValue(): boolean {
    const first = this.#peek();
    if (first !== '[' && first !== '{') {
      this.#read(first === '"' ? string : literal);
      return false;
    }
    this.#at++;
    this.#isObject[this.#depth++] = first === '{' ? 1 : 0;
    return this.#peek() !== this.#closer();
  }

  /** Reads the name and colon that precede a value in an object. */
  #readName(): void {
    if (this.#closer() === ']') return;
    this.#peek();
    this.#read(string);
    if (!this.#skip(':')) throw this.#error();
  }

  #closer(): string {
    return this.#isObject[this.#depth - 1] === 1 ? '}' : ']';
  }

  /** Skips whitespace, and returns the next character. */
  #peek(): string | undefined {
    if ((this.#text.codePointAt(this.#at) ?? 0) <= 0x20) this.#read(space);
    return this.#text[this.#at];
  }

  #skip(character: string): boolean {
    if (this.#peek() !== character) return false;
    this.#at++;
    return true;
  }

  #read(token: RegExp): void {
    token.lastIndex = this.#at;
    if (!token.test(this.#text)) throw this.#error();
    this.#at = token.lastIndex;
  }

  #error(): SyntaxError {
    return new SyntaxError(
      `Unexpected ${this.#at < this.#text.length ? 'token' : 'end'} in JSON at position ${this.#at}`,
    );
  }
}

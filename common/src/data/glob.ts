// SPDX-License-Identifier: Apache-2.0
// Matches Redis glob patterns: `*`, `?`, `[a-z]`, `[^a]` and backslash escapes. In both the pattern and the text, each
// character represents one byte. Backtracking would take `pattern.length * text.length` steps. Instead, all partial
// matches advance together, as in the Shift-And algorithm: bit i of the state is set if the first i elements of the
// pattern match the text so far. Each character of the text takes one step per 32-bit word of the state. Once a match
// has reached a `*`, the words before that `*` are skipped.

const byteValues = 256;

export class Glob {
  /**
   * The number of steps taken by all matches so far. Each byte of text takes one or two steps, unless a long part of
   * the pattern matches repeatedly.
   */
  steps = 0;
  readonly #pattern: string;
  /** The number of elements, each of which matches one byte. */
  readonly #length: number = 0;
  /** For each byte value, a bit set of the pattern elements that match that byte. */
  readonly #accepts: Int32Array;
  /**
   * A bit set of the pattern elements that directly follow a `*`. The bit at index `#length` represents the end of the
   * pattern.
   */
  readonly #stars: Int32Array;
  readonly #state: Int32Array;

  constructor(pattern: string) {
    const words = (pattern.length >>> 5) + 1;
    this.#pattern = pattern;
    this.#accepts = new Int32Array(byteValues * words);
    this.#stars = new Int32Array(words);
    this.#state = new Int32Array(words);
    for (let at = 0; at < pattern.length;) {
      const [word, bit] = [this.#length >>> 5, 1 << this.#length];
      if (pattern[at] === '*') {
        this.#stars[word] = (this.#stars[word] ?? 0) | bit;
        at++;
        continue;
      }
      at = readElement(pattern, at, (byte) => {
        this.#accepts[byte * words + word] = (this.#accepts[byte * words + word] ?? 0) | bit;
      });
      this.#length++;
    }
  }

  matches(text: string): boolean {
    // As in Redis, only the empty pattern and `*` match the empty string. Even `**` does not.
    if (text === '') return this.#pattern === '' || this.#pattern === '*';
    const [state, stars, accepts] = [this.#state, this.#stars, this.#accepts];
    const [endWord, endBit] = [this.#length >>> 5, 1 << this.#length];
    const finalStar = (stars[endWord] ?? 0) & endBit;
    let [low, high] = [0, 0];
    state.fill(0)[0] = 1;
    for (let i = 0; i < text.length && ((state[endWord] ?? 0) & finalStar) === 0; i++) {
      const row = text.charCodeAt(i) * state.length;
      let carry = 0;
      for (let word = low; word <= high || carry !== 0; word++) {
        const bits = state[word] ?? 0;
        const matched = bits & (accepts[row + word] ?? 0);
        const waiting = bits & (stars[word] ?? 0);
        state[word] = (matched << 1) | carry | waiting;
        carry = matched >>> 31;
        if (waiting !== 0) low = word;
        high = Math.max(high, word);
        this.steps++;
      }
      while (state[high] === 0) if (--high < low) return false;
    }
    return ((state[endWord] ?? 0) & endBit) !== 0;
  }
}

/** Calls `accept` with each byte that the element at `at` matches, and returns the position after the element. */
function readElement(pattern: string, at: number, accept: (byte: number) => void): number {
  const first = pattern[at];
  if (first === '[') return readClass(pattern, at + 1, accept);
  if (first === '?') {
    for (let byte = 0; byte < byteValues; byte++) accept(byte);
    return at + 1;
  }
  const literal = first === '\\' && at + 1 < pattern.length ? at + 1 : at;
  accept(pattern.charCodeAt(literal));
  return literal + 1;
}

/** As in Redis, a class without its closing bracket extends to the end of the pattern. */
function readClass(pattern: string, start: number, accept: (byte: number) => void): number {
  const isNegated = pattern[start] === '^';
  const members = new Uint8Array(byteValues);
  let at = isNegated ? start + 1 : start;
  for (; at < pattern.length && pattern[at] !== ']'; at++) {
    const isEscape = pattern[at] === '\\' && at + 1 < pattern.length;
    if (isEscape) at++;
    const from = pattern.charCodeAt(at);
    if (!isEscape && pattern[at + 1] === '-' && at + 2 < pattern.length) at += 2;
    const to = pattern.charCodeAt(at);
    members.fill(1, Math.min(from, to), Math.max(from, to) + 1);
  }
  for (let byte = 0; byte < byteValues; byte++) if ((members[byte] === 1) !== isNegated) accept(byte);
  return at + 1;
}

/** Compiles the pattern on every call. To match a pattern against many texts, create one `Glob` and reuse it. */
export function matchesGlob(pattern: string, text: string): boolean {
  return new Glob(pattern).matches(text);
}

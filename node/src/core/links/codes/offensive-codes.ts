// SPDX-License-Identifier: Apache-2.0
// Recognizes generated codes that contain an obscene word or a slur, also with digits for letters, as in "sh1t". Every
// generated code is checked, so the words are stored in a trie, and a check allocates nothing.
import { offensiveWords } from './offensive-words.gen.ts';

const lookalikes: Readonly<Record<string, string>> = { 0: 'o', 1: 'i', 3: 'e', 4: 'a', 5: 's', 7: 't' };
const digits = '0123456789abcdefghijklmnopqrstuvwxyz';
const symbolCount = digits.length + 1;
/** The symbol of each ASCII character. A digit shares that of its letter, and no word has the symbol 0. */
const symbols = Uint8Array.from({ length: 128 }, (_, code) => {
  const character = String.fromCharCode(code);
  return digits.indexOf(lookalikes[character] ?? character) + 1;
});

const noWord = 0;
const wholeWord = -1;
/** Each node has one entry per symbol: the offset of the next node, `noWord` or `wholeWord`. The root comes first. */
const trie = trieOf(offensiveWords);

function trieOf(words: readonly string[]): Int32Array {
  const nodes = new Int32Array(symbolCount * (words.join('').length + 1));
  let size = symbolCount;
  for (const word of words) {
    for (let i = 0, node = 0; i < word.length && node !== wholeWord; i++) {
      const entry = node + symbolAt(word, i);
      if (i === word.length - 1) {
        nodes[entry] = wholeWord;
      } else if (nodes[entry] === noWord) {
        nodes[entry] = size;
        size += symbolCount;
      }
      node = nodes[entry] ?? noWord;
    }
  }
  return nodes.slice(0, size);
}

function symbolAt(text: string, index: number): number {
  return symbols[text.charCodeAt(index)] ?? 0;
}

export function isOffensive(code: string): boolean {
  for (let start = 0; start < code.length; start++) {
    for (let i = start, node = 0; i < code.length; i++) {
      node = trie[node + symbolAt(code, i)] ?? noWord;
      if (node === wholeWord) return true;
      if (node === noWord) break;
    }
  }
  return false;
}

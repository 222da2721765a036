// SPDX-License-Identifier: Apache-2.0
// Bounds the memory and the time that a file can take. The size of a file bounds neither: two bytes can become an object,
// and each rule of a web server can be compared with every other. So the parts of a document are counted before it is
// parsed, and the comparisons of its rules while they are made.
import { ImportError } from './source.ts';

export const itemsMax = 2_000_000;
const valuesMax = 10_000_000;
const collectionsMax = 3_000_000;
const depthMax = 1000;
const keyMaxLength = 64 * 1024;
const partsMax = 5_000_000;
const keyDotsMax = 500_000;
const stepsMax = 200_000_000;
/** A file that is streamed can have any size, so each of its rows adds to the budget. */
const stepsPerRow = 1000;

export function tooMany(count: number, things: string): ImportError {
  return new ImportError(`the file has more than ${count.toLocaleString('en')} ${things}; split it`);
}

function tooDeep(): ImportError {
  return new ImportError(`the file is nested more than ${depthMax} levels deep`);
}

/** The text need not be valid JSON. @throws ImportError */
export function checkJsonSize(text: string): void {
  const commas: number[] = [];
  let values = 0;
  let collections = 0;
  let stringLength = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') {
      const start = at;
      for (at++; at < text.length && text[at] !== '"'; at++) if (text[at] === '\\') at++;
      stringLength = at - start;
    } else if (character === '[' || character === '{') {
      if (commas.push(0) > depthMax) throw tooDeep();
      if (++collections > collectionsMax) throw tooMany(collectionsMax, 'objects and arrays');
    } else if (character === ']' || character === '}') commas.pop();
    else if (character === ':' && stringLength > keyMaxLength) throw tooMany(keyMaxLength, 'characters in one key');
    else if (character === ',') {
      const items = (commas.pop() ?? 0) + 1;
      commas.push(items);
      if (items >= itemsMax) throw tooMany(itemsMax, 'items in one list');
      if (++values > valuesMax) throw tooMany(valuesMax, 'values');
    }
  }
}

/** Counts what separates the words, lines and elements of a configuration or of HTML. @throws ImportError */
export function checkTextSize(text: string, hasDottedKeys: boolean): void {
  const separator = hasDottedKeys ? /[^\S\n]+|[\n{[,.]/g : /[^\S\n]+|[\n;{,<]/g;
  for (let parts = 0; separator.test(text);) if (++parts > partsMax) throw tooMany(partsMax, 'words and lines');
  if (hasDottedKeys) checkDottedKeys(text);
}

/** Matches TOML's strings and comments, even if they do not end, and the characters that continue or end a key. */
const tomlToken =
  /"{3}[^"\\]*(?:(?:\\[^]|"(?!""))[^"\\]*)*"{0,5}|'{3}[^]*?(?:'{3,5}|$)|"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|'[^'\n]*'?|#[^\n]*|[.=,\n]/g;

/** Each dot in a TOML key creates a table, which takes hundreds of bytes. */
function checkDottedKeys(text: string): void {
  let depth = 0;
  let dots = 0;
  for (const [token] of text.matchAll(tomlToken)) {
    if (token === '=' || token === ',' || token === '\n') depth = 0;
    if (token !== '.') continue;
    if (++depth > depthMax) throw tooDeep();
    if (++dots > keyDotsMax) throw tooMany(keyDotsMax, 'dots in keys');
  }
}

/** The steps that remain for comparing the rules of one file. A step is about one test of a character. */
export class Budget {
  #steps: number;

  constructor(steps = stepsMax) {
    this.#steps = steps;
  }

  addRow(): void {
    this.#steps += stepsPerRow;
  }

  /** @throws ImportError */
  spend(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0)
      throw new ImportError('the file has too many rules or patterns to compare them with each other; split it');
  }
}

// SPDX-License-Identifier: Apache-2.0

import type { Entry, LogIndex, Term } from '../model/types.ts';

/**
 * A number that identifies a log prefix. Two prefixes have the same chain if and only if they contain the same entries.
 */
export type Chain = number;

export const emptyChain: Chain = 0;

/**
 * Assigns a unique number to each distinct log prefix, so that comparing two prefixes only requires comparing two
 * numbers.
 */
export class Chains {
  readonly #ids = new Map<string, Chain>();

  extend(prefix: Chain, entry: Entry): Chain {
    const key = `${prefix}/${entry.term}/${entry.type}/${entry.data.join(',')}`;
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const chain = this.#ids.size + 1;
    this.#ids.set(key, chain);
    return chain;
  }
}

/**
 * A model of a log. For each index from the base index onward, it stores the chain of the prefix that ends at that
 * index.
 */
export class LogMirror {
  baseIndex: LogIndex;
  #chains: Chain[];
  #terms: Term[];

  constructor(baseIndex: LogIndex, baseTerm: Term, baseChain: Chain) {
    this.baseIndex = baseIndex;
    this.#chains = [baseChain];
    this.#terms = [baseTerm];
  }

  copy(): LogMirror {
    const copy = new LogMirror(this.baseIndex, 0, emptyChain);
    copy.#chains = [...this.#chains];
    copy.#terms = [...this.#terms];
    return copy;
  }

  lastIndex(): LogIndex {
    return this.baseIndex + this.#chains.length - 1;
  }

  /** Returns undefined if `index` is below the base index or above the last index. */
  chainAt(index: LogIndex): Chain | undefined {
    return this.#chains[index - this.baseIndex];
  }

  termAt(index: LogIndex): Term | undefined {
    return this.#terms[index - this.baseIndex];
  }

  /**
   * Returns true if the prefix that ends at `index` matches this log. Also returns true if the log's snapshot covers
   * that prefix.
   */
  holds(index: LogIndex, chain: Chain): boolean {
    return index < this.baseIndex || this.chainAt(index) === chain;
  }

  /** Stores an entry and removes all later entries. Returns false if the entry would leave a gap in the log. */
  put(entry: Entry, chains: Chains): boolean {
    const before = this.chainAt(entry.index - 1);
    if (before === undefined) return false;
    this.#chains.length = entry.index - this.baseIndex;
    this.#terms.length = this.#chains.length;
    this.#chains.push(chains.extend(before, entry));
    this.#terms.push(entry.term);
    return true;
  }
}

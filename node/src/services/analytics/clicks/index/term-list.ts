// SPDX-License-Identifier: Apache-2.0
// Numbers the profiles, countries or referrers of the click index in the order of their first use. Visitors choose their
// referrers, so the terms are in the file, and only some recent ones are cached.
import { defined } from '@shortlink/common/assert.ts';
import type { ClickStore, StoredList } from '../../../../ports/click-store.ts';

const cachedMax = 10_000;

export class TermList {
  count: number;
  readonly #store: ClickStore;
  readonly #list: StoredList;
  readonly #numbers = new Map<string, number>();

  constructor(store: ClickStore, list: StoredList) {
    this.#store = store;
    this.#list = list;
    this.count = store.termCount(list);
  }

  numberOf(term: string): number {
    const cached = this.#numbers.get(term);
    if (cached !== undefined) return cached;
    const value = JSON.stringify(term);
    const number = this.#store.findTerm(this.#list, value) ?? this.count;
    if (number === this.count) this.#store.addTerm(this.#list, this.count++, value);
    if (this.#numbers.size === cachedMax) this.#numbers.clear();
    // Parsing copies the term, which as a substring would keep the whole dictionary of its row in memory.
    this.#numbers.set(JSON.parse(value) as string, number);
    return number;
  }

  at(number: number): string {
    return defined(this.range(number, number + 1)[0], 'a term of a cell');
  }

  range(first: number, end: number): readonly string[] {
    return JSON.parse(`[${this.#store.terms(this.#list, first, end).join()}]`) as string[];
  }
}

// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';

/** An insertion moves at most this many references. */
const pageMaxItems = 512;

/** A sorted set, stored as a list of sorted pages. No two items may compare as equal. */
export class SortedList<Key, Item extends Key> {
  readonly #isBefore: (a: Key, b: Key) => boolean;
  /** No page is empty. */
  readonly #pages: Item[][] = [];

  constructor(isBefore: (a: Key, b: Key) => boolean) {
    this.#isBefore = isBefore;
  }

  get first(): Item | undefined {
    return this.#pages[0]?.[0];
  }

  add(item: Item): void {
    const index = this.#pageOf(item);
    const page = this.#pages[index];
    if (page === undefined) return void this.#pages.push([item]);
    page.splice(this.#positionIn(page, item), 0, item);
    if (page.length > pageMaxItems) this.#pages.splice(index, 1, ...halves(page));
  }

  delete(item: Item): void {
    const index = this.#pageOf(item);
    const page = this.#pages[index] ?? [];
    const [removed] = page.splice(this.#positionIn(page, item), 1);
    assert(removed === item, 'the deleted item is in the list');
    if (page.length === 0) this.#pages.splice(index, 1);
  }

  /** Iterates from the first item that is not before `start`. The list must not change meanwhile. */
  *from(start: Key): Generator<Item> {
    for (let index = this.#pageOf(start); index < this.#pages.length; index++) {
      const page = this.#pages[index] ?? [];
      yield* page.slice(this.#positionIn(page, start));
    }
  }

  /** Returns the index of the last page whose first item is not after `key`, or 0 if there is no such page. */
  #pageOf(key: Key): number {
    let low = 0;
    let high = this.#pages.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const first = this.#pages[middle]?.[0];
      if (first === undefined || this.#isBefore(key, first)) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  #positionIn(page: readonly Item[], key: Key): number {
    let low = 0;
    let high = page.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const item = page[middle];
      if (item !== undefined && this.#isBefore(item, key)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function halves<Item>(page: readonly Item[]): readonly Item[][] {
  return [page.slice(0, page.length >> 1), page.slice(page.length >> 1)];
}

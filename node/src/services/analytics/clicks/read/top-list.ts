// SPDX-License-Identifier: Apache-2.0
// Keeps the first items of a sort order, however many are added.

export class TopList<T> {
  readonly #max: number;
  readonly #order: (a: T, b: T) => number;
  readonly #onDrop: ((item: T) => void) | undefined;
  readonly #items: T[] = [];
  /** Later items cannot enter the list. */
  #last: T | undefined;

  constructor(max: number, order: (a: T, b: T) => number, onDrop?: (item: T) => void) {
    this.#max = max;
    this.#order = order;
    this.#onDrop = onDrop;
  }

  add(item: T): void {
    if (this.#last !== undefined && this.#order(item, this.#last) > 0) this.#onDrop?.(item);
    else if (this.#items.push(item) >= 2 * this.#max) this.sorted();
  }

  sorted(): readonly T[] {
    for (const item of this.#items.sort(this.#order).splice(this.#max)) this.#onDrop?.(item);
    this.#last = this.#items[this.#max - 1];
    return this.#items;
  }
}

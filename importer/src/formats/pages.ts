// SPDX-License-Identifier: Apache-2.0
// Finds out whether a file has all pages of an API's response, from their paging fields or else from the size of the last.
import { isSet } from '../model/cells.ts';
import { normalizeHeading } from '../model/headings.ts';
import { isObject } from '../model/source.ts';
import type { Notices } from '../model/source.ts';
import { productOf } from '../products/products.ts';
import { surroundingsOf } from './json-entries.ts';
import type { LinkList } from './json-entries.ts';

const totals = /^(?:count|total(?:count|items|links|results|records|elements)?)$/;
const continuations = /^(?:next(?:page)?(?:token|cursor|url|link)?|has(?:more|next(?:page)?))$/;

const pagesAdvice = 'fetch all pages, and save each as one line of a file';

export class Pages {
  #links = 0;
  #total = 0;
  #hasNext = false;
  /** Whether the last page is full, in an API that has no paging fields. */
  #isFull = false;

  /** `lists` are those of `value`, which has one or more pages. */
  add(value: unknown, lists: readonly LinkList[]): void {
    for (const { items } of lists) this.#links += items.length;
    this.#isFull = endsWithFullPage(value);
    const last = lists.at(-1)?.path[0];
    if (last !== undefined) this.#hasNext = false;
    for (const [path, beside] of surroundingsOf(value, lists)) {
      for (const [key, field] of isObject(beside) ? Object.entries(beside) : [[path.at(-1) ?? '', beside] as const]) {
        const name = normalizeHeading(key);
        const text = typeof field === 'object' ? '' : JSON.stringify(field).replaceAll('"', '');
        if (totals.test(name) && /^\d+$/.test(text)) this.#total = Math.max(this.#total, Number(text));
        if (Array.isArray(value) && path[0] !== last) continue;
        this.#hasNext ||= continuations.test(name) ? isSet(text) : name === 'listcomplete' && text === 'false';
      }
    }
  }

  report(notices: Notices): void {
    if (this.#total > this.#links)
      notices.addMissing(`the file is incomplete: it has ${this.#links} of ${this.#total} links; ${pagesAdvice}`);
    else if (this.#hasNext)
      notices.addMissing(`the file is incomplete: its last page names a next one; ${pagesAdvice}`);
    else if (this.#isFull)
      notices.addMissing(
        `the file may be incomplete: its last page is full; ${pagesAdvice}, including an empty last one`,
      );
  }
}

function endsWithFullPage(value: unknown): boolean {
  if (!Array.isArray(value)) return false;
  const last: unknown = value.at(-1);
  if (Array.isArray(last)) return endsWithFullPage(last);
  return isObject(last) && value.length === productOf(Object.keys(last), {}).pageSize;
}

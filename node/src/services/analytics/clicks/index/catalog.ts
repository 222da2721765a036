// SPDX-License-Identifier: Apache-2.0
// The part of the click index that is in memory: its series with their links, and the terms to which cells refer.
import type { Revision } from '@shortlink/common/ids.ts';
import type { ClickPosition } from '../../../../core/statemachine/rows/click-position.ts';
import { clusterSeriesId } from '../../../../ports/click-store.ts';
import type { ClickStore, StoredList } from '../../../../ports/click-store.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import type { SelectedLink } from '../query/link-selection.ts';
import { destinationsOfLink } from '../read/attribution.ts';
import { withoutSeries } from './part-format.ts';

/** Describes the parts of a series, and is stored with them. */
export interface RowCopy {
  /** The revision of the head whose rows were copied. Undefined if they must be read again, from `tailDay` on. */
  revision: Revision | undefined;
  /** The last day that had visits, or 0. */
  tailDay: number;
  /** The all-time visits other than those in the rows from `tailDay` on. */
  earlierVisits: number;
  /** Set if a row expires before this node's retention hides it. */
  expiresAtMs: number | undefined;
  /** Cells refer to these by position. */
  targets: readonly string[];
}

export interface IndexedSeries {
  readonly id: number;
  readonly series: string;
  /** Undefined for the cluster. */
  readonly code: string | undefined;
  readonly copy: RowCopy;
  head: (KindCounts & { readonly position: ClickPosition }) | undefined;
  /** Undefined if the link is no longer kept. */
  link: SelectedLink | undefined;
  /** When the link must be read again. */
  linkUntilMs: number | undefined;
}

export interface IndexLimits {
  readonly fileBytes: number;
  readonly memoryBytes: number;
}

export class IndexLimitError extends Error {
  override readonly name = 'IndexLimitError';
}

export const clusterSeries: string = overviewSeries(undefined);

/** Estimates of the heap that objects take, in addition to their texts. */
const seriesBytes = 400;
const urlBytes = 350;
const termBytes = 80;

export function isIndexed(series: string): boolean {
  return series === clusterSeries || linkOfSeries(series) !== undefined;
}

export class Catalog {
  readonly store: ClickStore;
  readonly profiles: TermList;
  readonly countries: TermList;
  readonly referrers: TermList;
  readonly #limits: IndexLimits;
  readonly #series = new Map<string, IndexedSeries>();
  #lastId = clusterSeriesId;
  #linkBytes = 0;

  constructor(store: ClickStore, limits: IndexLimits) {
    this.store = store;
    this.#limits = limits;
    this.profiles = new TermList(store, 'profiles');
    this.countries = new TermList(store, 'countries');
    this.referrers = new TermList(store, 'referrers');
    for (const [id, value] of store.items('series')) {
      const { series, copy } = JSON.parse(value) as Pick<IndexedSeries, 'series' | 'copy'>;
      this.#insert(id, series, copy);
    }
  }

  get series(): ReadonlyMap<string, IndexedSeries> {
    return this.#series;
  }

  get lastId(): number {
    return this.#lastId;
  }

  add(series: string): IndexedSeries {
    const copy = { revision: undefined, tailDay: 0, earlierVisits: 0, expiresAtMs: undefined, targets: [] };
    return this.#insert(series === clusterSeries ? clusterSeriesId : this.#lastId + 1, series, copy);
  }

  save({ id, series, copy }: IndexedSeries): void {
    this.store.setItem('series', id, JSON.stringify({ series, copy }));
  }

  erase(indexed: IndexedSeries): void {
    this.store.deleteParts(indexed.id, 0, withoutSeries);
    this.store.setItem('series', indexed.id, undefined);
    this.setLink(indexed, undefined);
    this.#series.delete(indexed.series);
  }

  setLink(indexed: IndexedSeries, link: SelectedLink | undefined): void {
    this.#linkBytes -= bytesOfLink(indexed.link);
    // V8 can give each result of a spread its own shape. Copies share one, which saves memory and speeds up selections.
    indexed.link = link && (Object.fromEntries(Object.entries(link)) as SelectedLink);
    this.#linkBytes += bytesOfLink(indexed.link);
  }

  /** @throws IndexLimitError unless the catalog fits, even with `newLinks` more */
  checkMemory(newLinks = 0): void {
    const terms = this.profiles.bytes + this.countries.bytes + this.referrers.bytes;
    const series = this.#series.size * seriesBytes + newLinks * (seriesBytes + urlBytes);
    if (terms + series + this.#linkBytes > this.#limits.memoryBytes)
      throw new IndexLimitError('the visited links and their referrers exceed their share of node.memoryBytes');
  }

  /** Drops the oldest days until the file fits. @throws IndexLimitError */
  trim(today: number): void {
    this.checkMemory();
    while (this.store.bytes > this.#limits.fileBytes) {
      const oldest = this.store.oldestDay() ?? today;
      if (oldest >= today) throw new IndexLimitError('the clicks of one day exceed clicks.indexBytes');
      this.store.dropBefore(oldest + 1);
    }
  }

  #insert(id: number, series: string, copy: RowCopy): IndexedSeries {
    const code = linkOfSeries(series)?.code;
    const indexed = { id, series, code, copy, head: undefined, link: undefined, linkUntilMs: 0 };
    this.#series.set(series, indexed);
    this.#lastId = Math.max(this.#lastId, id);
    return indexed;
  }
}

/** It also parses the link's URLs, so that the first report does not parse all of them at once. */
function bytesOfLink(link: SelectedLink | undefined): number {
  return link === undefined ? 0 : JSON.stringify(link).length + destinationsOfLink(link).length * urlBytes;
}

/** Numbers terms in the order of their first use. */
class TermList {
  readonly terms: string[] = [];
  bytes = 0;
  readonly #store: ClickStore;
  readonly #list: StoredList;
  readonly #numbers = new Map<string, number>();

  constructor(store: ClickStore, list: StoredList) {
    this.#store = store;
    this.#list = list;
    for (const [, value] of store.items(list)) this.#append(value);
  }

  numberOf(term: string): number {
    const known = this.#numbers.get(term);
    if (known !== undefined) return known;
    const value = JSON.stringify(term);
    this.#store.setItem(this.#list, this.terms.length, value);
    return this.#append(value);
  }

  /** Parsing copies the term, which as a substring would keep the whole dictionary of its row in memory. */
  #append(value: string): number {
    const term = JSON.parse(value) as string;
    this.bytes += termBytes + term.length;
    this.#numbers.set(term, this.terms.length);
    return this.terms.push(term) - 1;
  }
}

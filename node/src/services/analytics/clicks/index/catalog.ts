// SPDX-License-Identifier: Apache-2.0
// Describes the contents of the click index: its series with their links, and the terms to which cells refer. All of them
// are read from the file when they are needed.
import { defined } from '@shortlink/common/assert.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { ClickPosition } from '../../../../core/statemachine/rows/click-position.ts';
import { clusterSeriesId } from '../../../../ports/click-store.ts';
import type { ClickStore, StoredList } from '../../../../ports/click-store.ts';
import { linkOfSeries, linkSeries } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { LinkPages } from './link-pages.ts';
import { encodeTotals, withoutSeries } from './part-format.ts';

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
}

/** A copy of a stored series. `Catalog.save` stores its changes. */
export interface IndexedSeries {
  readonly id: number;
  readonly series: string;
  readonly copy: RowCopy;
  head: KindCounts & { readonly position: ClickPosition };
  /** When the link must be read again. */
  linkUntilMs: number | undefined;
}

/** The stored form of a series. */
type State = readonly [
  id: number,
  clicks: number,
  bots: number,
  previews: number,
  seriesRevision: Revision,
  position: number | string,
  copiedRevision: Revision | null,
  tailDay: number,
  earlierVisits: number,
  expiresAtMs: number | null,
  linkUntilMs: number | null,
];

export const clusterSeries: string = overviewSeries(undefined);

/** The series of the cluster is stored like that of a link with an impossible code. */
const clusterLink = { code: '', createRevision: 0 };
/** The memory that a report takes for each term. */
const termBytes = { referrer: 9, other: 200 } as const;

const cachedMax = 10_000;

export function isIndexed(series: string): boolean {
  return series === clusterSeries || linkOfSeries(series) !== undefined;
}

export class Catalog {
  readonly store: ClickStore;
  readonly links: LinkPages;
  readonly profiles: TermList;
  readonly countries: TermList;
  readonly referrers: TermList;

  constructor(store: ClickStore) {
    this.store = store;
    this.links = new LinkPages(store);
    this.profiles = new TermList(store, 'profiles');
    this.countries = new TermList(store, 'countries');
    this.referrers = new TermList(store, 'referrers');
  }

  get termBytes(): number {
    return termBytes.other * (this.profiles.count + this.countries.count) + termBytes.referrer * this.referrers.count;
  }

  seriesOf(id: number): string {
    return id === clusterSeriesId ? clusterSeries : this.links.seriesOf(id);
  }

  /** The series must satisfy `isIndexed`. */
  find(series: string): IndexedSeries | undefined {
    return this.withCode((linkOfSeries(series) ?? clusterLink).code).find((one) => one.series === series);
  }

  /** Returns the series of all links that have had a code. */
  withCode(code: string): readonly IndexedSeries[] {
    return this.store
      .statesOfCode(code)
      .map((state) => decodeSeries(state, (_, createRevision) => linkSeries({ code, createRevision })));
  }

  /** Returns the next series whose link must be read again, or whose rows may have expired. */
  due(nowMs: number, afterId: number, limit: number): readonly IndexedSeries[] {
    return this.store
      .dueStates(nowMs, afterId, limit)
      .map((state) => decodeSeries(state, (id) => this.links.seriesOf(id)));
  }

  /** The caller must save the series. */
  add(series: string): IndexedSeries {
    const link = linkOfSeries(series);
    const id = link === undefined ? clusterSeriesId : this.store.lastSeriesId + 1;
    this.store.addSeries(id, (link ?? clusterLink).code);
    if (link !== undefined) this.links.set(id, series, undefined);
    const copy = { revision: undefined, tailDay: 0, earlierVisits: 0, expiresAtMs: undefined };
    return { id, series, copy, head: { clicks: 0, bots: 0, previews: 0, position: 0 }, linkUntilMs: 0 };
  }

  save({ id, series, copy, head, linkUntilMs }: IndexedSeries): void {
    const state: State = [
      id,
      head.clicks,
      head.bots,
      head.previews,
      (linkOfSeries(series) ?? clusterLink).createRevision,
      typeof head.position === 'number' ? head.position : String(head.position),
      copy.revision ?? null,
      copy.tailDay,
      copy.earlierVisits,
      copy.expiresAtMs ?? null,
      linkUntilMs ?? null,
    ];
    const dueMs = Math.min(copy.expiresAtMs ?? Infinity, linkUntilMs ?? Infinity);
    this.store.setSeries(id, JSON.stringify(state), encodeTotals(0, id, head), dueMs === Infinity ? undefined : dueMs);
  }

  erase({ id }: IndexedSeries): void {
    this.store.deleteParts(id, 0, withoutSeries);
    this.store.deleteSeries(id);
    if (id !== clusterSeriesId) this.links.erase(id);
  }

  commit(): void {
    this.links.flush();
    this.store.commit();
  }
}

function decodeSeries(state: string, seriesOf: (id: number, revision: Revision) => string): IndexedSeries {
  const [id, clicks, bots, previews, createRevision, position, ...rest] = JSON.parse(state) as State;
  const [revision, tailDay, earlierVisits, expiresAtMs, linkUntilMs] = rest;
  return {
    id,
    series: id === clusterSeriesId ? clusterSeries : seriesOf(id, createRevision),
    copy: { revision: revision ?? undefined, tailDay, earlierVisits, expiresAtMs: expiresAtMs ?? undefined },
    head: { clicks, bots, previews, position: typeof position === 'number' ? position : BigInt(position) },
    linkUntilMs: linkUntilMs ?? undefined,
  };
}

/**
 * Numbers the profiles, countries or referrers of the click index in the order of their first use. Visitors choose
 * their referrers, so the terms are in the file, and only some recent ones are cached.
 */
class TermList {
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

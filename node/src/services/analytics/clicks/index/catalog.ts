// SPDX-License-Identifier: Apache-2.0
// Describes the contents of the click index: its series with their links, which are read from the file when they are
// needed, and the terms to which cells refer, which are also in memory.
import { defined } from '@shortlink/common/assert.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { ClickPosition } from '../../../../core/statemachine/rows/click-position.ts';
import { clusterSeriesId } from '../../../../ports/click-store.ts';
import type { ClickStore, StoredList } from '../../../../ports/click-store.ts';
import { linkOfSeries, linkSeries } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { JsonCursor } from './json-cursor.ts';
import { LinkPages } from './link-pages.ts';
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

/** A copy of a stored series. `Catalog.save` stores its changes. */
export interface IndexedSeries {
  readonly id: number;
  readonly series: string;
  readonly copy: RowCopy;
  head: KindCounts & { readonly position: ClickPosition };
  /** When the link must be read again. */
  linkUntilMs: number | undefined;
}

/** What a report needs of a series. */
export interface SeriesTotals {
  readonly id: number;
  readonly targets: readonly string[];
  allTime: KindCounts;
}

/** The stored form of a series. It begins with what a report needs. */
type State = readonly [
  id: number,
  clicks: number,
  bots: number,
  previews: number,
  targets: readonly string[],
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
/** An estimate of the heap that a term takes, in addition to its text. */
const termBytes = 80;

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
    return this.profiles.bytes + this.countries.bytes + this.referrers.bytes;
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

  /** Adds the targets and totals to each series. */
  withTotals<T extends Pick<IndexedSeries, 'id' | 'series'>>(
    selected: readonly T[],
  ): (SeriesTotals & { readonly series: string; readonly of: T })[] {
    const states = this.store.states(selected.map(({ id }) => id));
    return selected.map((of, i) => {
      const state = new JsonCursor(defined(states[i], 'the state of a series'));
      const id = state.number();
      const allTime = { clicks: state.number(), bots: state.number(), previews: state.number() };
      return { id, series: of.series, targets: state.strings(), allTime, of };
    });
  }

  /** The caller must save the series. */
  add(series: string): IndexedSeries {
    const link = linkOfSeries(series);
    const id = link === undefined ? clusterSeriesId : this.store.lastSeriesId + 1;
    this.store.addSeries(id, (link ?? clusterLink).code);
    if (link !== undefined) this.links.set(id, series, undefined);
    const copy = { revision: undefined, tailDay: 0, earlierVisits: 0, expiresAtMs: undefined, targets: [] };
    return { id, series, copy, head: { clicks: 0, bots: 0, previews: 0, position: 0 }, linkUntilMs: 0 };
  }

  save({ id, series, copy, head, linkUntilMs }: IndexedSeries): void {
    const state: State = [
      id,
      head.clicks,
      head.bots,
      head.previews,
      copy.targets,
      (linkOfSeries(series) ?? clusterLink).createRevision,
      typeof head.position === 'number' ? head.position : String(head.position),
      copy.revision ?? null,
      copy.tailDay,
      copy.earlierVisits,
      copy.expiresAtMs ?? null,
      linkUntilMs ?? null,
    ];
    const dueMs = Math.min(copy.expiresAtMs ?? Infinity, linkUntilMs ?? Infinity);
    this.store.setSeries(id, JSON.stringify(state), dueMs === Infinity ? undefined : dueMs);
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
  const [id, clicks, bots, previews, targets, createRevision, position, ...rest] = JSON.parse(state) as State;
  const [revision, tailDay, earlierVisits, expiresAtMs, linkUntilMs] = rest;
  return {
    id,
    series: id === clusterSeriesId ? clusterSeries : seriesOf(id, createRevision),
    copy: { revision: revision ?? undefined, tailDay, earlierVisits, expiresAtMs: expiresAtMs ?? undefined, targets },
    head: { clicks, bots, previews, position: typeof position === 'number' ? position : BigInt(position) },
    linkUntilMs: linkUntilMs ?? undefined,
  };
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
    for (const value of store.terms(list)) this.#append(value);
  }

  numberOf(term: string): number {
    const known = this.#numbers.get(term);
    if (known !== undefined) return known;
    const value = JSON.stringify(term);
    this.#store.addTerm(this.#list, this.terms.length, value);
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

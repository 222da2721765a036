// SPDX-License-Identifier: Apache-2.0
// The file of a node's click index (docs/spec/click-index.md). All methods throw if it is damaged or cannot be written.
import type { IndexBudget } from './index-budget.ts';

/** The number of the cluster's series. Those of links are greater. */
export const clusterSeriesId = 0;

/**
 * A report reads one block of consecutive series at a time, so that its memory is independent of their number. The
 * series of the cluster is alone in the first block.
 */
export const seriesPerBlock = 2048;

export function blockOf(seriesId: number): number {
  return Math.ceil(seriesId / seriesPerBlock);
}

export type StoredList = 'profiles' | 'countries' | 'referrers';

export interface PartKey {
  readonly day: number;
  readonly seriesId: number;
  /** Distinguishes the parts of a series on one day. */
  readonly number: number;
}

/** Removes the parts of one series from concatenated parts, whose format the store does not know. */
export type PartFilter = (day: number, parts: Uint8Array, seriesId: number) => Uint8Array;

/** Concatenated parts, in their own buffer. The caller must verify their contents. */
export type PartPage = readonly [day: number, parts: Uint8Array];

interface SeriesRange {
  readonly first: number;
  readonly last: number;
}

interface DayRange {
  readonly first: number;
  readonly end: number;
}

/** Changes are visible immediately. A crash undoes whole commits, starting with the latest. */
export interface ClickStore {
  readonly bytes: number;
  /** The parts of earlier days have been dropped. */
  readonly firstDay: number;
  /** Set if the day before `firstDay` was dropped to stay within this limit. */
  readonly exceededBytes: number | undefined;
  readonly lastSeriesId: number;
  /** Undefined if there are no parts. */
  oldestDay(): number | undefined;
  dropBefore(day: number, exceededBytes?: number): void;
  termCount(list: StoredList): number;
  /** Returns the terms with these numbers, in their order. Each is one line of text. */
  terms(list: StoredList, first: number, end: number): readonly string[];
  findTerm(list: StoredList, term: string): number | undefined;
  addTerm(list: StoredList, number: number, term: string): void;
  /** Stores only a hash of the code. The series needs a state before the next commit. */
  addSeries(id: number, code: string): void;
  /** The state is one line of text. Copies of it can outlast the series, so it must not contain anything that users entered. */
  setSeries(id: number, state: string, totals: Uint8Array, dueMs: number | undefined): void;
  deleteSeries(id: number): void;
  statesOfCode(code: string): readonly string[];
  /** Returns the concatenated totals of some series of a block. The caller must verify them. */
  totals(ids: SeriesRange): Uint8Array;
  /** Returns the states of the series that are due at this time, in the order of their IDs. */
  dueStates(nowMs: number, afterId: number, limit: number): readonly string[];
  /** The page is in its own buffer. */
  linkPage(number: number): Uint8Array | undefined;
  /** After the next commit, no file has a copy of the previous page. */
  setLinkPage(number: number, page: Uint8Array): void;
  addPart(key: PartKey, part: Uint8Array): void;
  deleteParts(seriesId: number, fromDay: number, without: PartFilter): void;
  parts(block: number, days: DayRange): Iterable<PartPage>;
  /** Adds an entry of a segment that the rows do not include yet, unless it is known. Opening the file deletes all entries. */
  addUnfolded(seriesId: number, position: number | bigint, parts: Uint8Array): void;
  /** Deletes the entries of a series up to and including a position. */
  deleteUnfolded(seriesId: number, position: number | bigint): void;
  /** The day of these pages is 0, because each entry states its own. */
  unfoldedParts(ids: SeriesRange): Iterable<PartPage>;
  /** Also returns unused space to the file system. */
  commit(): void;
  close(): void;
}

export interface ClickStorage {
  exists(): boolean;
  /** Creates the file if necessary. @throws Error if it is damaged, or was built from another `source` */
  open(source: string): ClickStore;
  remove(): void;
  budget(): IndexBudget;
}

// SPDX-License-Identifier: Apache-2.0
// The file of a node's click index (docs/spec/click-index.md). All methods throw if it is damaged or cannot be written.

/** The number of the cluster's series. Those of links are greater. */
export const clusterSeriesId = 0;

export type StoredList = 'series' | 'profiles' | 'countries' | 'referrers';

export interface PartKey {
  readonly day: number;
  readonly seriesId: number;
  /** Distinguishes the parts of a series on one day. */
  readonly number: number;
}

/** Removes the parts of one series from concatenated parts, whose format the store does not know. */
export type PartFilter = (day: number, parts: Uint8Array, seriesId: number) => Uint8Array;

/** Changes are visible immediately. A crash undoes whole commits, starting with the latest. */
export interface ClickStore {
  readonly bytes: number;
  /** The parts of earlier days have been dropped. */
  readonly firstDay: number;
  /** Undefined if there are no parts. */
  oldestDay(): number | undefined;
  dropBefore(day: number): void;
  items(list: StoredList): Iterable<readonly [id: number, value: string]>;
  /** An undefined value deletes the item. */
  setItem(list: StoredList, id: number, value: string | undefined): void;
  addPart(key: PartKey, part: Uint8Array): void;
  deleteParts(seriesId: number, fromDay: number, without: PartFilter): void;
  /** Yields pages of concatenated parts, each in its own buffer. The caller must verify their contents. */
  parts(day: number, of: 'cluster' | 'links'): Iterable<Uint8Array>;
  commit(): void;
  close(): void;
}

export interface ClickStorage {
  exists(): boolean;
  /** Creates the file if necessary. @throws Error if it is damaged, or was built from another `source` */
  open(source: string): ClickStore;
  remove(): void;
  hasSpace(): boolean;
}

// SPDX-License-Identifier: Apache-2.0
// Encodes the parts of the click index (docs/spec/click-index.md). A part has visits of one series on one day. Unlike a
// row, it has no dictionary and consists of whole 32-bit words, so reading it takes only a few operations per cell.
import { assert, defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { scanCells } from '../../../core/statemachine/rows/click-cells.ts';
import type { Cell, CellBlock } from '../../../core/statemachine/rows/click-cells.ts';
import { dayMs } from '../../click-storage/click-series.ts';
import { profileOf, quartersPerDay, routeOf } from '../../click-storage/combinations.ts';
import type { DailySums } from '../daily/daily-buckets.ts';
import { assumedTarget, recordedTarget } from '../read/attribution.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';

/** Its terms are positions in the lists of the catalog, and in the targets of its series. */
export interface IndexedCell extends Cell {
  target: number;
}

export interface PartVisitor<Series> {
  /** By ID. The parts of other series are skipped. */
  readonly wanted: readonly (Series | undefined)[];
  /** All calls get the same cell object. */
  addCell(series: Series, cell: Readonly<IndexedCell>): void;
  addDailySums(series: Series, sums: DailySums): void;
}

const kinds = { cells: 0, dailySums: 1 } as const;
/** The checksum, the series and kind, and the number of words that follow. */
const headerWords = 3;
/** Several parts fill a page of the file. */
const partWords = 480;
/** The widths of a cell's fields. A profile or referrer takes the rest of its word. */
const countryBits = 10;
const quarterBits = 7;
const countBits = 3;
const termsMax = 2 ** (32 - countryBits);
const countryMask = 2 ** countryBits - 1;
const quarterMask = 2 ** quarterBits - 1;
const countMask = 2 ** countBits - 1;
const wordValues = 2 ** 32;

/** Adds the records of one series to the store. */
export class PartWriter {
  readonly #catalog: Catalog;
  readonly #indexed: IndexedSeries;
  readonly #partsByDay = new Map<number, number>();
  readonly #rules = new Map<number, string>();
  readonly #targets: Map<string, number>;
  #words = new Uint32Array(2 * partWords);

  constructor(catalog: Catalog, indexed: IndexedSeries) {
    this.#catalog = catalog;
    this.#indexed = indexed;
    this.#targets = new Map(indexed.copy.targets.map((target, i) => [target, i]));
  }

  addDailySums({ startMs, value }: DailySums): void {
    const padded = new Uint32Array(Math.ceil(value.length / 4));
    new Uint8Array(padded.buffer).set(value);
    this.#write(startMs / dayMs, kinds.dailySums, [value.length, ...padded]);
  }

  /** Returns the number of visits in the row. */
  addRow(day: number, row: CellBlock): number {
    const catalog = this.#catalog;
    const profiles = row.dictionary[0].map((term) => catalog.profiles.numberOf(term));
    const routes = row.dictionary[1].map(routeOf);
    const referrers = row.dictionary[2].map((term) => catalog.referrers.numberOf(term));
    const body: number[] = [];
    let lastTarget = 0;
    let visits = 0;
    scanCells(row, (cell) => {
      if (body.length >= partWords) {
        this.#write(day, kinds.cells, body.splice(0));
        lastTarget = 0;
      }
      const { count } = cell;
      const profile = defined(profiles[cell.profile], 'the profile of a cell');
      const route = defined(routes[cell.country], 'the country of a cell');
      const referrer = defined(referrers[cell.referrer], 'the referrer of a cell');
      const country = catalog.countries.numberOf(route.country);
      assert(country <= countryMask && Math.max(profile, referrer) < termsMax, 'the terms of a cell fit its words');
      const target = this.#target(profile, route.destination);
      const isShort = count > 0 && count <= countMask && target === lastTarget;
      const timed = (profile << quarterBits) | (cell.quarter - day * quartersPerDay);
      body.push((referrer << countryBits) | country, (timed << countBits) | (isShort ? count : 0));
      if (!isShort) body.push(target, Math.floor(count / wordValues), count % wordValues);
      lastTarget = target;
      visits += count;
    });
    this.#write(day, kinds.cells, body);
    return visits;
  }

  #target(profile: number, destination: string): number {
    let rule = this.#rules.get(profile);
    if (rule === undefined) {
      rule = profileOf(defined(this.#catalog.profiles.terms[profile], 'a profile')).rule;
      this.#rules.set(profile, rule);
    }
    const target = recordedTarget(destination, rule) || assumedTarget(rule);
    const known = this.#targets.get(target);
    if (known !== undefined) return known;
    const { copy } = this.#indexed;
    this.#targets.set(target, copy.targets.length);
    copy.targets = copy.targets.concat(target);
    return copy.targets.length - 1;
  }

  #write(day: number, kind: number, body: readonly number[]): void {
    const { store } = this.#catalog;
    const seriesId = this.#indexed.id;
    // The size limit may have dropped the day while its rows were read.
    if (day < store.firstDay) return;
    const number = this.#partsByDay.get(day) ?? 0;
    this.#partsByDay.set(day, number + 1);
    const length = headerWords + body.length;
    if (length > this.#words.length) this.#words = new Uint32Array(length);
    const words = this.#words;
    words[1] = (seriesId << 1) | kind;
    words[2] = body.length;
    words.set(body, headerWords);
    words[0] = checksumOf(day, words, 1, length);
    store.addPart({ day, seriesId, number }, new Uint8Array(words.buffer, 0, 4 * length));
  }
}

/** @throws DecodeError */
export function scanParts<Series>(day: number, page: Uint8Array, visitor: PartVisitor<Series>): void {
  const words = new Uint32Array(page.buffer, page.byteOffset, Math.ceil(page.length / 4));
  const cell = { quarter: 0, profile: 0, country: 0, referrer: 0, target: 0, count: 0 };
  const midnight = day * quartersPerDay;
  for (let start = 0, end = 0; start < words.length; start = end) {
    let at = start + headerWords;
    end = at + (words[start + 2] ?? 0);
    if (end > words.length || words[start] !== checksumOf(day, words, start + 1, end))
      throw new DecodeError(`a part of day ${day} has a wrong checksum`);
    const tagged = words[start + 1] ?? 0;
    const series = visitor.wanted[tagged >>> 1];
    if (series === undefined) continue;
    if ((tagged & 1) === kinds.dailySums) {
      const value = page.subarray(4 * (at + 1)).subarray(0, words[at]);
      visitor.addDailySums(series, { startMs: day * dayMs, value });
      continue;
    }
    cell.target = 0;
    while (at < end) {
      const first = words[at++] ?? 0;
      const second = words[at++] ?? 0;
      cell.referrer = first >>> countryBits;
      cell.country = first & countryMask;
      cell.profile = second >>> (quarterBits + countBits);
      cell.quarter = midnight + ((second >>> countBits) & quarterMask);
      cell.count = second & countMask;
      if (cell.count === 0) {
        cell.target = words[at++] ?? 0;
        cell.count = (words[at++] ?? 0) * wordValues + (words[at++] ?? 0);
      }
      visitor.addCell(series, cell);
    }
  }
}

/** Changing any one word changes the result. Most parts are so small that calling a native checksum takes longer. */
function checksumOf(day: number, words: Uint32Array, start: number, end: number): number {
  let hash = ~day;
  for (let i = start; i < end; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ (words[i] ?? 0), 0x01_00_01_93);
  return hash >>> 0;
}

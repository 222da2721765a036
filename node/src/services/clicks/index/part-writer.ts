// SPDX-License-Identifier: Apache-2.0
// Converts the rows of a series to parts of the click index.
import { assert, defined } from '@shortlink/common/assert.ts';
import { scanCells } from '../../../core/statemachine/rows/click-cells.ts';
import type { CellBlock } from '../../../core/statemachine/rows/click-cells.ts';
import { dayMs } from '../../click-storage/click-series.ts';
import { profileOf, quartersPerDay, routeOf } from '../../click-storage/combinations.ts';
import type { DailySums } from '../daily/daily-buckets.ts';
import { assumedTarget, recordedTarget } from '../read/attribution.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';
import { cellBits, encodePart, partKinds, wordValues } from './part-format.ts';

/** Several parts fill a page of the file. */
const partWords = 480;
const { country: countryBits, quarter: quarterBits, count: countBits } = cellBits;
const termsMax = 2 ** (32 - countryBits);
const countryMask = 2 ** countryBits - 1;
const countMask = 2 ** countBits - 1;

/** Adds the records of one series to the store. */
export class PartWriter {
  readonly #catalog: Catalog;
  readonly #indexed: IndexedSeries;
  readonly #partsByDay = new Map<number, number>();
  readonly #rules = new Map<number, string>();
  readonly #targets: Map<string, number>;

  constructor(catalog: Catalog, indexed: IndexedSeries) {
    this.#catalog = catalog;
    this.#indexed = indexed;
    this.#targets = new Map(indexed.copy.targets.map((target, i) => [target, i]));
  }

  addDailySums({ startMs, value }: DailySums): void {
    const padded = new Uint32Array(Math.ceil(value.length / 4));
    new Uint8Array(padded.buffer).set(value);
    this.#write(startMs / dayMs, partKinds.dailySums, [value.length, ...padded]);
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
        this.#write(day, partKinds.cells, body.splice(0));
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
    this.#write(day, partKinds.cells, body);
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
    store.addPart({ day, seriesId, number }, encodePart(day, seriesId, kind, body));
  }
}

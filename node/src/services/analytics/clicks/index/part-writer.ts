// SPDX-License-Identifier: Apache-2.0
// Copies the visits of one series (those of a link, or of the whole cluster) into the click index. A shard stores each
// day of a series as a row. The index stores it as one or more parts: short arrays of 32-bit words, which are faster to
// add up (docs/spec/click-index.md).
//
// Both consist of cells. A cell counts the visits in one quarter of an hour that have the same profile (such as browser
// and device), country and referrer. A row names these terms in its own dictionary, whereas a part uses the numbers of
// the index's catalog, which all series share. Each cell also has a target: the destination that its visits were sent
// to. A row stores it with the country, as a route.
import { assert, defined } from '@shortlink/common/assert.ts';
import { scanCells } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock } from '../../../../core/links/clicks/rows/click-cells.ts';
import { dayMs } from '../../click-storage/click-series.ts';
import { profileOf, quartersPerDay, routeOf } from '../../click-storage/combinations.ts';
import type { DailySums } from '../daily/daily-buckets.ts';
import { assumedTarget, recordedTarget } from '../read/attribution.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';
import { cellBits, encodePart, partKinds, wordValues } from './part-format.ts';

/** A part ends once it has this many words, so that several parts fit in a page of the file. */
const partWords = 480;
const { country: countryBits, quarter: quarterBits, count: countBits } = cellBits;
const termsMax = 2 ** (32 - countryBits);
const countryMask = 2 ** countryBits - 1;
const countMask = 2 ** countBits - 1;

/** A cell whose terms are numbers of the catalog. */
interface NumberedCell {
  readonly profile: number;
  readonly country: number;
  readonly referrer: number;
  readonly quarterOfDay: number;
  readonly target: number;
  readonly count: number;
}

/**
 * Appends a cell to the body of a part. A cell normally takes two words. If its count is large, or its target differs
 * from that of the previous cell, its count field is zero, and three more words hold the target and the count.
 */
function appendCell(body: number[], cell: NumberedCell, previousTarget: number): void {
  const { profile, country, referrer, quarterOfDay, target, count } = cell;
  assert(country <= countryMask && Math.max(profile, referrer) < termsMax, 'the terms of a cell fit its words');
  const sourceWord = (referrer << countryBits) | country;
  const profileWord = ((profile << quarterBits) | quarterOfDay) << countBits;
  const fitsTwoWords = count > 0 && count <= countMask && target === previousTarget;
  if (fitsTwoWords) body.push(sourceWord, profileWord | count);
  else body.push(sourceWord, profileWord, target, Math.floor(count / wordValues), count % wordValues);
}

/** Converts the visits of one series to parts. The caller must save the series, which may have gained targets. */
export class PartWriter {
  readonly #catalog: Catalog;
  readonly #indexed: IndexedSeries;
  readonly #onPart: (day: number, part: Uint8Array) => void;
  readonly #rulesByProfile = new Map<number, string>();
  readonly #numbersByTarget: Map<string, number>;

  constructor(catalog: Catalog, indexed: IndexedSeries, onPart: (day: number, part: Uint8Array) => void) {
    this.#onPart = onPart;
    this.#catalog = catalog;
    this.#indexed = indexed;
    this.#numbersByTarget = new Map(indexed.copy.targets.map((target, i) => [target, i]));
  }

  /** Copies a day that was counted before cells existed. Its bytes are stored unchanged, after their length. */
  addDailySums({ startMs, value }: DailySums): void {
    const padded = new Uint32Array(Math.ceil(value.length / 4));
    new Uint8Array(padded.buffer).set(value);
    this.#write(startMs / dayMs, partKinds.dailySums, [value.length, ...padded]);
  }

  /** Writes the cells of a row, or of an entry in a segment, as one or more parts, and returns the number of their visits. */
  addRow(day: number, row: CellBlock): number {
    const catalog = this.#catalog;
    // The entries of a segment share its dictionary, so most of its terms may be unused.
    const [profiles, routes, referrers] = row.dictionary;
    const body: number[] = [];
    let previousTarget = 0;
    let visits = 0;
    scanCells(row, (cell) => {
      if (body.length >= partWords) {
        this.#write(day, partKinds.cells, body.splice(0));
        previousTarget = 0;
      }
      const { count } = cell;
      const profile = catalog.profiles.numberOf(defined(profiles[cell.profile], 'the profile of a cell'));
      const route = routeOf(defined(routes[cell.country], 'the country of a cell'));
      const referrer = catalog.referrers.numberOf(defined(referrers[cell.referrer], 'the referrer of a cell'));
      const country = catalog.countries.numberOf(route.country);
      const target = this.#targetNumber(profile, route.destination);
      const quarterOfDay = cell.quarter - day * quartersPerDay;
      appendCell(body, { profile, country, referrer, quarterOfDay, target, count }, previousTarget);
      previousTarget = target;
      visits += count;
    });
    this.#write(day, partKinds.cells, body);
    return visits;
  }

  /** Returns the position of a cell's target among the targets of the series, and adds the target if it is new. */
  #targetNumber(profile: number, destination: string): number {
    let rule = this.#rulesByProfile.get(profile);
    if (rule === undefined) {
      rule = profileOf(defined(this.#catalog.profiles.terms[profile], 'a profile')).rule;
      this.#rulesByProfile.set(profile, rule);
    }
    // A visit that recorded no destination is attributed to its redirect rule, or else to the link's current URL.
    const target = recordedTarget(destination, rule) || assumedTarget(rule);
    const known = this.#numbersByTarget.get(target);
    if (known !== undefined) return known;
    const { copy } = this.#indexed;
    this.#numbersByTarget.set(target, copy.targets.length);
    copy.targets = copy.targets.concat(target);
    return copy.targets.length - 1;
  }

  #write(day: number, kind: number, body: readonly number[]): void {
    this.#onPart(day, encodePart(day, this.#indexed.id, kind, body));
  }
}

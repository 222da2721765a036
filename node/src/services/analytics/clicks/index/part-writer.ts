// SPDX-License-Identifier: Apache-2.0
// Copies the visits of one series (those of a link, or of the whole cluster) into the click index. A shard stores each
// day of a series as a row. The index stores it as one or more parts: short arrays of 32-bit words, which are faster to
// add up (docs/spec/click-index.md).
//
// Both consist of cells. A cell counts the visits in one quarter of an hour that have the same profile (such as browser
// and device), country and referrer. A row names these terms in its own dictionary, whereas a part uses the numbers of
// the index's catalog, which all series share. Each cell also has a target: the destination that its visits were sent
// to. A row stores it with the country, as a route. A part states the target and the rule before the cells that have them.
import { assert, defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { scanCells } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock } from '../../../../core/links/clicks/rows/click-cells.ts';
import { profileOf, profileTerm, quartersPerDay, routeOf } from '../../click-storage/combinations.ts';
import type { DailySums } from '../daily/daily-buckets.ts';
import { assumedTarget, recordedTarget } from '../read/attribution.ts';
import { anyRule } from '../read/click-filter.ts';
import type { Catalog } from './catalog.ts';
import { cellBits, directReferrer, encodePart, hasRuleWords, largeCount, longWords, partKinds } from './part-format.ts';
import { partTarget } from './part-target.ts';
import type { PartTarget } from './part-target.ts';

/** A part ends once it has this many words, so that several parts fit in a page of the file. */
const partWords = 480;
const { country: countryBits, quarter: quarterBits, count: countBits } = cellBits;
const countryMask = 2 ** countryBits - 1;

/** A cell whose terms are numbers of the catalog. */
interface NumberedCell {
  readonly profile: number;
  readonly country: number;
  readonly referrer: number;
  readonly quarterOfDay: number;
  readonly count: number;
}

function appendCell(body: number[], { profile, country, referrer, quarterOfDay, count }: NumberedCell): void {
  assert(country <= countryMask && Math.max(profile, referrer) <= directReferrer, 'the terms of a cell fit its words');
  const profileWord = ((profile << quarterBits) | quarterOfDay) << countBits;
  const isSmall = count > 0 && count < largeCount;
  body.push(profileWord | (isSmall ? count : largeCount), (referrer << countryBits) | country);
  if (!isSmall) body.push(...longWords(count));
}

/** Unlike a cell, a target has a count of zero. */
function appendTarget(body: number[], { form, id, linkUrlId, ruleId }: PartTarget): void {
  const formWord = form << (countBits + 1);
  if (linkUrlId === 0 && ruleId === 0) body.push(formWord, id);
  else body.push(formWord | hasRuleWords, id, linkUrlId, ruleId);
}

/** Converts the visits of one series to parts. */
export class PartWriter {
  readonly #catalog: Catalog;
  readonly #seriesId: number;
  readonly #onPart: (day: number, part: Uint8Array) => void;

  constructor(catalog: Catalog, seriesId: number, onPart: (day: number, part: Uint8Array) => void) {
    this.#onPart = onPart;
    this.#catalog = catalog;
    this.#seriesId = seriesId;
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
    const numbered = new Map<number, { readonly profile: number; readonly rule: string }>();
    let previous: { readonly destination: string; readonly rule: string } | undefined;
    let visits = 0;
    scanCells(row, (cell) => {
      if (body.length >= partWords) this.#write(day, partKinds.cells, body.splice(0));
      const { count } = cell;
      const terms = numbered.get(cell.profile) ?? this.#profileOf(defined(profiles[cell.profile], 'a profile'));
      numbered.set(cell.profile, terms);
      const { profile, rule } = terms;
      const { country, destination } = routeOf(defined(routes[cell.country], 'the country of a cell'));
      if (body.length === 0 || previous?.destination !== destination || previous.rule !== rule) {
        // A visit that recorded no destination is attributed to its redirect rule, or else to the link's current URL.
        appendTarget(body, partTarget(recordedTarget(destination, rule) || assumedTarget(rule), rule));
        previous = { destination, rule };
      }
      const host = defined(referrers[cell.referrer], 'the referrer of a cell');
      const referrer = host === '' ? directReferrer : catalog.referrers.numberOf(host);
      const quarterOfDay = cell.quarter - day * quartersPerDay;
      appendCell(body, { profile, country: catalog.countries.numberOf(country), referrer, quarterOfDay, count });
      visits += count;
    });
    this.#write(day, partKinds.cells, body);
    return visits;
  }

  /** Each link can have rules of its own, so the profiles of the catalog only say that there was one. */
  #profileOf(term: string): { readonly profile: number; readonly rule: string } {
    const fields = profileOf(term);
    const { rule } = fields;
    const shared = rule.startsWith(anyRule) ? profileTerm({ ...fields, rule: anyRule }) : term;
    return { profile: this.#catalog.profiles.numberOf(shared), rule };
  }

  #write(day: number, kind: number, body: readonly number[]): void {
    this.#onPart(day, encodePart(day, this.#seriesId, kind, body));
  }
}

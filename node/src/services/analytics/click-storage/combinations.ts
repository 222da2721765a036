// SPDX-License-Identifier: Apache-2.0
// Defines what is stored about a visit, and limits the number of combinations per quarter hour. Visitors choose their
// headers, so beyond that limit the rarest combinations lose details until they coincide. No visit is ever lost.
import {
  addCellList,
  headerOf,
  joinTerms,
  listCells,
  scanCells,
  termsOf,
} from '../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock, CellList, Cells, Terms } from '../../../core/links/clicks/rows/click-cells.ts';
import { addAmount } from '../../../core/statemachine/rows/add-sums.ts';
import { hashOfText } from '../../../core/statemachine/rows/hash-of-text.ts';
import type { Visitor } from '../visitors/visitors.ts';

export const quarterMs = 900_000;
export const quartersPerDay = 96;

/** Stands for a detail that was dropped. An unknown or absent detail is the empty string. */
export const omitted = '*';

/**
 * The details that can be dropped, in that order. An app is dropped together with the browser. The rule is the last
 * resort: the series of a creator or of the cluster can have any number of rules, whereas the remaining details have
 * only a fixed number of values.
 */
export const details = ['referrer', 'browser', 'os', 'rule'] as const;
export type Detail = (typeof details)[number];

/** How many combinations of a quarter hour are kept before each detail is dropped. */
const keptBefore: Readonly<Record<Detail, number>> = { referrer: 1000, browser: 400, os: 200, rule: 1000 };

/** `fallback` is a person who was sent to the `expiredUrl` of a link. */
export type CountedVisitor = Omit<Visitor, 'kind'> & { readonly kind: Visitor['kind'] | 'fallback' };

/** The details that have few values, and are therefore stored as one term. */
export interface Profile {
  readonly kind: CountedVisitor['kind'];
  readonly device: string;
  readonly os: string;
  readonly browser: string;
  readonly app: string;
  readonly isScan: boolean;
  /** See `ruleName`. */
  readonly rule: string;
}

/**
 * Identifies a destination, and a rule by its destination. It is a hash, because the statistics of owners and of the
 * cluster outlive a purged link. It is never 0, which means that no rule matched.
 */
export function ruleIdOf(url: string): number {
  return hashOfText(url) || 1;
}

export function ruleName(ruleId: number): string {
  return ruleId === 0 ? '' : `rule-${hexId(ruleId)}`;
}

const hexPairs = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Returns the eight hexadecimal digits of a 32-bit ID. */
export function hexId(id: number): string {
  // `toString(16)` is several times slower, and every visited link needs this once per commit.
  return `${hexPairs[id >>> 24]}${hexPairs[(id >>> 16) & 0xff]}${hexPairs[(id >>> 8) & 0xff]}${hexPairs[id & 0xff]}`;
}

/** Separates the ID of a destination from that of its link's own URL. */
export const linkUrlSeparator = '/';

/** The destination of most visits is a single ID, which stays a number so that counting a visit allocates no text. */
export type DestinationKey = number | string | undefined;

export function destinationKey(destinationId: number | undefined, linkUrlId = 0): DestinationKey {
  if (destinationId === undefined || linkUrlId === 0) return destinationId;
  return hexId(destinationId) + linkUrlSeparator + hexId(linkUrlId);
}

/**
 * Adds a destination, which only the series of a link stores. It joins the shortest term, the country, because the
 * dictionary of a segment then needs a copy of that term for each link.
 */
export function withDestination(combination: string, key: DestinationKey): string {
  const [profile, country, referrer] = termsOf(combination);
  return joinTerms([profile, routeTerm(country, key), referrer]);
}

export function routeTerm(country: string, key: DestinationKey): string {
  return key === undefined ? country : `${country}|${typeof key === 'number' ? hexId(key) : key}`;
}

/** Splits the second term of a combination. The destination is `omitted` if it was dropped, and empty if not recorded. */
export function routeOf(term: string): { readonly country: string; readonly destination: string } {
  const at = term.indexOf('|');
  return at === -1
    ? { country: term, destination: '' }
    : { country: term.slice(0, at), destination: term.slice(at + 1) };
}

export function combinationOf(visitor: CountedVisitor, ruleId = 0): string {
  return joinTerms(visitorTerms(visitor, ruleId));
}

export function visitorTerms(visitor: CountedVisitor, ruleId = 0): Terms {
  const { kind, device = '', system: os = '', browser = '', app = '', isScan = false, country = '' } = visitor;
  const profile = profileTerm({ kind, device, os, browser, app, isScan, rule: ruleName(ruleId) });
  return [profile, country, visitor.hasReferrer ? (visitor.referrerHost ?? 'other') : ''];
}

export function profileTerm({ kind, device, os, browser, app, isScan, rule }: Profile): string {
  return `${kind}|${device}|${os}|${browser}|${app}|${isScan ? 'qr' : ''}|${rule}`;
}

export function profileOf(term: string): Profile {
  const [kind, device = '', os = '', browser = '', app = '', scan, rule = ''] = term.split('|');
  const known = kind === 'bot' || kind === 'preview' || kind === 'fallback' ? kind : 'person';
  return { kind: known, device, os, browser, app, isScan: scan === 'qr', rule };
}

export function countOfCells(cells: Cells): number {
  let count = 0;
  for (const counts of cells.values()) count += counts.size;
  return count;
}

/** Returns whether a quarter hour of the block has too many combinations to keep all their details. */
export function needsBound(block: CellBlock): boolean {
  if (headerOf(block).cells <= keptBefore.referrer) return false;
  let current = 0;
  let cells = 0;
  let most = 0;
  scanCells(block, ({ quarter }) => {
    cells = quarter === current ? cells + 1 : 1;
    current = quarter;
    most = Math.max(most, cells);
  });
  return most > keptBefore.referrer;
}

/** Returns the cells with at most 2,600 combinations per quarter hour, plus one per kind, device, scan and country. */
export function bounded(cells: Cells): Cells {
  return new Map([...cells.entries()].map(([quarter, counts]) => [quarter, boundedCounts(counts)]));
}

export function boundedList(list: CellList): CellList {
  return list.length <= keptBefore.referrer ? list : listCells(bounded(addCellList(new Map(), list)));
}

function boundedCounts(all: Map<string, number>): Map<string, number> {
  if (all.size <= keptBefore.referrer) return all;
  const kept = new Map<string, number>();
  let rest = all;
  for (const detail of details) {
    const coarser = new Map<string, number>();
    let space = keptBefore[detail];
    for (const [combination, count] of [...rest].sort((a, b) => b[1] - a[1])) {
      // A combination that already lacks this detail belongs to a later step, and takes none of this one's space.
      if (space > 0 && !lacks(combination, detail)) {
        kept.set(combination, count);
        space--;
      } else {
        const reduced = without(combination, detail);
        addAmount(coarser, reduced, count);
      }
    }
    rest = coarser;
  }
  return new Map([...kept, ...rest]);
}

function lacks(combination: string, detail: Detail): boolean {
  return without(combination, detail) === combination;
}

function without(combination: string, detail: Detail): string {
  const [profile, country, referrer] = termsOf(combination);
  if (detail === 'referrer') return joinTerms([profile, country, omitted]);
  const dropped = detail === 'browser' ? { browser: omitted, app: omitted } : { [detail]: omitted };
  // Edits can give a link any number of destinations, so the destination is dropped with the rule.
  const route = detail === 'rule' ? country.replace(/\|.*/, `|${omitted}`) : country;
  return joinTerms([profileTerm({ ...profileOf(profile), ...dropped }), route, referrer]);
}

// SPDX-License-Identifier: Apache-2.0
// Adds up the visits of one or more click series that match a filter. Every figure comes from the same cells, so the
// total, the series and the breakdowns agree in any time zone.
import { scanCells } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock, Dictionary } from '../../../../core/links/clicks/rows/click-cells.ts';
import { kindSums } from '../../click-storage/click-series.ts';
import type { KindCounts } from '../../click-storage/click-series.ts';
import { details, omitted, profileOf, routeOf } from '../../click-storage/combinations.ts';
import type { Detail, Profile } from '../../click-storage/combinations.ts';
import { sourceOf } from '../../visitors/sources.ts';
import { DailySumsReader } from '../daily/daily-sums.ts';
import { assumedTarget, matchTarget, recordedTarget } from '../read/attribution.ts';
import type { TargetFilter } from '../read/attribution.ts';
import { anyRule, Matcher, matches } from '../read/click-filter.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import { quarterOf } from '../read/click-period.ts';
import type { Intervals, Period, Span } from '../read/click-period.ts';
import type { SeriesPart } from '../read/read-series.ts';
import { addClicks, ranked, rankedSums, sharesOf, sumOf, withRemainder } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';

export interface PeriodCounts extends KindCounts {
  /** The clicks that came from a QR code. */
  readonly scans: number;
}

export interface PeriodStats extends PeriodCounts {
  /** The people who were sent to a fallback URL. */
  readonly fallbacks: number;
  /** One point per interval, including intervals without clicks. */
  readonly series: readonly { readonly startMs: number; readonly clicks: number }[];
  readonly countries: readonly Share[];
  readonly devices: readonly Share[];
  readonly operatingSystems: readonly Share[];
  readonly browsers: readonly Share[];
  readonly apps: readonly Share[];
  readonly referrers: readonly Share[];
  readonly sources: readonly Share[];
  /** By `ruleName`. */
  readonly rules: readonly Share[];
  /** The clicks that lack each detail. */
  readonly omitted: readonly Share[];
}

export type SumsCaveat = 'utcBreakdowns' | 'roundedOffset' | 'filterIncomplete';

/** A term of the combinations, with the clicks that have it. */
interface Term {
  readonly match: number;
  clicks: number;
}

interface ProfileTerm extends Term, Profile {
  /** The figure that counts these visits, unless they are clicks. */
  readonly otherSum: 'bots' | 'previews' | 'fallbacks' | undefined;
  readonly directMatch: number;
  directClicks: number;
  readonly assumedTarget: string;
  /** A series with such clicks. */
  series: string | undefined;
}

interface TargetTerm extends Term {
  readonly name: string;
  bots: number;
  previews: number;
  scans: number;
  fallbacks: number;
}

/** The terms of a cell, from the methods of `PeriodSums` with the same names. */
export interface CellTerms {
  readonly profile: ProfileTerm;
  readonly country: Term;
  readonly referrer: Term;
  readonly target: TargetTerm;
}

interface ListedRule extends Share {
  readonly series: string;
}

interface RouteTerm {
  readonly country: Term;
  readonly destination: string;
}

type MappedTerms = readonly [readonly ProfileTerm[], readonly RouteTerm[], readonly Term[]];

/** The maximum number of referrers, sources, rules or destinations that are listed. */
export const namesMax = 100;

type TargetCounts = PeriodCounts & Pick<PeriodStats, 'fallbacks'>;

const noCounts: TargetCounts = { clicks: 0, bots: 0, previews: 0, scans: 0, fallbacks: 0 };

export class PeriodSums {
  readonly matcher: Matcher;
  readonly #period: Period;
  /** Quarter hours: the first that is read, and the bounds of the period. */
  readonly #base: number;
  readonly #first: number;
  readonly #end: number;
  readonly #byQuarter: Float64Array;
  readonly #targetFilters: ReadonlyMap<string, TargetFilter> | undefined;
  readonly #profiles = new Map<string, ProfileTerm>();
  readonly #countries = new Map<string, Term>();
  readonly #referrers = new Map<string, Term>();
  /** By series. Most series have one target, for which a map by name would cost several times as much. */
  readonly #firstTargets = new Map<string, TargetTerm>();
  readonly #otherTargets = new Map<string, Map<string, TargetTerm>>();
  readonly #direct: Term;
  readonly #mapped = new WeakMap<Dictionary, MappedTerms>();
  readonly #daily: DailySumsReader;
  readonly #unlistedBySource = new Map<string, number>();
  readonly #listedRules: ListedRule[] = [];
  /** The visits of the terms that `addTargets` has received. */
  readonly #otherCounts = { ...noCounts };
  #hasUndecided = false;

  /** `fromMs` is the start of the period, or of the previous one if that is wanted too. */
  constructor(period: Period, fromMs: number, filter: ClickFilter, targets?: ReadonlyMap<string, TargetFilter>) {
    this.#period = period;
    this.matcher = new Matcher(filter);
    this.#base = quarterOf(fromMs);
    this.#first = quarterOf(period.fromMs);
    this.#end = quarterOf(period.toMs);
    this.#byQuarter = new Float64Array(this.#end - this.#base);
    this.#daily = new DailySumsReader(period);
    this.#targetFilters = targets;
    this.#direct = this.referrer('');
  }

  add({ series, blocks, dailySums }: Omit<SeriesPart, 'allTime'>): void {
    for (const block of blocks) this.#addBlock(series, block);
    for (const sums of dailySums) this.addDailySums(sums, this.target(series, assumedTarget(omitted)));
  }

  /** Adds terms from `newTarget` to the totals, once all their cells have been added. */
  addTargets(targets: readonly TargetTerm[]): void {
    addCounts(this.#otherCounts, targets);
  }

  /** Counts clicks of a referrer that has no term of its own, because it is not among the top. */
  addUnlisted(source: string, clicks: number): void {
    addClicks(this.#unlistedBySource, source, clicks);
  }

  /** Names some of the clicks whose profile has `anyRule`. */
  listRule(rule: ListedRule): void {
    this.#listedRules.push(rule);
  }

  dailyReferrers(): readonly string[] {
    return this.#daily.shares('referrer').map(({ name }) => name);
  }

  covers(quarter: number): boolean {
    return quarter >= this.#base && quarter < this.#end;
  }

  /** The quarter hour must be covered. Returns whether the visits are matching clicks in the period. */
  addCell(quarter: number, count: number, { profile, country, referrer, target }: CellTerms): boolean {
    const isDirect = referrer === this.#direct;
    const byVisitor = Math.min(profile.match, country.match, isDirect ? profile.directMatch : referrer.match);
    // With many links, reading the target usually misses the CPU cache.
    const match = byVisitor === matches.no ? byVisitor : Math.min(byVisitor, target.match);
    if (match !== matches.yes) {
      this.#hasUndecided ||= match === matches.undecided;
      return false;
    }
    if (profile.otherSum === undefined) this.#addClicks(quarter, count, target);
    if (quarter < this.#first) return false;
    if (profile.otherSum !== undefined) {
      target[profile.otherSum] += count;
      return false;
    }
    if (profile.isScan) target.scans += count;
    if (isDirect) profile.directClicks += count;
    profile.clicks += count;
    country.clicks += count;
    referrer.clicks += count;
    return true;
  }

  profile(term: string): ProfileTerm {
    return this.#profiles.get(term) ?? added(this.#profiles, term, profileTermOf(profileOf(term), this.matcher));
  }

  country(term: string): Term {
    return this.#countries.get(term) ?? added(this.#countries, term, { match: this.matcher.country(term), clicks: 0 });
  }

  referrer(term: string): Term {
    return this.#referrers.get(term) ?? added(this.#referrers, term, { match: this.matcher.referrer(term), clicks: 0 });
  }

  target(series: string, name: string): TargetTerm {
    const first = this.#firstTargets.get(series) ?? added(this.#firstTargets, series, this.#newTarget(series, name));
    if (first.name === name) return first;
    const others = this.#otherTargets.get(series) ?? added(this.#otherTargets, series, new Map<string, TargetTerm>());
    return others.get(name) ?? added(others, name, this.#newTarget(series, name));
  }

  #newTarget(series: string, name: string): TargetTerm {
    return newTarget(this.#targetFilters?.get(series), name);
  }

  addDailySums(sums: SeriesPart['dailySums'][number], target: TargetTerm): void {
    const match = Math.min(target.match, this.matcher.isEmpty ? matches.yes : matches.undecided);
    this.#hasUndecided ||= match === matches.undecided;
    if (match !== matches.yes) return;
    this.#daily.add(sums, target, (quarter, clicks) => {
      if (this.covers(quarter)) this.#addClicks(quarter, clicks, target);
    });
  }

  #addBlock(series: string, block: CellBlock): void {
    const [profiles, routes, referrers] = this.#termsOf(block.dictionary);
    scanCells(block, (cell) => {
      const { quarter, count } = cell;
      const profile = profiles[cell.profile];
      const route = routes[cell.country];
      const referrer = referrers[cell.referrer];
      if (profile === undefined || route === undefined || referrer === undefined) return;
      const { country, destination } = route;
      if (!this.covers(quarter) || this.matcher.precedesTest(quarter, destination)) return;
      const target = this.target(series, recordedTarget(destination, profile.rule) || profile.assumedTarget);
      if (this.addCell(quarter, count, { profile, country, referrer, target })) profile.series ??= series;
    });
  }

  #addClicks(quarter: number, clicks: number, target: TargetTerm): void {
    this.#byQuarter[quarter - this.#base] = (this.#byQuarter[quarter - this.#base] ?? 0) + clicks;
    if (quarter >= this.#first) target.clicks += clicks;
  }

  #termsOf(dictionary: Dictionary): MappedTerms {
    const mapped = this.#mapped.get(dictionary) ?? [
      dictionary[0].map((term) => this.profile(term)),
      dictionary[1].map(routeOf).map(({ country, destination }) => ({ country: this.country(country), destination })),
      dictionary[2].map((term) => this.referrer(term)),
    ];
    this.#mapped.set(dictionary, mapped);
    return mapped;
  }

  /** Returns the visits of these series in the period, plus `others`. */
  countsOf(series: Iterable<string>, others: TargetCounts = noCounts): TargetCounts {
    const counts = { ...others };
    for (const one of series) addCounts(counts, this.targetsOf(one));
    return counts;
  }

  /** Returns, for each rule with clicks, one series in which it matched. */
  seriesByRule(): ReadonlyMap<string, string> {
    const own = [...this.#profiles.values()].flatMap(({ rule, series }) =>
      rule && series ? { name: rule, series } : [],
    );
    return new Map([...own, ...this.#listedRules].map(({ name, series }) => [name, series]));
  }

  /** Returns the clicks of a series by target. It also lists the targets whose visits did not match. */
  targetsOf(series: string): readonly Readonly<TargetTerm>[] {
    const first = this.#firstTargets.get(series);
    if (first === undefined) return [];
    const others = this.#otherTargets.get(series);
    return others === undefined ? [first] : [first, ...others.values()];
  }

  seriesOf({ starts, toMs }: Intervals): PeriodStats['series'] {
    return starts.map((startMs, i) => ({
      startMs,
      clicks: this.#clicksIn({ fromMs: startMs, toMs: starts[i + 1] ?? toMs }),
    }));
  }

  #clicksIn({ fromMs, toMs }: Span): number {
    let clicks = 0;
    for (let quarter = quarterOf(fromMs); quarter < quarterOf(toMs); quarter++)
      clicks += this.#byQuarter[quarter - this.#base] ?? 0;
    return clicks;
  }

  #named(rules: readonly Share[]): readonly Share[] {
    const unnamed = sumOf(rules.filter(({ name }) => name === anyRule));
    return [...rules.filter(({ name }) => name !== anyRule), ...withRemainder(this.#listedRules, 'other', unnamed)];
  }

  stats(maxNames = namesMax): PeriodStats & { readonly caveats: readonly SumsCaveat[] } {
    const daily = this.#daily;
    const profiles = [...this.#profiles.values()];
    const listOf = (terms: ReadonlyMap<string, Term>): Share[] =>
      [...terms].map(([name, { clicks }]) => ({ name, clicks }));
    const byField = (field: 'device' | 'os' | 'browser' | 'app' | 'rule'): Share[] =>
      profiles.map((profile) => ({ name: profile[field], clicks: profile.clicks }));
    const stored: Readonly<Record<Detail, readonly Share[]>> = {
      referrer: [...listOf(this.#referrers), ...daily.shares('referrer')],
      browser: [...byField('browser'), ...daily.shares('browser')],
      os: [...byField('os'), { name: omitted, clicks: daily.clicks }],
      rule: [...this.#named(byField('rule')), { name: omitted, clicks: daily.clicks }],
    };
    // Daily sums cover whole UTC days, which can exceed the period.
    const total = sumOf(profiles) + daily.clicks;
    const known = (shares: readonly Share[], rest = 'unknown'): readonly Share[] =>
      withRemainder(
        sharesOf(shares, (name) => (name === '' || name === omitted ? rest : name)),
        rest,
        total,
      );
    const top = (
      shares: readonly Share[],
      none: string,
      nameOf: (name: string) => string = String,
    ): readonly Share[] => {
      const named = sharesOf(shares, (name) => (name === omitted ? 'other' : nameOf(name))).filter(
        ({ name }) => name !== '',
      );
      const listed = named.filter(({ name }) => name !== 'other').slice(0, maxNames);
      return withRemainder(withRemainder(listed, 'other', sumOf(named)), none, total);
    };
    const inApps = profiles.map(({ app, directClicks }) => ({ name: app, clicks: directClicks }));
    const unlisted = rankedSums(this.#unlistedBySource);
    const lacking = ranked(
      details.flatMap((name) =>
        sharesOf(
          stored[name].filter((one) => one.name === omitted),
          () => name,
        ),
      ),
    );
    const applies: Readonly<Record<SumsCaveat, boolean>> = {
      utcBreakdowns: daily.exceedsPeriod,
      roundedOffset: daily.isRounded,
      filterIncomplete: this.#hasUndecided,
    };
    return {
      ...this.countsOf(this.#firstTargets.keys(), this.#otherCounts),
      series: this.seriesOf(this.#period),
      countries: known([...listOf(this.#countries), ...daily.shares('country')]),
      devices: known([...byField('device'), ...daily.shares('device')]),
      operatingSystems: known(stored.os),
      browsers: known(stored.browser),
      apps: known(byField('app'), 'none'),
      referrers: top([...stored.referrer, { name: 'other', clicks: sumOf(unlisted) }], 'direct'),
      sources: top([...stored.referrer, ...unlisted, ...inApps], 'direct', sourceOf),
      rules: top(stored.rule, 'none'),
      omitted: lacking,
      caveats: (Object.keys(applies) as SumsCaveat[]).filter((caveat) => applies[caveat]),
    };
  }
}

export function newTarget(filter: TargetFilter | undefined, name: string): TargetTerm {
  return { name, match: matchTarget(filter, name), clicks: 0, bots: 0, previews: 0, scans: 0, fallbacks: 0 };
}

function addCounts(counts: Record<keyof TargetCounts, number>, targets: readonly TargetCounts[]): void {
  for (const target of targets) {
    counts.clicks += target.clicks;
    counts.bots += target.bots;
    counts.previews += target.previews;
    counts.scans += target.scans;
    counts.fallbacks += target.fallbacks;
  }
}

/** Lists every field, because V8 can give each result of a spread its own shape, which slows down `addCell`. */
function profileTermOf(profile: Profile, matcher: Matcher): ProfileTerm {
  const { kind, device, os, browser, app, isScan, rule } = profile;
  return {
    kind,
    device,
    os,
    browser,
    app,
    isScan,
    rule,
    otherSum: kind === 'person' ? undefined : kindSums[kind],
    match: matcher.profile(profile),
    directMatch: matcher.direct(profile),
    clicks: 0,
    directClicks: 0,
    assumedTarget: assumedTarget(rule),
    series: undefined,
  };
}

function added<T>(known: Map<string, T>, name: string, term: T): T {
  known.set(name, term);
  return term;
}

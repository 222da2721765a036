// SPDX-License-Identifier: Apache-2.0
// Decides whether a combination matches the filters of a query. A filter accepts the names that its breakdown shows.
import { linkUrlSeparator, omitted, quarterMs, ruleIdOf, ruleName } from '../../click-storage/combinations.ts';
import type { Profile } from '../../click-storage/combinations.ts';
import { sourceOf } from '../../visitors/sources.ts';

/** A visit must match every filter, and any of a filter's values. */
export interface ClickFilter {
  readonly country?: readonly string[] | undefined;
  readonly device?: readonly string[] | undefined;
  readonly os?: readonly string[] | undefined;
  readonly browser?: readonly string[] | undefined;
  readonly referrer?: readonly string[] | undefined;
  readonly source?: readonly string[] | undefined;
  readonly rule?: readonly string[] | undefined;
  readonly scan?: boolean | undefined;
  /** When the link's A/B test started, in milliseconds since the Unix epoch. */
  readonly testStart?: number | undefined;
}

/** The result of several conditions is their minimum. `undecided` means that a required detail was not stored. */
export const matches = { no: 0, undecided: 1, yes: 2 } as const;

/** The rule of a profile that stands for all rules. The code that counts its visits must test the rule of each. */
export const anyRule = 'rule-';

export class Matcher {
  readonly isEmpty: boolean;
  readonly #scan: boolean | undefined;
  /** In quarter hours, with a fraction. */
  readonly #testStart: number;
  readonly #names: ReadonlyMap<string, ReadonlySet<string>>;

  constructor({ country, device, os, browser, referrer, source, rule, scan, testStart }: ClickFilter) {
    const lists = {
      country,
      device,
      os,
      browser,
      referrer: referrer?.map((name) => name.replace(/^www\./i, '')),
      source,
      rule: rule?.flatMap((name) => [name, ...[name, URL.parse(name)?.href ?? name].map(ruleIdOf).map(ruleName)]),
    };
    const given = Object.entries(lists).filter(([, names = []]) => names.length > 0);
    this.#names = new Map(given.map(([field, names]) => [field, new Set(names?.map((name) => name.toLowerCase()))]));
    this.#scan = scan;
    this.#testStart = (testStart ?? 0) / quarterMs;
    this.isEmpty = given.length === 0 && scan === undefined && testStart === undefined;
  }

  has(field: keyof ClickFilter): boolean {
    return this.#names.has(field);
  }

  /** Within the test's first quarter hour, its visits are those that recorded the link's own URL too. */
  precedesTest(quarter: number, destination: string): boolean {
    return quarter < this.#testStart && (quarter + 1 <= this.#testStart || !destination.includes(linkUrlSeparator));
  }

  profile({ device, os, browser, rule, isScan }: Profile): number {
    return Math.min(
      (this.#scan ?? isScan) === isScan ? matches.yes : matches.no,
      this.#match('device', device || 'unknown'),
      this.#match('os', os || 'unknown'),
      this.#match('browser', browser || 'unknown'),
      rule === anyRule ? matches.yes : this.rule(rule),
    );
  }

  rule(name: string): number {
    return this.#match('rule', name || 'none');
  }

  country(country: string): number {
    return this.#match('country', country || 'unknown');
  }

  /** For a visit with a referrer. */
  referrer(host: string): number {
    const source = sourceOf(host);
    return Math.min(
      Math.max(this.#match('referrer', host), this.#match('referrer', source)),
      this.#match('source', source),
    );
  }

  /** For a visit without a referrer, whose source is its app, if any. */
  direct({ app }: Profile): number {
    const source = app || 'direct';
    return Math.min(
      Math.max(this.#match('referrer', 'direct'), this.#match('referrer', source)),
      this.#match('source', source),
    );
  }

  #match(field: keyof ClickFilter, name: string): number {
    const names = this.#names.get(field);
    if (names === undefined || names.has(name.toLowerCase())) return matches.yes;
    return name === omitted ? matches.undecided : matches.no;
  }
}

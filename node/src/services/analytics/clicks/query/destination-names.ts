// SPDX-License-Identifier: Apache-2.0
// Finds the URLs of destinations and rules, which statistics store only as IDs. A removed rule that is not among the
// former destinations of its link is looked up in the link's history.
import { ServiceError } from '@shortlink/common/errors.ts';
import { clickedUrlsOf } from '@shortlink/common/links/link-destinations.ts';
import type { Link } from '../../../../core/links/rows/link.ts';
import { shortened } from '../../../../ports/deadline.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { omitted, ruleIdOf, ruleName } from '../../click-storage/combinations.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { destinationName, idOfUrl } from '../read/attribution.ts';
import type { ClickOptions, SelectionDependencies } from './link-selection.ts';

const historiesAtOnce = 50;

type Dependencies = Pick<SelectionDependencies, 'links' | 'clock'>;

export interface Named {
  /** A URL if it is known, and the caller may see it. */
  readonly name: string;
  /** Set if none of the links has the rule or destination now. */
  readonly former?: true;
}

export interface DestinationNames {
  /** Takes a `ruleName`. */
  rule(name: string): Named;
  /** Takes a result of `idOfTarget`. */
  destination(id: string): Named;
}

/** `seriesByRule` has, for each `ruleName` that will be looked up, a series in which it matched. */
export async function destinationNames(
  dependencies: Dependencies,
  links: readonly AttributedLink[],
  seriesByRule: Iterable<readonly [string, string]>,
  options: ClickOptions,
): Promise<DestinationNames> {
  const current = new Set(links.flatMap(clickedUrlsOf));
  const currentRules = new Set(ruleUrlsOf(links).map((url) => ruleName(ruleIdOf(url))));
  const urls = new Map<string, string>();
  const add = (more: Iterable<string>): void => {
    for (const url of more) urls.set(idOfUrl(url), url);
  };
  const urlOfRule = (name: string): string | undefined => urls.get(name.replace('rule-', ''));
  add(current);
  if (options.mayReadHistory === true) {
    add(links.flatMap(({ formerUrls = [] }) => formerUrls));
    const series = [...seriesByRule].flatMap(([name, one]) =>
      isRule(name) && urlOfRule(name) === undefined ? one : [],
    );
    add(ruleUrlsOf(await versionsOf(dependencies, series, options)));
  }
  return {
    rule: (name) => ({
      name: urlOfRule(name) ?? name,
      ...(isRule(name) && !currentRules.has(name) && { former: true }),
    }),
    destination(id) {
      if (id === omitted) return { name: 'other' };
      const name = urls.get(id) ?? destinationName(id);
      return current.has(name) ? { name } : { name, former: true };
    },
  };
}

function isRule(name: string): boolean {
  return name.startsWith('rule-');
}

function ruleUrlsOf(links: readonly Link[]): string[] {
  return links.flatMap(({ rules = [] }) => rules.map(({ url }) => url));
}

/** Returns the versions of the links that have these series. It skips unreadable histories. */
async function versionsOf(
  { links, clock }: Dependencies,
  series: readonly string[],
  options: ClickOptions,
): Promise<Link[]> {
  const codes = [...new Set(series.flatMap((one) => linkOfSeries(one)?.code ?? []))];
  const versions: Link[] = [];
  while (codes.length > 0) {
    // Statistics must stay readable without a quorum.
    const reading = { ...shortened(clock, options, { share: 1 / 2 }), consistency: 'stale' } as const;
    const reads = codes
      .splice(0, historiesAtOnce)
      .map(async (one) => links.history(one, reading).catch(asServiceError));
    for (const history of await Promise.all(reads))
      if (!(history instanceof ServiceError)) versions.push(...history.map(({ link }) => link));
  }
  return versions;
}

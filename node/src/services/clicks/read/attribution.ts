// SPDX-License-Identifier: Apache-2.0
// Attributes visits to destinations and UTM values. A visit's target is the ID of the destination that it recorded,
// whose URL is among the current and former destinations of its link. A visit that recorded none has an assumed target:
// it belongs to its rule or else the link's current URL, and has the UTM values of that current URL.
import { clickedUrlsOf } from '@shortlink/common/link-destinations.ts';
import { byUtmField, matchesUtm, selectsUtm, utmOf } from '../../../ports/utm-values.ts';
import type { UtmSelector, UtmValues } from '../../../ports/utm-values.ts';
import { hexId, omitted, ruleIdOf } from '../../click-storage/combinations.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { matches } from './click-filter.ts';

export interface TargetSelector extends UtmSelector {
  /** URLs, or results of `destinationName`. A visit must have one of them. */
  readonly destination?: readonly string[] | undefined;
}

/** Decides which targets of one link a query counts. It can be cloned. */
export interface TargetFilter {
  readonly currentId: string;
  /** Whether each known destination has the selected UTM values, by ID. Undefined if none are selected. */
  readonly hasUtm: ReadonlyMap<string, boolean> | undefined;
  readonly wantedIds: ReadonlySet<string> | undefined;
}

const assumedPrefix = '?';

/** `rule` is a `ruleName`, or `omitted`. */
export function assumedTarget(rule: string): string {
  return assumedPrefix + rule.replace('rule-', '');
}

export function isAssumed(target: string): boolean {
  return target.startsWith(assumedPrefix);
}

export function idOfUrl(url: string): string {
  return hexId(ruleIdOf(url));
}

/** Stands for a destination whose URL is no longer kept, or is hidden from the caller. */
export function destinationName(id: string): string {
  return `destination-${id}`;
}

/** Returns the ID of a target's destination, or `omitted`. */
export function idOfTarget(target: string, currentId: string): string {
  return isAssumed(target) ? target.slice(assumedPrefix.length) || currentId : target;
}

/** Returns the former and current destinations of a link. */
export function urlsOf(link: AttributedLink): string[] {
  return [...(link.formerUrls ?? []), ...clickedUrlsOf(link)];
}

/** Returns a function that finds the UTM values of a link's targets. They are `(unknown)` if the URL is not kept. */
export function utmOfTargets(link: AttributedLink): (target: string) => UtmValues {
  const urls = new Map(urlsOf(link).map((url) => [idOfUrl(url), url]));
  return (target) => {
    const url = isAssumed(target) ? link.url : urls.get(target);
    return url === undefined ? byUtmField(() => '(unknown)') : utmOf(url);
  };
}

export function selectsTargets(selector: TargetSelector): boolean {
  return selectsUtm(selector) || (selector.destination ?? []).length > 0;
}

/** Returns the filter of each link's series, or undefined if all targets count. */
export function targetFilters(
  selector: TargetSelector,
  links: readonly AttributedLink[],
): ReadonlyMap<string, TargetFilter> | undefined {
  if (!selectsTargets(selector)) return undefined;
  const ids = (selector.destination ?? []).flatMap(
    (name) => /^destination-([\da-f]{8})$/.exec(name)?.[1] ?? [name, URL.parse(name)?.href ?? name].map(idOfUrl),
  );
  const wantedIds = ids.length === 0 ? undefined : new Set(ids);
  const filterOf = (link: AttributedLink): TargetFilter => ({
    currentId: idOfUrl(link.url),
    hasUtm: selectsUtm(selector)
      ? new Map(urlsOf(link).map((url) => [idOfUrl(url), matchesUtm(url, selector)]))
      : undefined,
    wantedIds,
  });
  return new Map(links.map((link) => [linkSeries(link), filterOf(link)]));
}

/** Returns one of `matches`. */
export function matchTarget(filter: TargetFilter | undefined, target: string): number {
  if (filter === undefined) return matches.yes;
  const { currentId, hasUtm, wantedIds } = filter;
  const id = idOfTarget(target, currentId);
  const results = [
    hasUtm === undefined || hasUtm.get(isAssumed(target) ? currentId : id),
    wantedIds === undefined || (id === omitted ? undefined : wantedIds.has(id)),
  ];
  if (results.includes(false)) return matches.no;
  return results.includes(undefined) ? matches.undecided : matches.yes;
}

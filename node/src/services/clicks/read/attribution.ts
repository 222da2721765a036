// SPDX-License-Identifier: Apache-2.0
// Attributes visits to destinations and UTM values. A visit's target is the ID of the destination that it recorded,
// whose URL is among the current and former destinations of its link. A visit that recorded none has an assumed target:
// it belongs to its rule or else the link's current URL, and has the UTM values of that current URL.
//
// A rule or template without UTM values inherits those of the link's own URL, whose ID follows that of the destination
// in the target. Feature level 7 did not record that ID, so its visits inherit from the current URL.
import { clickedUrlsOf } from '@shortlink/common/link-destinations.ts';
import { hasPlaceholder } from '@shortlink/common/url-template.ts';
import { byUtmField, matchesUtm, selectsUtm, utmOf, utmPhrases } from '../../../ports/utm-values.ts';
import type { UtmSelector, UtmValues } from '../../../ports/utm-values.ts';
import { hexId, linkUrlSeparator, omitted, ruleIdOf } from '../../click-storage/combinations.ts';
import { wasEdited } from '../../click-storage/former-urls.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { matches } from './click-filter.ts';

export interface TargetSelector extends UtmSelector {
  /** URLs, or results of `destinationName`. A visit must have one of them. */
  readonly destination?: readonly string[] | undefined;
}

/** The IDs that decide from which URL each target of a link takes its UTM values. */
interface UtmSources {
  readonly currentId: string;
  /** The known destinations without UTM values. */
  readonly untaggedIds: ReadonlySet<string>;
  readonly templateIds: ReadonlySet<string>;
}

/** Decides which targets of one link a query counts. It can be cloned. */
export interface TargetFilter extends UtmSources {
  /** Whether each known destination has the selected UTM values, by ID. Undefined if none are selected. */
  readonly hasUtm: ReadonlyMap<string, boolean> | undefined;
  readonly wantedIds: ReadonlySet<string> | undefined;
}

const assumedPrefix = '?';

/** `rule` is a `ruleName`, or `omitted`. */
export function assumedTarget(rule: string): string {
  return assumedPrefix + rule.replace('rule-', '');
}

/** Marks the visit of a rule that recorded no link URL with an empty ID. Returns '' if it recorded no destination. */
export function recordedTarget(destination: string, rule: string): string {
  if (destination === '' || destination === omitted) return destination;
  const lacksLinkUrl = rule !== '' && !destination.includes(linkUrlSeparator);
  return lacksLinkUrl ? destination + linkUrlSeparator : destination;
}

function isAssumed(target: string): boolean {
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
  if (isAssumed(target)) return target.slice(assumedPrefix.length) || currentId;
  const [id = target] = target.split(linkUrlSeparator);
  return id;
}

/** Returns the former and current destinations of a link. */
export function urlsOf(link: AttributedLink): string[] {
  return [...(link.formerUrls ?? []), ...clickedUrlsOf(link)];
}

function isTagged(url: string): boolean {
  return utmPhrases(utmOf(url)).length > 0;
}

/** Returns the URLs whose UTM values a visit may have. After an edit, any destination may have been the link's URL. */
export function utmUrlsOf(link: AttributedLink): string[] {
  return urlsOf(link).filter((url) => url === link.url || wasEdited(link) || isTagged(url));
}

function utmSourcesOf(link: AttributedLink): UtmSources {
  const urls = urlsOf(link);
  const isTemplate = (url: string): boolean => url !== link.url && (url === link.urlTemplate || hasPlaceholder(url));
  return {
    currentId: idOfUrl(link.url),
    untaggedIds: new Set(urls.filter((url) => !isTagged(url)).map(idOfUrl)),
    templateIds: new Set(urls.filter(isTemplate).map(idOfUrl)),
  };
}

/** Returns the ID of the URL that has the UTM values of a target, or undefined if the visit did not record it. */
function recordedUtmId(target: string, { untaggedIds, templateIds }: UtmSources): string | undefined {
  if (isAssumed(target)) return undefined;
  const [id = target, linkUrlId] = target.split(linkUrlSeparator);
  const inherits = untaggedIds.has(id) && (linkUrlId !== undefined || templateIds.has(id));
  return inherits ? linkUrlId || undefined : id;
}

/** Returns a function that reports whether the link's current URL stands in for what a target did not record. */
export function assumesUtm(link: AttributedLink): (target: string) => boolean {
  const sources = utmSourcesOf(link);
  const hasHadUtm = urlsOf(link).some(isTagged);
  return (target) => isAssumed(target) || (hasHadUtm && recordedUtmId(target, sources) === undefined);
}

/** Returns a function that finds the UTM values of a link's targets. They are `(unknown)` if the URL is not kept. */
export function utmOfTargets(link: AttributedLink): (target: string) => UtmValues {
  const urls = new Map(urlsOf(link).map((url) => [idOfUrl(url), url]));
  const sources = utmSourcesOf(link);
  return (target) => {
    const url = urls.get(recordedUtmId(target, sources) ?? sources.currentId);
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
    ...utmSourcesOf(link),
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
    hasUtm === undefined || hasUtm.get(recordedUtmId(target, filter) ?? currentId),
    wantedIds === undefined || (id === omitted ? undefined : wantedIds.has(id)),
  ];
  if (results.includes(false)) return matches.no;
  return results.includes(undefined) ? matches.undecided : matches.yes;
}

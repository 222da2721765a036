// SPDX-License-Identifier: Apache-2.0
// Attributes visits to destinations and UTM values. A visit's target is the ID of the destination that it recorded,
// whose URL is among the current and former destinations of its link. A visit that recorded none has an assumed target:
// it belongs to its rule or else the link's current URL, and has the UTM values of that current URL.
//
// A rule or template without UTM values inherits those of the link's own URL, whose ID follows that of the destination
// in the target. A visit that lacks that ID inherits from the current URL.
import { clickedUrlsOf } from '@shortlink/common/links/link-destinations.ts';
import { hasPlaceholder } from '@shortlink/common/links/url-template.ts';
import { byUtmField, selectsUtm, utmFields, utmMatcher, utmOf } from '../../../../ports/utm-values.ts';
import type { UtmSelector, UtmValues } from '../../../../ports/utm-values.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { hexId, linkUrlSeparator, omitted, ruleIdOf } from '../../click-storage/combinations.ts';
import { wasEdited } from '../../click-storage/former-urls.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { matches } from './click-filter.ts';

export interface TargetSelector extends UtmSelector {
  /** URLs, or results of `destinationName`. A visit must have one of them. */
  readonly destination?: readonly string[] | undefined;
}

/** The IDs that decide from which URL each target of a link takes its UTM values. */
interface UtmSources {
  readonly currentId: string;
  /** The known destinations without UTM values. */
  readonly untaggedIds: readonly string[];
  readonly templateIds: readonly string[];
}

/** Decides which targets of one link a query counts. It can be cloned. */
export interface TargetFilter extends UtmSources {
  /** Whether each known destination has the selected UTM values, by ID. Undefined if none are selected. */
  readonly hasUtm: ReadonlyMap<string, boolean> | undefined;
  readonly wantedIds: ReadonlySet<string> | undefined;
}

interface Destination {
  readonly url: string;
  readonly id: string;
  readonly utm: UtmValues;
}

const assumedPrefix = '?';
/** The click index keeps its links, so their URLs are parsed once instead of for every report. */
const parsedDestinations = new WeakMap<AttributedLink, readonly Destination[]>();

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
  const end = target.indexOf(linkUrlSeparator);
  return end === -1 ? target : target.slice(0, end);
}

/** Returns the former and current destinations of a link. */
export function urlsOf(link: AttributedLink): string[] {
  return [...(link.formerUrls ?? []), ...clickedUrlsOf(link)];
}

/** Like `urlsOf`, with the ID and UTM values of each URL. */
export function destinationsOfLink(link: AttributedLink): readonly Destination[] {
  let destinations = parsedDestinations.get(link);
  if (destinations === undefined) {
    destinations = urlsOf(link).map((url) => ({ url, id: idOfUrl(url), utm: utmOf(url) }));
    parsedDestinations.set(link, destinations);
  }
  return destinations;
}

export function currentIdOf(link: AttributedLink): string {
  return destinationsOfLink(link).find(({ url }) => url === link.url)?.id ?? idOfUrl(link.url);
}

function isTagged({ utm }: Destination): boolean {
  return utmFields.some((field) => utm[field] !== 'none');
}

/** Returns the UTM values that a visit may have. After an edit, any destination may have been the link's URL. */
export function utmValuesOf(link: AttributedLink): UtmValues[] {
  const sources = destinationsOfLink(link).filter((one) => one.url === link.url || wasEdited(link) || isTagged(one));
  return sources.map(({ utm }) => utm);
}

function utmSourcesOf(link: AttributedLink): UtmSources {
  const destinations = destinationsOfLink(link);
  const isTemplate = ({ url }: Destination): boolean =>
    url !== link.url && (url === link.urlTemplate || hasPlaceholder(url));
  return {
    currentId: currentIdOf(link),
    untaggedIds: destinations.filter((one) => !isTagged(one)).map(({ id }) => id),
    templateIds: destinations.filter(isTemplate).map(({ id }) => id),
  };
}

/** Returns the ID of the URL that has the UTM values of a target, or undefined if the visit did not record it. */
function recordedUtmId(target: string, { untaggedIds, templateIds }: UtmSources): string | undefined {
  if (isAssumed(target)) return undefined;
  const [id = target, linkUrlId] = target.split(linkUrlSeparator);
  const inherits = untaggedIds.includes(id) && (linkUrlId !== undefined || templateIds.includes(id));
  return inherits ? linkUrlId || undefined : id;
}

/** Returns a function that reports whether the link's current URL stands in for what a target did not record. */
export function assumesUtm(link: AttributedLink): (target: string) => boolean {
  const sources = utmSourcesOf(link);
  const hasHadUtm = destinationsOfLink(link).some(isTagged);
  return (target) => isAssumed(target) || (hasHadUtm && recordedUtmId(target, sources) === undefined);
}

/** Returns a function that finds the UTM values of a link's targets. They are `(unknown)` if the URL is not kept. */
export function utmOfTargets(link: AttributedLink): (target: string) => UtmValues {
  const destinations = destinationsOfLink(link);
  let sources: UtmSources | undefined;
  return (target) => {
    if (destinations.length === 1 && destinations[0]?.id === target) return destinations[0].utm;
    sources ??= utmSourcesOf(link);
    const id = recordedUtmId(target, sources) ?? sources.currentId;
    return destinations.findLast((one) => one.id === id)?.utm ?? byUtmField(() => '(unknown)');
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
  const isSelected = utmMatcher(selector);
  const filterOf = (link: AttributedLink): TargetFilter => ({
    ...utmSourcesOf(link),
    hasUtm: selectsUtm(selector)
      ? new Map(destinationsOfLink(link).map(({ id, utm }) => [id, isSelected(utm)]))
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

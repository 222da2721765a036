// SPDX-License-Identifier: Apache-2.0
// Attributes visits to destinations and UTM values. A visit's target is the ID of the destination that it recorded,
// whose URL is among the current and former destinations of its link. A visit that recorded none has an assumed target:
// it belongs to its rule or else the link's current URL, and has the UTM values of that current URL.
//
// A rule or template without UTM values inherits those of the link's own URL, whose ID follows that of the destination
// in the target. A visit that lacks that ID inherits from the current URL.
import { clickedUrlsOf } from '@shortlink/common/links/link-destinations.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import { hasPlaceholder } from '@shortlink/common/links/url-template.ts';
import { mayHaveDropped } from '../../../../core/links/rows/former-destinations.ts';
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

/** Decides which targets of one link a query counts. It can be cloned. */
export interface TargetFilter {
  readonly link: LinkFacts;
  /** Whether each destination of the link has the selected UTM values. Undefined if none are selected. */
  readonly hasUtm: readonly boolean[] | undefined;
  readonly wantedIds: ReadonlySet<string> | undefined;
}

/** The ways in which a link can use a URL. Each is a bit. */
export const destinationUses = { former: 1, current: 2, rule: 4, template: 8 } as const;

export interface Destination {
  readonly id: string;
  readonly utm: UtmValues;
  readonly uses: number;
}

/** What attributing and grouping the clicks of a link needs. It has no URLs, so that the click index stays small. */
export interface LinkFacts {
  readonly tags: readonly string[];
  readonly imported: number;
  readonly isEdited: boolean;
  /** Whether the link may have had more former destinations than it keeps. */
  readonly lacksDestinations: boolean;
  /** The ID of the link's own URL. */
  readonly currentId: string;
  readonly destinations: readonly Destination[];
}

const assumedPrefix = '?';
const knownFacts = new WeakMap<AttributedLink, LinkFacts>();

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

/** Parses the URLs of a link only once. */
export function factsOf(link: AttributedLink): LinkFacts {
  let facts = knownFacts.get(link);
  if (facts === undefined) {
    const current = clickedUrlsOf(link);
    const usesOf = (url: string): number =>
      (current.includes(url) ? destinationUses.current : destinationUses.former) |
      (link.rules?.some((rule) => rule.url === url) === true ? destinationUses.rule : 0) |
      (url !== link.url && (url === link.urlTemplate || hasPlaceholder(url)) ? destinationUses.template : 0);
    facts = {
      tags: link.tags ?? [],
      imported: importedClicks(link),
      isEdited: wasEdited(link),
      lacksDestinations: mayHaveDropped(link.formerUrls ?? []),
      currentId: idOfUrl(link.url),
      destinations: urlsOf(link).map((url) => ({ id: idOfUrl(url), utm: utmOf(url), uses: usesOf(url) })),
    };
    knownFacts.set(link, facts);
  }
  return facts;
}

function isTagged({ utm }: Destination): boolean {
  return utmFields.some((field) => utm[field] !== 'none');
}

/** Returns the UTM values that a visit may have. After an edit, any destination may have been the link's URL. */
export function utmValuesOf({ destinations, currentId, isEdited }: LinkFacts): UtmValues[] {
  return destinations.filter((one) => one.id === currentId || isEdited || isTagged(one)).map(({ utm }) => utm);
}

/** Returns the ID of the URL that has the UTM values of a target, or undefined if the visit did not record it. */
function recordedUtmId(target: string, { destinations }: LinkFacts): string | undefined {
  if (isAssumed(target)) return undefined;
  const id = idOfTarget(target, '');
  const linkUrlId = id === target ? undefined : target.slice(id.length + linkUrlSeparator.length);
  const inherits = destinations.some(
    (one) =>
      one.id === id && (linkUrlId !== undefined || (one.uses & destinationUses.template) !== 0) && !isTagged(one),
  );
  return inherits ? linkUrlId || undefined : id;
}

/** Returns whether the link's current URL stands in for what a target did not record. */
export function assumesUtm(link: LinkFacts, target: string): boolean {
  return isAssumed(target) || (link.destinations.some(isTagged) && recordedUtmId(target, link) === undefined);
}

/** Returns the position of the destination that has the UTM values of a target, or -1 if its URL is not kept. */
function utmSourceOf(link: LinkFacts, target: string): number {
  const { destinations, currentId } = link;
  if (destinations.length === 1 && target === currentId) return 0;
  const id = recordedUtmId(target, link) ?? currentId;
  return destinations.findLastIndex((one) => one.id === id);
}

export function utmOfTarget(link: LinkFacts, target: string): UtmValues {
  return link.destinations[utmSourceOf(link, target)]?.utm ?? byUtmField(() => '(unknown)');
}

export function selectsTargets(selector: TargetSelector): boolean {
  return selectsUtm(selector) || (selector.destination ?? []).length > 0;
}

/** Returns the filter of each link's series, or undefined if all targets count. */
export function targetFilters(
  selector: TargetSelector,
  links: readonly AttributedLink[],
): ReadonlyMap<string, TargetFilter> | undefined {
  const filterOf = targetFilterOf(selector);
  return filterOf && new Map(links.map((link) => [linkSeries(link), filterOf(factsOf(link))]));
}

/** Returns a function that creates the filter of a link, or undefined if all targets count. */
export function targetFilterOf(selector: TargetSelector): ((link: LinkFacts) => TargetFilter) | undefined {
  if (!selectsTargets(selector)) return undefined;
  const wantedIds = wantedIdsOf(selector);
  const isSelected = selectsUtm(selector) ? utmMatcher(selector) : undefined;
  return (link) => ({ link, hasUtm: isSelected && link.destinations.map(({ utm }) => isSelected(utm)), wantedIds });
}

/** Returns undefined if all destinations count. */
export function wantedIdsOf({ destination = [] }: TargetSelector): ReadonlySet<string> | undefined {
  const ids = destination.flatMap(
    (name) => /^destination-([\da-f]{8})$/.exec(name)?.[1] ?? [name, URL.parse(name)?.href ?? name].map(idOfUrl),
  );
  return ids.length === 0 ? undefined : new Set(ids);
}

/** Returns one of `matches`. */
export function matchTarget(filter: TargetFilter | undefined, target: string): number {
  if (filter === undefined) return matches.yes;
  const { link, hasUtm, wantedIds } = filter;
  const id = idOfTarget(target, link.currentId);
  const results = [
    hasUtm === undefined || hasUtm[utmSourceOf(link, target)],
    wantedIds === undefined || (id === omitted ? undefined : wantedIds.has(id)),
  ];
  if (results.includes(false)) return matches.no;
  return results.includes(undefined) ? matches.undecided : matches.yes;
}

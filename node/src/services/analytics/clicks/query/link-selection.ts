// SPDX-License-Identifier: Apache-2.0
// Finds the links that a query selects. Tags, domains and campaigns have no series of their own, because links can
// change. Their statistics are therefore computed from the series of links: those that have the tag or domain now, and
// those that have ever had the campaign.
import { ServiceError } from '@shortlink/common/errors.ts';
import { normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../../../core/links/rows/link.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { shortened } from '../../../../ports/deadline.ts';
import type { CallOptions, ReadOptions, Shards } from '../../../../ports/shards.ts';
import { normalizeUtm, selectsUtm, utmFields, utmMatcher, utmPhrases } from '../../../../ports/utm-values.ts';
import { targetCodeOf } from '../../../links/aliases/alias-targets.ts';
import { checkCreatorId } from '../../../links/fields/link-fields.ts';
import type { FilterOptions } from '../../../links/fields/link-filters.ts';
import { ownerFilter } from '../../../links/fields/owner-filter.ts';
import type { LinksService } from '../../../links/links.ts';
import type { SearchFilter, SearchService, SearchSummary } from '../../../links/search/search.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { withFormerUrls } from '../../click-storage/former-urls.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { factsOf, selectsTargets, utmValuesOf } from '../read/attribution.ts';
import type { LinkFacts, TargetSelector } from '../read/attribution.ts';

/** `code` and `codes` exclude the other fields below. Otherwise, a link must match every field. */
export interface LinkSelector extends TargetSelector, Pick<SearchFilter, 'isDomainName'> {
  readonly code?: string | undefined;
  readonly codes?: readonly string[] | undefined;
  readonly creatorId?: string | undefined;
  readonly tag?: string | undefined;
  /** A link must have one of these. */
  readonly tags?: readonly string[] | undefined;
  readonly domain?: string | undefined;
  /** Select only the links that exist now, even if the creator or the cluster has a series of its own. */
  readonly currentLinks?: boolean | undefined;
}

export interface ClickOptions extends CallOptions, FilterOptions {
  /** Set if the caller may see only the links of this creator. */
  readonly ifCreator?: string | undefined;
  /** Whether the caller may see the destinations that links had earlier. */
  readonly mayReadHistory?: boolean | undefined;
}

/** A link that was selected by its code has no status. */
export type SelectedLink = AttributedLink & { readonly status?: LinkStatus };

/** Whether a search also, or only, lists the links in the trash. */
type Deleted = 'also' | 'only' | undefined;

interface PageQuery {
  readonly limit: number;
  readonly cursor: string | undefined;
  /** A search skips these links. */
  readonly knownCodes?: ReadonlySet<string> | undefined;
  /** See `SearchQuery`. */
  readonly anyOrder?: boolean | undefined;
}

interface Page {
  readonly links: readonly SelectedLink[];
  readonly nextCursor: string | undefined;
  readonly complete: boolean;
}

export interface SelectionSummary extends SearchSummary {
  readonly selector: LinkSelector;
}

export interface SelectionDependencies {
  readonly clock: Clock;
  readonly shards: Pick<Shards, 'map' | 'read'>;
  readonly links: Pick<LinksService, 'get' | 'history'>;
  readonly search: Pick<SearchService, 'summarize'> & {
    links(query: SearchFilter & PageQuery, options: ClickOptions): Promise<Page>;
    byCodes(codes: readonly string[], options: ClickOptions): Promise<ReadonlyMap<string, SelectedLink>>;
  };
}

/** @throws ServiceError */
export function checkSelector(
  selector: LinkSelector & { readonly top?: number | undefined },
  { ifCreator }: ClickOptions,
): void {
  const { code, codes, creatorId, tag, tags, domain, top } = selector;
  if (creatorId !== undefined) checkCreatorId(creatorId);
  ownerFilter(creatorId, { ifCreator });
  if ((code ?? codes) === undefined) return;
  const others = { creatorId, tag, tags, domain };
  const [name, excluded] = code === undefined ? ['codes', others] : ['code', { ...others, codes, top }];
  for (const [field, value] of Object.entries(excluded))
    if (value !== undefined)
      throw new ServiceError('invalid', `specify either ${name} or ${field}, not both`, { field });
}

/** Returns whether a selection covers every click that was counted for a creator or the cluster, on whichever link. */
export function coversAllClicks(selector: LinkSelector): boolean {
  const fields = ['code', 'codes', 'tag', 'tags', 'domain'] as const;
  return (
    selector.currentLinks !== true &&
    !selectsTargets(selector) &&
    fields.every((field) => selector[field] === undefined)
  );
}

export function isWholeCluster(selector: LinkSelector, { ifCreator }: ClickOptions): boolean {
  return coversAllClicks(selector) && (selector.creatorId ?? ifCreator) === undefined;
}

/** A finished campaign keeps its statistics, so expired links are included. */
function statusesOf(deleted: Deleted): readonly LinkStatus[] {
  if (deleted === 'only') return ['deleted'];
  return [...liveStatuses, 'expired', ...(deleted === 'also' ? (['deleted'] as const) : [])];
}

/** Returns a test for whether a link has ever had the selected UTM values. */
export function utmTest(selector: LinkSelector): (link: LinkFacts) => boolean {
  if (!selectsUtm(selector)) return () => true;
  const isSelected = utmMatcher(selector);
  return (link) => utmValuesOf(link).some(isSelected);
}

/** Returns a page of the selected links. A page before the last may be empty. @throws ServiceError */
export async function listLinks(
  dependencies: SelectionDependencies,
  selector: LinkSelector,
  { cursor = '0.', deleted, ...page }: PageQuery & { readonly deleted?: Deleted },
  options: ClickOptions,
): Promise<Page> {
  // A cursor consists of a position in the list of codes or tags, and the cursor of the search.
  const [, position, after] = /^(\d{1,3})\.(.*)$/.exec(cursor) ?? [];
  if (position === undefined) throw invalidCursor();
  const at = Number(position);
  const { code, codes = code === undefined ? undefined : [code], tag } = selector;
  if (codes !== undefined) {
    const all = await Promise.all(codes.map(async (one) => selectedLink(dependencies, one, selector, options)));
    const links = [...new Map(all.map((link) => [link.code, link])).values()];
    const end = at + page.limit;
    return { links: links.slice(at, end), nextCursor: end < links.length ? `${end}.` : undefined, complete: true };
  }
  const choices = selector.tags?.map(normalizeTag) ?? [];
  const tags = [tag, choices[at]].filter((one) => one !== undefined);
  const { shards } = dependencies;
  const filter = { ...filterOf(selector, deleted), tags: tags.length === 0 ? undefined : tags };
  const found = await dependencies.search.links({ ...filter, ...page, cursor: after || undefined }, options);
  const hasHadUtm = utmTest(selector);
  const links = (await withFormerUrls(shards, found.links, linearizable(options))).filter(
    (link) => hasHadUtm(factsOf(link)) && !choices.slice(0, at).some((earlier) => link.tags?.includes(earlier)),
  );
  const nextTag = at + 1 < choices.length ? `${at + 1}.` : undefined;
  return {
    links,
    nextCursor: found.nextCursor === undefined ? nextTag : `${at}.${found.nextCursor}`,
    complete: found.complete,
  };
}

export function invalidCursor(): ServiceError {
  return new ServiceError('invalid', 'the cursor is invalid; use the nextCursor of the previous page', {
    field: 'cursor',
  });
}

/** The search only narrows a selection by UTM values, and the result lacks the choice of `tags`. */
function filterOf(selector: LinkSelector, deleted: Deleted): SearchFilter {
  const { creatorId, tag, domain, isDomainName } = selector;
  const utm = utmPhrases(selector);
  const tags = tag === undefined ? undefined : [tag];
  return { creatorId, tags, domain, isDomainName, statuses: statusesOf(deleted), utm };
}

/** Counts the links of a selector that has no codes, without reading them. @throws ServiceError */
export async function summarizeLinks(
  dependencies: SelectionDependencies,
  selector: LinkSelector,
  { deleted, byClicks }: { readonly deleted?: Deleted; readonly byClicks?: boolean },
  options: ClickOptions,
): Promise<SelectionSummary> {
  const filter = filterOf(selector, deleted);
  const absentUtm = utmFields.filter((field) => normalizeUtm(selector[field] ?? '') === 'none');
  const query = { ...filter, anyTags: selector.tags?.map(normalizeTag), absentUtm, byClicks };
  return { selector, ...(await dependencies.search.summarize(query, options)) };
}

/** Like `linkOf`, with the link's former destinations. @throws ServiceError */
export async function selectedLink(
  dependencies: SelectionDependencies,
  code: string,
  selector: LinkSelector,
  options: ClickOptions,
): Promise<AttributedLink> {
  const { shards, clock } = dependencies;
  const found = await linkOf(dependencies, code, options);
  const target = targetCodeOf(found);
  if (target !== undefined) options.onWarning?.(`${found.code} is an alias, so its clicks are counted for ${target}`);
  const prompt = linearizable(shortened(clock, options, { share: 1 / 4 }));
  const [link = found] = await withFormerUrls(shards, [found], prompt).catch(async (error: unknown) => {
    asServiceError(error);
    return withFormerUrls(shards, [found], { ...options, consistency: 'stale' });
  });
  const hasHadUtm = utmTest(selector);
  if (!hasHadUtm(factsOf(link)))
    throw new ServiceError('notFound', `no destination of the link ${link.code} has had the selected UTM values`);
  return link;
}

/** An expired link keeps its statistics for as long as it has a history. @throws ServiceError */
export async function linkWithClicks(
  { links }: SelectionDependencies,
  code: string,
  options: ClickOptions & ReadOptions,
): Promise<Link> {
  try {
    return await links.get(code, options);
  } catch (error) {
    if (!(error instanceof ServiceError && error.kind === 'gone')) throw error;
    const [latest] = await links.history(code, options);
    if (latest?.action === 'expired') return latest.link;
    throw error;
  }
}

/** Statistics must stay readable without a quorum, so this lookup falls back to a stale read of this node's data. */
async function linkOf(dependencies: SelectionDependencies, code: string, options: ClickOptions): Promise<Link> {
  const { links, clock } = dependencies;
  try {
    const prompt = shortened(clock, options, { share: 1 / 3 });
    return await linkWithClicks(dependencies, code, { ...prompt, consistency: 'linearizable' });
  } catch (error) {
    if (!(error instanceof ServiceError && (error.kind === 'unavailable' || error.kind === 'timeout'))) throw error;
    return links.get(code, { ...options, consistency: 'stale' }).catch(() => {
      // A stale read may miss a link that exists, so report the original error.
      throw error;
    });
  }
}

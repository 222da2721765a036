// SPDX-License-Identifier: Apache-2.0
// Finds the links that a query selects. Tags, domains and campaigns have no series of their own, because links can
// change. Their statistics are therefore computed from the series of links: those that have the tag or domain now, and
// those that have ever had the campaign.
import { ServiceError } from '@shortlink/common/errors.ts';
import { searchFilterLevel } from '@shortlink/common/levels.ts';
import { normalizeTag } from '@shortlink/common/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/link-status.ts';
import type { LinkStatus } from '@shortlink/common/link-status.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { Link } from '../../../core/statemachine/rows/link.ts';
import type { Clock } from '../../../ports/clock.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { LinkFilter } from '../../../ports/search-index.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { matchesUtm, selectsUtm, utmPhrases } from '../../../ports/utm-values.ts';
import { storesDestinations, withFormerUrls } from '../../click-storage/former-urls.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { checkCreatorId } from '../../links/fields/link-fields.ts';
import type { LinksService } from '../../links/links.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { selectsTargets, urlsOf } from '../read/attribution.ts';
import type { TargetSelector } from '../read/attribution.ts';

/** `code` and `codes` exclude the other fields below. Otherwise, a link must match every field. */
export interface LinkSelector extends TargetSelector {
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

export interface ClickOptions extends CallOptions {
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
  readonly byClicks: boolean;
  readonly limit: number;
  readonly cursor: string | undefined;
}

interface Page {
  readonly links: readonly SelectedLink[];
  readonly nextCursor: string | undefined;
  readonly complete: boolean;
}

interface FoundLinks {
  readonly links: readonly AttributedLink[];
  readonly isComplete: boolean;
}

export interface SelectionDependencies {
  readonly clock: Clock;
  readonly shards: Pick<Shards, 'map' | 'read'>;
  readonly links: Pick<LinksService, 'get' | 'history'>;
  readonly search: {
    links(query: LinkFilter & PageQuery, options: ClickOptions): Promise<Page>;
    byCodes(codes: readonly string[], options: ClickOptions): Promise<ReadonlyMap<string, SelectedLink>>;
  };
}

/** Statistics cover at most this many links. */
export const selectionMaxLinks = 2000;

const pageLinks = 500;
/** The search only narrows a selection by UTM parameters, so its pages can have few matches. */
const pagesMax = 50;

/** @throws ServiceError */
export function checkSelector(
  selector: LinkSelector & { readonly top?: number | undefined },
  { ifCreator }: ClickOptions,
): void {
  const { code, codes, creatorId, tag, tags, domain, top } = selector;
  if (creatorId !== undefined) checkCreatorId(creatorId);
  if (ifCreator !== undefined && (creatorId ?? ifCreator) !== ifCreator)
    throw new ServiceError('forbidden', `this token can read only the clicks of ${ifCreator}`);
  if ((code ?? codes) === undefined) return;
  const others = { creatorId, tag, tags, domain };
  const [name, excluded] = code === undefined ? ['codes', others] : ['code', { ...others, codes, top }];
  for (const [field, value] of Object.entries(excluded))
    if (value !== undefined)
      throw new ServiceError('invalid', `specify either ${name} or ${field}, not both`, { field });
}

/** Returns whether a selection covers every click that was counted for a creator or the cluster, on whichever link. */
export function isHistory(selector: LinkSelector): boolean {
  const fields = ['code', 'codes', 'tag', 'tags', 'domain'] as const;
  return (
    selector.currentLinks !== true &&
    !selectsTargets(selector) &&
    fields.every((field) => selector[field] === undefined)
  );
}

/** A finished campaign keeps its statistics, as soon as the search index can list expired links. */
export function statusesOf({ shards }: SelectionDependencies, deleted: Deleted): readonly LinkStatus[] | undefined {
  if (levelOf(shards.map()) < searchFilterLevel) return deleted === 'only' ? [] : undefined;
  if (deleted === 'only') return ['deleted'];
  return [...liveStatuses, 'expired', ...(deleted === 'also' ? (['deleted'] as const) : [])];
}

function hasHadUtm(link: AttributedLink, selector: LinkSelector): boolean {
  return !selectsUtm(selector) || urlsOf(link).some((url) => matchesUtm(url, selector));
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
  const { code, codes = code === undefined ? undefined : [code], creatorId, tag, domain } = selector;
  if (codes !== undefined) {
    const all = await Promise.all(codes.map(async (one) => selectedLink(dependencies, one, selector, options)));
    const links = [...new Map(all.map((link) => [link.code, link])).values()];
    const end = at + page.limit;
    return { links: links.slice(at, end), nextCursor: end < links.length ? `${end}.` : undefined, complete: true };
  }
  const choices = selector.tags?.map(normalizeTag) ?? [];
  const tags = [tag, choices[at]].filter((one) => one !== undefined);
  const { shards } = dependencies;
  const utm = utmPhrases(selector);
  const byUtm = storesDestinations(shards) ? { utm } : { text: utm.join(' ') || undefined };
  const statuses = statusesOf(dependencies, deleted);
  if (statuses?.length === 0) return { links: [], nextCursor: undefined, complete: true };
  const filter = { creatorId, tags: tags.length === 0 ? undefined : tags, domain, statuses, ...byUtm };
  const found = await dependencies.search.links({ ...filter, ...page, cursor: after || undefined }, options);
  const links = (await withFormerUrls(shards, found.links, linearizable(options))).filter(
    (link) => hasHadUtm(link, selector) && !choices.slice(0, at).some((earlier) => link.tags?.includes(earlier)),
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

/** Returns up to `max` of the selected links, newest first unless `byClicks` is set. @throws ServiceError */
export async function collectLinks(
  dependencies: SelectionDependencies,
  selector: LinkSelector,
  { max, byClicks = false, deleted }: { readonly max: number; readonly byClicks?: boolean; readonly deleted?: Deleted },
  options: ClickOptions,
): Promise<FoundLinks> {
  const links: Link[] = [];
  let isComplete = true;
  for (let cursor: string | undefined, pages = 1; ; pages++) {
    const page: Page = await listLinks(
      dependencies,
      selector,
      { byClicks, limit: pageLinks, cursor, deleted },
      options,
    );
    links.push(...page.links);
    cursor = page.nextCursor;
    isComplete = isComplete && page.complete;
    if (cursor === undefined || links.length > max || pages === pagesMax)
      return { links: links.slice(0, max), isComplete: isComplete && cursor === undefined && links.length <= max };
  }
}

/** If too many links match, those that most likely have clicks are chosen: the most clicked ones, then the newest. */
export async function findLinks(
  dependencies: SelectionDependencies,
  selector: LinkSelector,
  options: ClickOptions,
): Promise<FoundLinks> {
  const list = async (byClicks: boolean, max: number) =>
    collectLinks(dependencies, selector, { max, byClicks }, options);
  const newest = await list(false, selectionMaxLinks);
  const isFull = !newest.isComplete && newest.links.length === selectionMaxLinks;
  const popular = isFull ? (await list(true, selectionMaxLinks / 2)).links : [];
  const byCode = new Map([...popular, ...newest.links].map((link) => [link.code, link]));
  return { links: [...byCode.values()].slice(0, selectionMaxLinks), isComplete: newest.isComplete };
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
  const prompt = linearizable(shortened(clock, options, { share: 1 / 4 }));
  const [link = found] = await withFormerUrls(shards, [found], prompt).catch(async (error: unknown) => {
    asServiceError(error);
    return withFormerUrls(shards, [found], { ...options, consistency: 'stale' });
  });
  if (!hasHadUtm(link, selector))
    throw new ServiceError('notFound', `no destination of the link ${link.code} has had the selected UTM values`);
  return link;
}

/**
 * Looks up a link. Statistics must stay readable without a quorum, so the lookup falls back to a stale read of this
 * node's data. An expired link keeps its statistics for as long as it has a history.
 */
async function linkOf({ links, clock }: SelectionDependencies, code: string, options: ClickOptions): Promise<Link> {
  try {
    return await links.get(code, { ...shortened(clock, options, { share: 1 / 3 }), consistency: 'linearizable' });
  } catch (error) {
    if (error instanceof ServiceError && error.kind === 'gone') {
      const [latest] = await links.history(code, { ...options, consistency: 'linearizable' });
      if (latest?.action === 'expired') return latest.link;
    }
    if (!(error instanceof ServiceError && (error.kind === 'unavailable' || error.kind === 'timeout'))) throw error;
    return links.get(code, { ...options, consistency: 'stale' }).catch(() => {
      // A stale read may miss a link that exists, so report the original error.
      throw error;
    });
  }
}

// SPDX-License-Identifier: Apache-2.0
// Turns the filters in the route into searches.
import type { Api } from '@shortlink/client';
import { listedStatuses } from '@shortlink/client/link-status.gen.ts';
import { pagesOf } from '@shortlink/client/pages.ts';
import type { ExportFilter } from '@shortlink/importer/export-links.ts';
import { hasPublicBase, pastedCode } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { ownerIn } from '../state/workspace.ts';
import { formatNumber } from '../text/format.ts';

export type Search = NonNullable<Parameters<typeof api.searchLinks>[0]>;

/** The statuses that the link list shows. Deleted links are in the trash. */
export const statusLabels = {
  active: 'Active',
  scheduled: 'Scheduled',
  disabled: 'Disabled',
  blocked: 'Blocked',
  usedUp: 'Used up',
  expired: 'Expired',
} as const;

/** The server counts no further. */
export const totalMax = 100_000;
export const pageMax = 1000;

export function filterOf(params: URLSearchParams, domains: readonly Api.Domain[]): ExportFilter {
  const text = params.get('q')?.trim() ?? '';
  // The node finds the links of short URLs, but does not know a base that the page has guessed.
  const q = hasPublicBase() ? text : text.replaceAll(/\S+/g, (word) => pastedCode(word, domains) ?? word);
  const chosen = listedStatuses.filter((status) => params.has('status', status));
  return {
    q: q || undefined,
    tag: params.getAll('tag'),
    creatorId: ownerIn(params),
    domain: params.get('domain') ?? undefined,
    status: chosen,
  };
}

/**
 * Skips the empty pages of a node that has examined many links without a match. Links that were found as unused say so,
 * so that the node checks it again when they are changed.
 */
export async function findLinks(search: Search, options?: { signal: AbortSignal }): Promise<Api.SearchPage> {
  let page = await api.searchLinks(search, options);
  while (page.complete && page.links.length === 0 && page.nextCursor !== undefined)
    page = await api.searchLinks({ ...search, cursor: page.nextCursor }, options);
  const { unusedSince } = page;
  return { ...page, links: page.links.map((link) => ({ ...link, unusedSince })) };
}

/**
 * Returns every match. A bulk action must not silently miss links, so an incomplete result is an error. Links that are
 * not known to be unused are no matches, which the list explains.
 */
export async function findAll(
  filter: ExportFilter & Pick<Search, 'unusedSince'>,
  onProgress?: (count: number) => void,
): Promise<readonly Api.FoundLink[]> {
  const links: Api.FoundLink[] = [];
  for await (const page of pagesOf(async (cursor) => findLinks({ ...filter, limit: pageMax, cursor }))) {
    if (page.truncated)
      throw new Error(
        'the search index lacks older links, so not all matches are known; filter by owner, or ask an administrator to enlarge it',
      );
    if (!page.complete)
      throw new Error(
        `${page.unusedCaveat ?? 'the search index is incomplete'}, so not all matches are known; try again later`,
      );
    if (links.push(...page.links) > totalMax)
      throw new Error(`more than ${formatNumber(totalMax)} links match; narrow the filter`);
    onProgress?.(links.length);
  }
  return links;
}

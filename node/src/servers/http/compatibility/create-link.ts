// SPDX-License-Identifier: Apache-2.0
// Creates a link or returns its duplicate, as YOURLS and Shlink do. They find the duplicates of all users, whereas `reuse`
// considers one owner. Candidates are therefore looked up first, among the links that the key may change.
// Another owner could change a link after the client has published it, so only those that an editor imported qualify.
// Only `reuse` decides whether the candidate is the same link, and whether the caller may have it.
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, joinCode } from '@shortlink/common/links/domains.ts';
import { importMarks } from '@shortlink/common/links/import-mark.ts';
import { cardOf, normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import { anonymousCreatorId } from '../../../services/links/fields/link-fields.ts';
import { hasWantedTags } from '../../../services/links/reuse/link-identity.ts';
import type { Exchange, Output } from './exchange.ts';
import { clicksOf, hasKind } from './link-calls.ts';
import type { CountedLink } from './link-calls.ts';

/** The body of the operation `createLink`, which validates it. */
export interface NewFields {
  readonly code?: string | undefined;
  readonly domain?: string | undefined;
  readonly [name: string]: unknown;
}

export interface Creation {
  readonly link: CountedLink;
  readonly isReused: boolean;
}

type Link = Output<'getLink'>;

const maxCandidates = 20;
/** An unavailable search must leave time to create the link. */
const lookupLimit = { share: 0.25 };

export async function createLink(exchange: Exchange, fields: NewFields, reuse: boolean): Promise<Creation> {
  if (!reuse) return create(exchange, fields);
  const found = await lookUp(exchange, fields).catch((error: unknown) => {
    if (!(error instanceof ServiceError)) throw error;
    return undefined;
  });
  for (const candidate of candidates(exchange, fields, found)) {
    const { code, creatorId, redirectStatus, forwardQuery = false } = candidate;
    if (!(await isTrusted(exchange, code, creatorId))) continue;
    // An import sets these two options from the source's behavior, and clients cannot or do not state them, or a card.
    const options = { redirectStatus, forwardQuery: fields['forwardQuery'] ?? forwardQuery };
    // The code of a link includes its domain.
    const place = { code, domain: undefined, codeLength: undefined, creatorId };
    try {
      return await create(exchange, { ...cardOf(candidate), ...fields, ...options, ...place, reuse });
    } catch (error) {
      if (!hasKind(error, 'conflict', 'forbidden', 'invalid')) throw error;
    }
  }
  try {
    // If the page was full, the links of other owners may have displaced the caller's own.
    const skipsSearch = found !== undefined && found.length < maxCandidates;
    return await create(exchange, { ...fields, reuse }, skipsSearch);
  } catch (error) {
    // Reuse requires read permission. Without it, the client can still have a new link.
    if (!hasKind(error, 'forbidden')) throw error;
  }
  return create(exchange, fields);
}

async function isTrusted(exchange: Exchange, code: string, creatorId: string): Promise<boolean> {
  const { principal, services, deadlineMs } = exchange;
  if (creatorId === principal.creatorId || creatorId === anonymousCreatorId) return true;
  try {
    const { importMark } = await services.links.get(code, { deadlineMs, consistency: 'linearizable' });
    return importMark === importMarks.byEditor;
  } catch (error) {
    if (!hasKind(error, 'notFound', 'gone')) throw error;
    return false;
  }
}

async function create(exchange: Exchange, fields: NewFields, skipsSearch = false): Promise<Creation> {
  const write = { allowsPastExpiry: true, reuseRules: { comparesTags: true, skipsSearch } };
  const { status, value } = await exchange.call('createLink', {}, fields, { write });
  const isReused = status === 200;
  return { link: { ...value, clicks: isReused ? await clicksOf(exchange, value.code) : 0 }, isReused };
}

/** The caller's own links come first, and then the oldest, so that a later duplicate does not change the result. */
function candidates(exchange: Exchange, { tags }: NewFields, links: readonly Link[] = []): readonly Link[] {
  const { creatorId = anonymousCreatorId } = exchange.principal;
  const wanted = Array.isArray(tags) ? tags.filter((tag) => typeof tag === 'string').map(normalizeTag) : [];
  const rank = (link: Link): string => `${link.creatorId === creatorId ? 0 : 1} ${link.createdAt}`;
  return links.filter((link) => hasWantedTags(link, wanted)).toSorted((a, b) => rank(a).localeCompare(rank(b)));
}

async function lookUp(exchange: Exchange, { code, domain = defaultDomain, url }: NewFields): Promise<readonly Link[]> {
  if (code !== undefined) return [(await exchange.call('getLink', { code: joinCode(code, domain) })).value];
  if (typeof url !== 'string' || url === '') return [];
  const search = {
    url,
    domain,
    creatorId: exchange.principal.writeOwner,
    status: liveStatuses,
    disabled: false,
    limit: maxCandidates,
  };
  return (await exchange.call('searchLinks', search, undefined, lookupLimit)).value.links;
}

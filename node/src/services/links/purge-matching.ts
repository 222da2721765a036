// SPDX-License-Identifier: Apache-2.0
// Purges the links of one owner that have an external ID or a tag. The search index selects by tag. If it is disabled or
// lacks links, the owner's links and trash are read instead, which is slower but works in a cluster of any size.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../core/links/rows/link.ts';
import { remainingMs } from '../../ports/deadline.ts';
import type { LinkFilter } from '../../ports/search-index.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { UnfinishedPurge } from '../admin/audit-log/link-events.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { asServiceError } from '../shared/result-errors.ts';
import { aliasWarnings } from './aliases/affected-aliases.ts';
import type { AliasDependencies } from './aliases/affected-aliases.ts';
import { unscannedError } from './external-ids/id-claims.ts';
import { anonymousCreatorId, checkCreatorId } from './fields/link-fields.ts';
import { tagFilter } from './fields/link-filters.ts';
import { readIdRecord } from './find-by-id.ts';
import { listAcrossShards } from './link-pages.ts';
import { purgeLink, remainingCopies } from './retention/purge-link.ts';
import type { Purged } from './retention/purge-link.ts';
import { listTrash } from './retention/trash.ts';
import type { CreateContext } from './write/new-links.ts';
import { checkWriter } from './write/write-rules.ts';

export interface PurgeQuery {
  readonly externalId?: string | undefined;
  readonly tag?: string | undefined;
  /** By default, the owner of the caller's new links. */
  readonly creatorId?: string | undefined;
  readonly dryRun?: boolean | undefined;
  readonly cursor?: string | undefined;
}

export interface PurgedLinks extends Purged {
  readonly codes: readonly string[];
  /** The blocked links that were kept, because the caller is not an administrator. */
  readonly blockedCodes: readonly string[];
  /** Names the aliases of the links. */
  readonly warnings: readonly string[];
  /** Undefined once every link has been handled. */
  readonly nextCursor: string | undefined;
}

/** The part of the search service that selects by tag. */
export interface TagSearch {
  readonly search?: { readonly links?: (query: TagQuery, options: CallOptions) => Promise<TagPage> } | undefined;
}

type TagQuery = LinkFilter & { readonly limit: number; readonly cursor: string | undefined };

interface TagPage {
  readonly links: readonly Link[];
  readonly nextCursor: string | undefined;
  readonly complete: boolean;
}

type PurgeContext = CreateContext & AliasDependencies & TagSearch;

interface Selection {
  readonly matches: (link: Link) => boolean;
  /** A page can have links that do not match. */
  readonly page: (cursor: string) => Promise<Page>;
}

interface Page {
  readonly links: readonly Link[];
  readonly next: string | undefined;
}

/** The links that are purged at once. */
const purgesMax = 25;
const pagesMax = 100;
const firstCursor = 'search.';

/** Handles links until half of the time has passed. @throws ServiceError */
export async function purgeMatching(
  context: PurgeContext,
  query: PurgeQuery,
  options: WriteOptions,
): Promise<PurgedLinks> {
  const { matches, page } = selectionOf(context, query, permittedOwner(context, query, options), options);
  const mayPurge = ({ block }: Link): boolean => block === undefined || isAdmin(options);
  const reserveMs = remainingMs(context.clock, options) / 2;
  const codes = new Set<string>();
  const blockedCodes = new Set<string>();
  const mustStop = (): boolean => codes.size >= limits.listMaxLinks || remainingMs(context.clock, options) < reserveMs;
  const purge = async ({ code }: Link): Promise<void> => {
    // The link may have changed since it was listed.
    const onlyIf = (link: Link): boolean => matches(link) && mayPurge(link);
    if (await purgeLink(context, code, { ...options, onlyIf })) codes.add(code);
  };
  let cursor: string | undefined = query.cursor ?? firstCursor;
  for (let pages = 0; cursor !== undefined && pages < pagesMax; pages++) {
    if (pages > 0 && mustStop()) break;
    const { links, next }: Page = await page(cursor);
    const all = links.filter(matches);
    for (const link of all) if (!mayPurge(link)) blockedCodes.add(link.code);
    const wanted = all.filter(mayPurge);
    if (query.dryRun === true) for (const { code } of wanted) codes.add(code);
    // Purged links leave the page, so the same cursor yields the rest.
    else if (!(await purgeInGroups(wanted, purge, mustStop))) break;
    cursor = next;
  }
  const warnings = await aliasWarnings(context, [...codes], options);
  const lists = { codes: [...codes], blockedCodes: [...blockedCodes], warnings };
  return { ...remainingCopies(context), ...lists, nextCursor: cursor };
}

/** Returns whether all links are purged. The first group ignores `mustStop`, so that every request makes progress. */
async function purgeInGroups(
  links: readonly Link[],
  purge: (link: Link) => Promise<void>,
  mustStop: () => boolean,
): Promise<boolean> {
  for (let i = 0; i < links.length; i += purgesMax) {
    if (i > 0 && mustStop()) return false;
    const results = await Promise.allSettled(links.slice(i, i + purgesMax).map(purge));
    const failures = results.filter((result) => result.status === 'rejected');
    for (const { reason } of failures) if (!(reason instanceof UnfinishedPurge)) throw reason;
    if (failures.length > 0) return false;
  }
  return true;
}

function isAdmin({ actor }: WriteOptions): boolean {
  return actor === undefined || actor.isAdmin === true;
}

/** Even an editor, who can delete any link, must not irreversibly erase those of others. @throws ServiceError */
function permittedOwner(context: PurgeContext, { creatorId: given }: PurgeQuery, options: WriteOptions): string {
  const own = options.actor?.creatorId;
  const creatorId = given ?? own ?? anonymousCreatorId;
  checkCreatorId(creatorId);
  if (isAdmin(options)) return creatorId;
  if (creatorId !== own) {
    const message = `only an administrator, or an API key of that owner, can purge the links of "${creatorId}"`;
    throw new ServiceError('forbidden', message, { field: 'creatorId' });
  }
  checkWriter(context, options.actor);
  return creatorId;
}

function selectionOf(context: PurgeContext, query: PurgeQuery, creatorId: string, options: CallOptions): Selection {
  const { externalId, tag: given } = query;
  if (externalId !== undefined && given === undefined) {
    return {
      matches: (link) => link.creatorId === creatorId && link.externalId === externalId.trim(),
      page: async () => {
        const unscanned = await unscannedError(context, options);
        if (unscanned !== undefined) throw unscanned;
        const record = await readIdRecord(context, { creatorId, externalId }, options);
        return { links: record.links().map(({ link }) => link), next: undefined };
      },
    };
  }
  if (externalId !== undefined || !given?.trim())
    throw new ServiceError('invalid', 'specify either externalId or tag', { field: 'externalId' });
  const tag = tagFilter(given);
  return {
    matches: (link) => link.creatorId === creatorId && link.tags?.includes(tag) === true,
    page: async (cursor) => taggedPage(context, { creatorId, tag }, cursor, options),
  };
}

/** A cursor is the name of a source, a dot, and that source's own cursor. @throws ServiceError */
async function taggedPage(
  context: PurgeContext,
  { creatorId, tag }: { readonly creatorId: string; readonly tag: string },
  given: string,
  { deadlineMs }: CallOptions,
): Promise<Page> {
  const [, source, position] = /^(search|links|trash)\.(.*)$/s.exec(given) ?? [];
  const query = { creatorId, limit: limits.listMaxLinks, cursor: position || undefined };
  if (source === 'search') {
    const page = await context.search
      ?.links?.({ ...query, tags: [tag], statuses: linkStatuses }, { deadlineMs })
      .catch((error: unknown) => {
        if (asServiceError(error).kind !== 'searchDisabled') throw error;
      });
    if (page?.complete !== true) return { links: [], next: 'links.' };
    return { links: page.links, next: page.nextCursor && `search.${page.nextCursor}` };
  }
  if (source === 'links') {
    const { links, cursor = '' } = await listAcrossShards(context, query, linearizable({ deadlineMs }));
    return { links, next: cursor === '' ? 'trash.' : `links.${cursor}` };
  }
  if (source === undefined)
    throw new ServiceError('invalid', 'invalid cursor; pass nextCursor from the previous response', {
      field: 'cursor',
    });
  const { removals, cursor } = await listTrash(context, query, linearizable({ deadlineMs }));
  return { links: removals.map(({ link }) => link), next: cursor && `trash.${cursor}` };
}

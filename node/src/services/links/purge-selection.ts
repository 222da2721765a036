// SPDX-License-Identifier: Apache-2.0
// Decides which links a purge selects, and whether its caller may erase them. A purge cannot be undone, so a request
// that leaves room for doubt is rejected.
import { ServiceError } from '@shortlink/common/errors.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { checkCreatorId } from './fields/link-fields.ts';
import { externalIdFilter, tagFilter } from './fields/link-filters.ts';
import { erasureLevel } from './retention/discarded-links.ts';
import type { CreateContext } from './write/new-links.ts';
import { checkWriter } from './write/write-rules.ts';

export interface PurgeQuery {
  readonly externalId?: string | undefined;
  readonly tag?: string | undefined;
  /** Selects all links of `creatorId`, and that owner's statistics and shared reports. */
  readonly everything?: boolean | undefined;
  readonly creatorId?: string | undefined;
  readonly allOwners?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
  readonly cursor?: string | undefined;
}

/** Without an external ID and a tag, it selects everything of its owner. */
export interface PurgeSelection {
  readonly externalId: string | undefined;
  readonly tag: string | undefined;
  /** Undefined for all owners. */
  readonly creatorId: string | undefined;
  /** The other creator IDs of that owner. A merge leaves deleted links and statistics under them. */
  readonly formerIds: readonly string[];
  /** Set if the caller has named no owner, although it may have created links for others. */
  readonly mayMeanOthers: boolean;
  readonly isDryRun: boolean;
  readonly warnings: readonly string[];
}

/** What the people, teams and keys know about a creator ID. */
export interface PurgeOwners {
  /** Whether anything or anyone has the creator ID. */
  exists(creatorId: string, options: WriteOptions): Promise<boolean>;
  /** `reused` are the former IDs under which someone else writes. */
  formerIdsOf(creatorId: string, options: WriteOptions): Promise<Record<'own' | 'reused', readonly string[]>>;
}

export interface PurgeOptions extends WriteOptions {
  readonly owners?: PurgeOwners;
}

export function isSelected({ externalId, tag, creatorId, formerIds }: PurgeSelection, link: Link): boolean {
  return (
    (creatorId === undefined || link.creatorId === creatorId || formerIds.includes(link.creatorId)) &&
    (externalId === undefined || link.externalId === externalId) &&
    (tag === undefined || link.tags?.includes(tag) === true)
  );
}

export function isAdmin({ actor }: WriteOptions): boolean {
  return actor === undefined || actor.isAdmin === true;
}

/** @throws ServiceError */
export async function selectionOf(
  context: CreateContext,
  query: PurgeQuery,
  options: PurgeOptions,
): Promise<PurgeSelection> {
  const { externalId, tag, everything = false } = query;
  const creatorId = isAdmin(options) ? namedOwner(query, options) : ownOwner(context, query, options);
  if ([externalId !== undefined, tag !== undefined, everything].filter(Boolean).length !== 1 || tag?.trim() === '')
    throw new ServiceError('invalid', 'specify exactly one of externalId, tag and everything', { field: 'externalId' });
  const level = levelOf(currentMap(context.shards));
  if (everything && level < erasureLevel) {
    const message = `erasing an owner requires feature level ${erasureLevel}, but the cluster is at level ${level}; upgrade all nodes, and raise the level`;
    throw new ServiceError('preconditionFailed', message);
  }
  if (creatorId !== undefined && query.cursor === undefined) await requireOwner(creatorId, options);
  const former =
    creatorId !== undefined && isAdmin(options) ? await options.owners?.formerIdsOf(creatorId, options) : undefined;
  return {
    externalId: externalId === undefined ? undefined : externalIdFilter(externalId),
    tag: tag === undefined ? undefined : exactTag(tag),
    creatorId,
    formerIds: former?.own ?? [],
    mayMeanOthers: !isAdmin(options) && query.creatorId === undefined && options.actor?.writeOwner === undefined,
    isDryRun: query.dryRun === true,
    warnings: (former?.reused ?? []).map(
      (id) =>
        `the former creator ID "${id}" is not included, because another person or key uses it; purge it separately`,
    ),
  };
}

/** Any text is a valid creator ID, so a mistyped one would otherwise be confirmed as erased. */
async function requireOwner(creatorId: string, options: PurgeOptions): Promise<void> {
  if (creatorId === options.actor?.creatorId || (await options.owners?.exists(creatorId, options)) !== false) return;
  const message = `nothing was erased, because no person, team, key, link or click has the owner "${creatorId}"; check its spelling`;
  throw new ServiceError('invalid', message, { field: 'creatorId', reason: 'unknownOwner' });
}

/** An administrator's own links are rarely the ones that are meant, so only a selected team serves as a default. */
function namedOwner({ creatorId, allOwners, everything }: PurgeQuery, { actor }: WriteOptions): string | undefined {
  if (everything === true && creatorId === undefined)
    throw new ServiceError('invalid', 'specify the owner to erase with creatorId (--creator-id)', {
      field: 'creatorId',
    });
  const owner = creatorId ?? actor?.selectedOwner;
  if ((owner === undefined) !== (allOwners === true)) {
    const message =
      owner === undefined
        ? 'specify the owner of the links with creatorId (--creator-id), or pass allOwners (--all-owners)'
        : `allOwners cannot be combined with an owner or a selected team, but the request has "${owner}"`;
    throw new ServiceError('invalid', message, { field: 'creatorId' });
  }
  if (owner !== undefined) checkCreatorId(owner);
  return owner;
}

/** People, their keys and signed tokens use the trash, from which an administrator can undo what they did. */
function ownOwner(context: CreateContext, query: PurgeQuery, { actor }: WriteOptions): string {
  const own = actor?.isApplication === true ? actor.creatorId : undefined;
  if (own === undefined) {
    const message =
      'only an administrator, or the key of the application that owns the links, can purge them; delete them instead';
    throw new ServiceError('forbidden', message);
  }
  if (query.everything === true)
    throw new ServiceError('forbidden', 'only an administrator can erase an owner', { field: 'everything' });
  if (query.allOwners === true || (query.creatorId ?? own) !== own) {
    const message = `only an administrator can purge the links of other owners than "${own}"`;
    throw new ServiceError('forbidden', message, { field: 'creatorId' });
  }
  checkWriter(context, actor);
  return own;
}

/** Two IDs that differ only in case become one tag, so a purge for one would also erase the links of the other. */
function exactTag(given: string): string {
  const tag = tagFilter(given);
  if (given === given.toLowerCase()) return tag;
  const message = `tags are stored in lower case, so ${JSON.stringify(given)} also selects every other spelling; to erase them all, purge ${JSON.stringify(tag)}`;
  throw new ServiceError('invalid', message, { field: 'tag' });
}

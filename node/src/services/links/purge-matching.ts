// SPDX-License-Identifier: Apache-2.0
// Purges the links that have an external ID or a tag, or everything of one owner. A purge is a sequence of steps, each
// of which is paged, so that a cursor can continue it in the next request. `purge-selection.ts` decides what a caller
// has selected, and `purge-steps.ts` has the steps.
import { limits } from '@shortlink/common/limits.ts';
import type { Link } from '../../core/links/rows/link.ts';
import { remainingMs } from '../../ports/deadline.ts';
import { UnfinishedPurge } from '../admin/audit-log/link-events.ts';
import { aliasWarnings } from './aliases/affected-aliases.ts';
import { isAdmin, isSelected, selectionOf } from './purge-selection.ts';
import type { PurgeOptions, PurgeQuery } from './purge-selection.ts';
import { takeStep } from './purge-steps.ts';
import type { PurgeContext } from './purge-steps.ts';
import { purgeLink, remainingCopies } from './retention/purge-link.ts';
import type { Purged } from './retention/purge-link.ts';

export interface PurgedLinks extends Purged {
  readonly codes: readonly string[];
  /** The owners of `codes`. An erasure of everything names all IDs whose statistics it erases. */
  readonly creatorIds: readonly string[];
  /** The blocked links that were kept, because the caller is not an administrator. */
  readonly blockedCodes: readonly string[];
  /** Names the aliases of the links, and the former IDs that are not included. */
  readonly warnings: readonly string[];
  /** Undefined once the purge is complete. */
  readonly nextCursor: string | undefined;
}

/** The links that are purged at once. */
const purgesMax = 25;
const pagesMax = 100;

/** Handles links until half of the time has passed. @throws ServiceError */
export async function purgeMatching(
  context: PurgeContext,
  query: PurgeQuery,
  options: PurgeOptions,
): Promise<PurgedLinks> {
  const selection = await selectionOf(context, query, options);
  const mayPurge = ({ block }: Link): boolean => block === undefined || isAdmin(options);
  const reserveMs = remainingMs(context.clock, options) / 2;
  const ownersByCode = new Map<string, string>();
  const blockedCodes = new Set<string>();
  const mustStop = (): boolean =>
    ownersByCode.size >= limits.listMaxLinks || remainingMs(context.clock, options) < reserveMs;
  const purge = async ({ code, creatorId }: Link): Promise<void> => {
    // The link may have changed since it was listed.
    const onlyIf = (link: Link): boolean => isSelected(selection, link) && mayPurge(link);
    if (await purgeLink(context, code, { ...options, onlyIf })) ownersByCode.set(code, creatorId);
  };
  let { cursor } = query;
  for (let pages = 1; ; pages++) {
    const page = await takeStep(context, selection, cursor, options);
    const all = page.links.filter((link) => isSelected(selection, link));
    for (const link of all) if (!mayPurge(link)) blockedCodes.add(link.code);
    const wanted = all.filter(mayPurge);
    if (selection.isDryRun) for (const { code, creatorId } of wanted) ownersByCode.set(code, creatorId);
    const isHandled = selection.isDryRun || (await purgeInGroups(wanted, purge, mustStop));
    // Purged links leave the page, so the same cursor yields the rest.
    cursor = isHandled ? page.next : page.cursor;
    if (!isHandled || cursor === undefined || pages === pagesMax || mustStop()) break;
  }
  const codes = [...ownersByCode.keys()];
  return {
    ...remainingCopies(context),
    codes,
    creatorIds:
      query.everything === true && selection.creatorId !== undefined
        ? [selection.creatorId, ...selection.formerIds]
        : [...new Set(ownersByCode.values())],
    blockedCodes: [...blockedCodes],
    warnings: [
      ...(query.cursor === undefined ? selection.warnings : []),
      ...(await aliasWarnings(context, codes, options)),
    ],
    nextCursor: cursor,
  };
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

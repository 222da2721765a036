// SPDX-License-Identifier: Apache-2.0
// Implements transfers and blocks of links.
import { read } from '@shortlink/api/permissions.ts';
import type { linkControlOperations } from '@shortlink/api/resources/link-control.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { LinksService } from '../../../services/links/links.ts';
import type { SearchService } from '../../../services/links/search/search.ts';
import type { Teams } from '../../../services/people/teams.ts';
import { transferWithAliases } from '../../../services/people/transfer-with-aliases.ts';
import { asServiceError, foreignLink, notFound } from '../../../services/shared/result-errors.ts';
import type { Principal } from '../../auth/principals.ts';
import { memberOf } from '../../auth/team-principals.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';
import { linkJson } from './link-json.ts';

interface Services {
  readonly links: LinksService;
  readonly search: SearchService;
  readonly teams: Teams;
}

export function linkControlHandlers(
  { links, search, teams }: Services,
  shortUrls: ShortUrls,
): Handlers<typeof linkControlOperations> {
  return {
    transferLink: async ({ body: { code, creatorId, ifCreatorId, withAliases } }, { options, principal }) => {
      // For a caller with an owner, the aliases of other owners are not looked up.
      const mayList = principal === undefined || principal.owner !== undefined || principal.may(read('links', 'all'));
      const transferFrom = async (ifCreator: string | undefined) => {
        const guarded = { ...options, ifCreator };
        if (withAliases === false) return linkJson(await links.transfer(code, creatorId, guarded), shortUrls);
        const { link, aliasCodes, warnings } = await transferWithAliases({ links, search }, code, creatorId, {
          ...guarded,
          mayList,
        });
        return {
          ...linkJson(link, shortUrls),
          transferredAliases: aliasCodes.length === 0 ? undefined : aliasCodes,
          warnings: warnings.length === 0 ? undefined : warnings,
        };
      };
      if (principal?.writeOwner === undefined) return transferFrom(ifCreatorId);
      if (!(await mayActAs(teams, principal, creatorId)))
        throw new ServiceError('forbidden', 'you can transfer links only to yourself and your teams');
      // The link may belong to any of the caller's identities. The command checks that its owner is still the same.
      const owner = ifCreatorId ?? (await ownerOf(links, code, options));
      if (owner === undefined) throw notFound();
      if (!(await mayActAs(teams, principal, owner))) throw principal.owner === undefined ? foreignLink() : notFound();
      return transferFrom(owner);
    },
    blockLink: async ({ body: { code } }, { options }) => {
      const warnings = [
        ...(await links.setBlocked(code, true, options)),
        ...(await links.aliasWarnings(code, options)),
      ];
      return { blocked: true, warnings: warnings.length === 0 ? undefined : warnings };
    },
    unblockLink: async ({ body: { code } }, { options }) => {
      const warnings = await links.setBlocked(code, false, options);
      return { blocked: false, warnings: warnings.length === 0 ? undefined : warnings };
    },
  };
}

/** Whether a creator ID is the principal's own, or that of one of its teams. */
async function mayActAs(teams: Teams, principal: Principal, creatorId: string): Promise<boolean> {
  const member = memberOf(principal);
  if (creatorId === principal.writeOwner || creatorId === member?.creatorId) return true;
  const name = teamNameOf(creatorId);
  if (name === undefined || member === undefined) return false;
  await teams.load(name);
  return teams.has(name, member);
}

/** Returns undefined for a deleted link, whose existence the caller may not be allowed to know. */
async function ownerOf(links: LinksService, code: string, { deadlineMs }: RequestOptions): Promise<string | undefined> {
  try {
    const [latest] = await links.history(code, { deadlineMs, consistency: 'linearizable' });
    return latest?.action === 'deleted' ? undefined : latest?.link.creatorId;
  } catch (error) {
    if (asServiceError(error).kind === 'gone') return undefined;
    throw error;
  }
}

// SPDX-License-Identifier: Apache-2.0
// Transfers a link together with its aliases, which the former owner could otherwise point elsewhere. Aliases are on
// other shards, so each moves separately, and a failure becomes a warning.
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { aliasUrl, isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { FoundAliases } from '../links/aliases/affected-aliases.ts';
import type { LinksService } from '../links/links.ts';
import type { SearchOptions, SearchService } from '../links/search/search.ts';
import type { TransferOptions } from '../links/write/transfer-link.ts';
import { asServiceError } from '../shared/result-errors.ts';

interface Services {
  readonly links: Pick<LinksService, 'transfer' | 'getWithExpired' | 'recordedAliases'>;
  readonly search: Pick<SearchService, 'links'>;
}

interface Transfer {
  readonly link: Link;
  readonly aliasCodes: readonly string[];
  readonly warnings: readonly string[];
}

interface AliasTransferOptions extends TransferOptions {
  /** A code can be a secret, so the result only counts aliases if the caller may not list them. */
  readonly mayList: boolean;
}

const aliasesMax = 100;

/** @throws ServiceError if the link itself was not transferred */
export async function transferWithAliases(
  services: Services,
  code: string,
  to: string,
  { mayList, ...options }: AliasTransferOptions,
): Promise<Transfer> {
  const { deadlineMs, actor, ifCreator } = options;
  const before = ifCreator === undefined ? await currentLink(services, code, options) : undefined;
  const link = await transfer(services, code, to, options);
  if (isAliasUrl(link.url)) return { link, aliasCodes: [], warnings: [] };
  // A retry returns the stored result, although the link may have had other owners since.
  const from = before !== undefined && before.revision < link.revision ? before.creatorId : ifCreator;
  const { aliases, warnings } = await findAliases(services, link.code, { deadlineMs, ifCreator: actor?.owner && from });
  const aliasCodes: string[] = [];
  const move = async (alias: Link): Promise<readonly string[]> => {
    const warning = `the alias ${alias.code} still belongs to ${alias.creatorId}`;
    if (alias.creatorId !== from) return [`${warning}, who can change it`];
    try {
      await transfer(services, alias.code, to, {
        ...options,
        idempotencyKey: undefined,
        ifRevision: undefined,
        ifCreator: from,
      });
      aliasCodes.push(alias.code);
      return [];
    } catch (error) {
      return [`${warning}: ${asServiceError(error).message}`];
    }
  };
  const remaining = (await Promise.all(aliases.filter(({ creatorId }) => creatorId !== to).map(move))).flat();
  if (mayList) return { link, aliasCodes: aliasCodes.toSorted(), warnings: [...remaining, ...warnings] };
  const counted = `some aliases of ${link.code} keep their owner: ${remaining.length} that you cannot list`;
  return { link, aliasCodes: [], warnings: remaining.length === 0 ? warnings : [counted, ...warnings] };
}

/** A selection may contain both an alias and its target, so it is not an error if the alias has already moved. */
async function transfer(services: Services, code: string, to: string, options: TransferOptions): Promise<Link> {
  try {
    return await services.links.transfer(code, to, options);
  } catch (error) {
    if (asServiceError(error).kind !== 'notFound') throw error;
    const link = await currentLink(services, code, options);
    if (link?.creatorId === to && isAliasUrl(link.url)) return link;
    throw error;
  }
}

/** Returns undefined if the link cannot be read, so that the caller receives the error of the transfer instead. */
async function currentLink(
  { links }: Services,
  code: string,
  { deadlineMs }: TransferOptions,
): Promise<Link | undefined> {
  try {
    return (await links.getWithExpired(code, { deadlineMs, consistency: 'linearizable' })).link;
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

/** Includes deleted aliases, which their owner can restore. */
async function findAliases(
  services: Services,
  code: string,
  options: SearchOptions,
): Promise<{ readonly aliases: readonly Link[]; readonly warnings: readonly string[] }> {
  const { links, gap } = await lookUp(services, code, options).catch((error: unknown) => ({
    links: [],
    gap: asServiceError(error).message,
  }));
  const warnings =
    gap === undefined ? [] : [`if ${code} has aliases, some may still belong to the former owner: ${gap}`];
  return { aliases: links, warnings };
}

async function lookUp({ links, search }: Services, code: string, options: SearchOptions): Promise<FoundAliases> {
  const recorded = await links.recordedAliases(code, options);
  if (recorded !== undefined) {
    const visible = recorded.aliases
      .map(({ link }) => link)
      .filter(({ creatorId }) => (options.ifCreator ?? creatorId) === creatorId)
      .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
    const gap = visible.length > aliasesMax ? `it has more than ${aliasesMax}` : recorded.gap;
    return { links: visible.slice(0, aliasesMax), gap };
  }
  const { path, domain = defaultDomain } = splitCode(code);
  const page = await search.links(
    { url: aliasUrl(path), domain, isDomainName: true, statuses: linkStatuses, limit: aliasesMax },
    options,
  );
  const isComplete = page.complete && page.nextCursor === undefined;
  return { links: page.links, gap: isComplete ? undefined : 'the search results are incomplete' };
}

// SPDX-License-Identifier: Apache-2.0
// Hides the domains of other customers. A caller who is limited to one owner gets the same error for such a domain as for
// an unknown one, unless they have links on it.
import type { operations } from '@shortlink/api/resources/all.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { DomainService } from '../../../services/links/domains/domains.ts';
import { checkHost, domainNotFound, domainNotConfigured } from '../../../services/links/fields/link-domains.ts';
import type { SearchService } from '../../../services/links/search/search.ts';
import type { Teams } from '../../../services/people/teams.ts';
import { asServiceError } from '../../../services/shared/result-errors.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { usableBy } from './domain-handlers.ts';

interface Services {
  readonly domains: DomainService;
  readonly teams: Teams;
  readonly search: SearchService;
}

interface Input {
  readonly domain?: string | undefined;
  readonly body?: { readonly domain?: string | null | undefined; readonly brandDomain?: string | undefined };
}

type ApiHandlers = Handlers<typeof operations>;

/** The error of each operation for an unknown domain. */
const errors: Partial<Record<keyof ApiHandlers, (host: string) => ServiceError>> = {
  getDomainBrand: domainNotFound,
  createSharedReport: domainNotFound,
  updateSharedReport: domainNotFound,
  searchLinks: domainNotConfigured,
  exportLinks: domainNotConfigured,
  getClicks: domainNotConfigured,
  exportClicks: domainNotConfigured,
};

export function hidingDomains(services: Services, handlers: ApiHandlers): ApiHandlers {
  const guarded = Object.entries(errors).map(([id, errorOf]) => {
    const guard = async (input: Input, context: Context): Promise<unknown> => {
      for (const host of [input.domain, input.body?.domain, input.body?.brandDomain])
        if (host && (await isHidden(services, host, context))) throw errorOf(checkHost(host, 'domain'));
      return handlers[id as keyof ApiHandlers](input as never, context);
    };
    return [id, guard] as const;
  });
  return { ...handlers, ...Object.fromEntries(guarded) };
}

async function isHidden(
  { domains, teams, search }: Services,
  host: string,
  { principal, options }: Context,
): Promise<boolean> {
  if (principal?.owner === undefined) return false;
  try {
    const domain = await domains.nameOf(host, options);
    const usable = await usableBy(principal, (await domains.list(options)).domains, teams, options);
    if (domain === defaultDomain || usable.some(({ name }) => name === domain)) return false;
    const query = { domain, isDomainName: true, creatorId: principal.owner, statuses: linkStatuses, limit: 1 };
    const { links, complete } = await search.links(query, options);
    // Without a complete index, the caller may have links that must stay reachable.
    return links.length === 0 && complete;
  } catch (error) {
    if (['notFound', 'searchDisabled'].includes(asServiceError(error).kind)) return false;
    throw error;
  }
}

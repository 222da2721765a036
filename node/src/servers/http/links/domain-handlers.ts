// SPDX-License-Identifier: Apache-2.0
// Implements the operations on domains.
import { read, write } from '@shortlink/api/permissions.ts';
import type { domainOperations } from '@shortlink/api/resources/domains.ts';
import { admits } from '@shortlink/common/links/domains.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';
import type { DomainService, SavedDomain } from '../../../services/links/domains/domains.ts';
import { defaultAddressOf } from '../../../services/links/domains/short-urls.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { Teams } from '../../../services/people/teams.ts';
import type { Principal } from '../../auth/principals.ts';
import { isInTeam } from '../../auth/team-principals.ts';
import { describeDomain } from '../../shared/describe-change.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';

export function domainHandlers(
  { domains, teams }: { readonly domains: DomainService; readonly teams: Teams },
  shortUrls: ShortUrls,
): Handlers<typeof domainOperations> {
  return {
    listDomains: async (_input, { options, principal }) => {
      const seesAll = principal?.scope === 'admin' || principal?.isAuditor === true;
      const hidden = seesAll ? {} : { creators: undefined, reservedCodes: undefined };
      const map = await domains.list(options);
      const isLimited =
        principal !== undefined && !principal.may(read('links', 'all')) && !principal.may(write('links', 'all'));
      const listed = isLimited ? await usableBy(principal, map.domains, teams, options) : map.domains;
      return {
        domains: listed.map((domain) => ({ ...withoutSite(domain), ...hidden })),
        retiredHosts: isLimited ? undefined : map.retiredHosts?.map(({ host, domain }) => ({ host, domain })),
        sharedHosts: isLimited ? undefined : map.sharedHosts,
        ...defaultAddressOf(shortUrls.baseIn(map)),
      };
    },
    putDomain: async ({ domain, body }, { options, describeChange }) => {
      const stored = withoutSite(await domains.put({ ...body, name: domain, aliases: body.aliases ?? [] }, options));
      describeDomain(describeChange, stored);
      return stored;
    },
    getDomainUsage: async ({ domain }, { options }) => ({
      links: await domains.countLinks(domain, options),
      retiresHosts: true,
    }),
    renameDomain: async ({ domain, body }, { options, describeChange }) => {
      const stored = withoutSite(await domains.rename(domain, body.primaryHost, options));
      describeDomain(describeChange, stored);
      return stored;
    },
    deleteDomain: async ({ domain }, { options, describeChange, setHeader }) => {
      const links = await domains.remove(domain, options);
      if (links !== undefined) setHeader('x-shortlink-stranded-links', String(links));
      describeChange(`domain:${domain}`);
    },
    releaseHost: async ({ host }, { options, describeChange }) => {
      const released = await domains.release(host, options);
      if (released.domain !== undefined) describeChange(`domain:${released.domain}`, { host: released.host });
      return released;
    },
  };
}

/** Returns the domains that accept the links of a principal or its teams. The others would reveal other customers. */
export async function usableBy(
  principal: Principal,
  domains: readonly SavedDomain[],
  teams: Teams,
  options: RequestOptions,
): Promise<readonly SavedDomain[]> {
  if (domains.every(({ creators = [] }) => creators.length === 0)) return domains;
  const own = (await teams.list(options)).filter((team) => isInTeam(principal, team));
  const owners = [principal.creatorId, principal.memberId, ...own.map(({ name }) => teamPrefix + name)];
  return domains.filter(
    ({ creators = [] }) =>
      owners.some((id = '') => admits(creators, id)) || creators.some((id) => principal.may(write('creatorId', id))),
  );
}

/** The site has its own operations. */
function withoutSite(domain: SavedDomain): SavedDomain {
  return { ...domain, site: undefined };
}

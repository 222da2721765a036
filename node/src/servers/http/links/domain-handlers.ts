// SPDX-License-Identifier: Apache-2.0
// Implements the operations on domains.
import type { domainOperations } from '@shortlink/api/resources/domains.ts';
import type { DomainService, SavedDomain } from '../../../services/links/domains/domains.ts';
import { defaultAddressOf } from '../../../services/links/domains/short-urls.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import { describeDomain } from '../../shared/describe-change.ts';
import type { Handlers } from '../request/handler.ts';

export function domainHandlers(domains: DomainService, shortUrls: ShortUrls): Handlers<typeof domainOperations> {
  return {
    listDomains: async (_input, { options, principal }) => {
      const seesAll = principal?.scope === 'admin' || principal?.isAuditor === true;
      const hidden = seesAll ? {} : { creators: undefined, reservedCodes: undefined };
      const map = await domains.list(options);
      return {
        domains: map.domains.map((domain) => ({ ...withoutSite(domain), ...hidden })),
        retiredHosts: map.retiredHosts?.map(({ host, domain }) => ({ host, domain })),
        sharedHosts: map.sharedHosts,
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

/** The site has its own operations. */
function withoutSite(domain: SavedDomain): SavedDomain {
  return { ...domain, site: undefined };
}

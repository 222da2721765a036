// SPDX-License-Identifier: Apache-2.0
// Implements the operations on domains.
import type { domainOperations } from '@shortlink/api/resources/domains.ts';
import type { DomainService } from '../../../services/domains/domains.ts';
import { describeDomain } from '../../shared/describe-change.ts';
import { defaultAddressOf } from '../../shared/short-url.ts';
import type { Handlers } from '../request/handler.ts';

export function domainHandlers(domains: DomainService, shortUrlBase = ''): Handlers<typeof domainOperations> {
  return {
    listDomains: async (_input, { options, principal }) => {
      const seesAll = principal?.scope === 'admin' || principal?.isAuditor === true;
      const hidden = seesAll ? {} : { creators: undefined, reservedCodes: undefined };
      return {
        domains: (await domains.list(options)).map((domain) => ({ ...domain, ...hidden })),
        ...defaultAddressOf(shortUrlBase),
      };
    },
    putDomain: async ({ domain, body }, { options, describeChange }) => {
      const stored = await domains.put({ ...body, name: domain, aliases: body.aliases ?? [] }, options);
      describeDomain(describeChange, stored);
      return stored;
    },
    deleteDomain: async ({ domain }, { options, describeChange }) => {
      await domains.remove(domain, options);
      describeChange(`domain:${domain}`);
    },
  };
}

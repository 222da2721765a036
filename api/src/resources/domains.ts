// SPDX-License-Identifier: Apache-2.0
// Operations on domains.
import { domainLimits, restrictionsMax } from '@shortlink/common/domains.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { boundedArray } from '../schemas.ts';

const url = z.string().meta({ format: 'uri', maxLength: domainLimits.urlMaxBytes });
const aliases = boundedArray(z.string(), domainLimits.aliases).describe('Further hosts that serve the same links.');
const destinations = {
  rootUrl: url.optional().describe('The destination of the path /.'),
  notFoundUrl: url.optional().describe('The destination of paths without a link, instead of a 404 page.'),
};
const restriction = (description: string) =>
  boundedArray(z.string().max(1024), restrictionsMax).optional().describe(description);
const restrictions = {
  creators: restriction(
    'If not empty, only these creator IDs can have new links. An entry that ends in `*` is a prefix.',
  ),
  reservedCodes: restriction('Codes that only administrators can use, in any letter case and with any path beneath.'),
};
const switches = {
  caseInsensitive: z
    .boolean()
    .optional()
    .describe('Whether lower-case codes match in any letter case, as they always do on a go-link domain.'),
  previewPage: z.boolean().optional().describe('Whether `/CODE+` shows the destination of an unrestricted link.'),
};
const name = z.string().describe('A host name, or default for the domain of all other hosts.');
const managed = z
  .boolean()
  .optional()
  .describe('True if a ShortLinkCluster declares the domain. Its operator reverts other changes.');
const domain = z
  .object({ name, aliases, ...destinations, ...restrictions, ...switches, managed })
  .meta({ id: 'Domain', description: 'Only administrators and auditors see `creators` and `reservedCodes`.' });
const byName = {
  path: '/api/v1/domains/{domain}',
  tag: 'links',
  parameters: { domain: name },
  access: 'admin',
} as const;

export const domainOperations = {
  listDomains: operation({
    method: 'GET',
    path: '/api/v1/domains',
    tag: 'links',
    summary: 'List domains',
    response: {
      status: 200,
      description: 'The default domain, then the others by name.',
      schema: z
        .object({
          domains: z.array(domain),
          defaultHost: z
            .string()
            .optional()
            .describe('The host name in the short URLs of the default domain, if the node knows it.'),
          defaultPath: z
            .string()
            .optional()
            .describe('The path that precedes the codes in those URLs, such as /go, if any.'),
        })
        .meta({ id: 'DomainList' }),
    },
    access: 'authenticated',
  }),
  putDomain: operation({
    ...byName,
    method: 'PUT',
    summary: 'Add a domain, or replace its settings',
    description:
      'Links of the default domain no longer resolve on the hosts of another domain. If `creators`, `reservedCodes`, `caseInsensitive` or `previewPage` is omitted, it keeps its value.',
    body: z
      .strictObject({ aliases: aliases.optional(), ...destinations, ...restrictions, ...switches })
      .meta({ id: 'DomainSettings' }),
    response: { status: 200, description: 'The domain.', schema: domain },
    errors: ['conflict', 'preconditionFailed'],
  }),
  deleteDomain: operation({
    ...byName,
    method: 'DELETE',
    summary: 'Remove a domain',
    description: 'Its hosts then serve the default domain. Its links are kept, and resolve again if it is added again.',
    response: { status: 204, description: 'The domain was removed, or did not exist.' },
    errors: ['preconditionFailed'],
  }),
};

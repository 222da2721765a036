// SPDX-License-Identifier: Apache-2.0
// Operations on domains.
import { domainLimits, restrictionsMax } from '@shortlink/common/links/domains.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { boundedArray } from '../schemas.ts';

const url = z.string().meta({ format: 'uri', maxLength: domainLimits.urlMaxBytes });
const aliases = boundedArray(z.string(), domainLimits.aliases).describe(
  'Additional hosts that serve the same links. A host that leaves this list is retired, or unassigned if this is the default domain.',
);
const primaryHost = z.string().describe('The host that short URLs show, instead of the name or `links.publicUrl`.');
const hosts = {
  primaryHost: primaryHost.optional(),
  formerHosts: boundedArray(z.string(), domainLimits.formerHosts)
    .optional()
    .describe(
      'Hosts that short URLs showed earlier. They serve the same links until they are released. Ignored in requests.',
    ),
};
const links = z
  .int()
  .optional()
  .describe('The number of live links in the domain. Absent if they could not be counted.');
const warnings = boundedArray(z.string(), 50)
  .optional()
  .describe('Side effects of the write that returned the domain. Ignored in requests.');
const destinations = {
  rootUrl: url.optional().describe('The destination of the path /.'),
  notFoundUrl: url
    .optional()
    .describe(
      'The destination of paths without a link, instead of a 404 page. It can contain `{path}` and `{1}` to `{9}`.',
    ),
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
  .describe('True if a ShortLinkCluster declares the domain. Change its settings there.');
const domain = z
  .object({ name, aliases, ...hosts, ...destinations, ...restrictions, ...switches, managed, warnings })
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
    description:
      'A caller who is limited to one owner gets only the domains that accept the links of that owner or its teams, and no retired hosts.',
    response: {
      status: 200,
      description: 'The default domain, then the others by name.',
      schema: z
        .object({
          domains: z.array(domain),
          retiredHosts: z
            .array(z.object({ host: z.string(), domain: z.string() }))
            .optional()
            .describe('The hosts that domains have dropped, and those of removed domains. They serve no links.'),
          sharedHosts: z
            .array(z.string())
            .optional()
            .describe('The hosts of current and former public URLs with a port or a path, until they are released.'),
          defaultUrl: z
            .string()
            .optional()
            .describe('The base of the default domain’s short URLs, if the node knows it.'),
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
      'Links of the default domain no longer resolve on the hosts of another domain. Naming a former, shared or retired host releases it, with a warning. If `primaryHost`, `creators`, `reservedCodes`, `caseInsensitive` or `previewPage` is omitted, it keeps its value.',
    body: z
      .strictObject({ aliases: aliases.optional(), ...hosts, ...destinations, ...restrictions, ...switches, warnings })
      .meta({ id: 'DomainSettings' }),
    response: { status: 200, description: 'The domain.', schema: domain },
    errors: ['conflict', 'preconditionFailed'],
  }),
  getDomainUsage: operation({
    ...byName,
    method: 'GET',
    path: '/api/v1/domains/{domain}/usage',
    summary: 'Count the links of a domain',
    response: {
      status: 200,
      description: 'The links that a change of the domain would affect.',
      schema: z
        .object({
          links,
          retiresHosts: z.boolean().describe('Always true, because removing a domain retires its hosts.'),
        })
        .meta({ id: 'DomainUsage' }),
    },
  }),
  renameDomain: operation({
    ...byName,
    method: 'POST',
    path: '/api/v1/domains/{domain}:rename',
    summary: 'Change the host in a domain’s short URLs',
    description:
      'Any host of the domain selects it. The previous host keeps serving its links. The `name` of the domain and the codes of its links do not change.',
    body: z.strictObject({ primaryHost }).meta({ id: 'DomainRename' }),
    response: { status: 200, description: 'The domain.', schema: domain },
    errors: ['notFound', 'conflict', 'preconditionFailed'],
    isIdempotent: true,
  }),
  deleteDomain: operation({
    ...byName,
    method: 'DELETE',
    summary: 'Remove a domain',
    description:
      'Its links are kept, and resolve again if it is added again. Its hosts are retired: they serve no links until they are released.',
    response: {
      status: 204,
      description: 'The domain was removed, or did not exist.',
      headers: {
        'X-Shortlink-Stranded-Links': 'The number of links that no longer resolve, if they could be counted.',
      },
    },
    errors: ['conflict', 'preconditionFailed'],
  }),
  releaseHost: operation({
    method: 'POST',
    path: '/api/v1/hosts/{host}:release',
    tag: 'links',
    summary: 'Release a former or retired host',
    description:
      'The host then serves the default domain like any unassigned host, and any domain can take it. Its old short URLs can lead to other links.',
    parameters: { host: z.string().describe('A host name.') },
    response: {
      status: 200,
      description: 'The host was released, or was already free.',
      schema: z
        .object({
          host: z.string(),
          domain: z.string().optional().describe('The domain to which it belonged, if any.'),
          links,
        })
        .meta({ id: 'ReleasedHost' }),
    },
    errors: ['conflict', 'preconditionFailed'],
    access: 'admin',
    isIdempotent: true,
  }),
};

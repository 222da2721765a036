// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { checkAddressRange } from './addresses.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const hostPatterns = {
  kind: 'list',
  default: [],
  maxItems: 500,
  unit: 'host pattern',
  check: checkHostPattern,
} as const;

/** The `links.*` options of a node. */
export const linkOptions = {
  'links.publicUrl': {
    field: 'spec.links.publicUrl',
    kind: 'string',
    default: '',
    unit: 'URL',
    check: checkPublicUrl,
    help: 'Base URL of short links as visitors see it, such as https://go.example.com. The console uses it for short URLs and QR codes. If empty, the console uses redirect.address. If it has a path, the proxy must remove that path from requests.',
  },
  'links.rejectOwnPath': {
    field: 'spec.links.rejectOwnPath',
    kind: 'bool',
    default: true,
    help: 'If links.publicUrl has a path, reject destinations under it to prevent redirect loops. With false, they cause a warning.',
  },
  'links.ownHosts': {
    field: 'spec.links.ownHosts',
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'host or host:port',
    check: checkHost,
    help: 'Host names of this service. Links to them are rejected to prevent redirect loops.',
  },
  'links.codeLength': {
    field: 'spec.links.codeLength',
    kind: 'int',
    default: 8,
    min: limits.generatedCodeMinLength,
    max: limits.generatedCodeMaxLength,
    unit: 'characters',
    help: 'Length of generated codes.',
  },
  'links.unambiguousCodes': {
    field: 'spec.links.unambiguousCodes',
    kind: 'bool',
    default: false,
    help: 'Generate codes without 0, o, 1 and l, which look alike in print.',
  },
  'links.reuseDeadCodes': {
    field: 'spec.links.reuseDeadCodes',
    kind: 'bool',
    default: false,
    help:
      'Allow the code of a deleted or expired link to be reused. Read only when the cluster is created, then stored ' +
      'in the cluster policy.',
  },
  'links.historyDays': {
    field: 'spec.links.historyDays',
    kind: 'int',
    default: 30,
    min: 0,
    max: 3650,
    unit: 'days',
    help: 'How long earlier versions of a link and deleted links can be restored. 0 disables history.',
  },
  'links.keepExpiredDays': {
    field: 'spec.links.keepExpiredDays',
    kind: 'int',
    min: 0,
    max: 36_500,
    unit: 'days',
    default: 0,
    help: 'How long an expired link without expiredUrl keeps its fields, tags and clicks. 0 keeps it indefinitely.',
  },
  'links.schemes': {
    field: 'spec.links.schemes',
    kind: 'list',
    default: ['http', 'https'],
    maxItems: 16,
    unit: 'scheme',
    check: checkScheme,
    help: 'URL schemes allowed in links.',
  },
  'links.allowedDestinations': {
    ...hostPatterns,
    field: 'spec.links.allowedDestinations',
    help: 'If not empty, new destinations must be on one of these hosts. `*.example.com` matches only subdomains.',
  },
  'links.blockedDestinations': {
    ...hostPatterns,
    field: 'spec.links.blockedDestinations',
    help: 'Hosts that are rejected as new destinations, even if links.allowedDestinations matches them.',
  },
  'links.blocklistFile': {
    field: undefined,
    kind: 'string',
    default: '',
    path: true,
    help: 'File of hosts, such as a malware feed. They are rejected as new destinations, and existing links to them do not redirect. It is reloaded when it changes.',
  },
  'links.blocklistExemptions': {
    ...hostPatterns,
    field: 'spec.links.blocklistExemptions',
    help: 'Hosts that links.blocklistFile does not block. Bans and links.blockedDestinations still apply to them.',
  },
  'links.fetchTitles': {
    field: 'spec.links.fetchTitles',
    kind: 'bool',
    default: false,
    help: 'Request each destination that is entered in the console, to suggest its title.',
  },
  'links.titleNetworks': {
    field: 'spec.links.titleNetworks',
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'IP address or CIDR range',
    check: checkAddressRange,
    help: 'Private networks from which titles may be fetched. Everyone who may create links can then read the titles of their pages. By default, only public addresses are allowed.',
  },
} as const satisfies NodeOptionTable;

/** Validates `links.publicUrl`. Returns the problem, or undefined if the value is valid or unset. */
export function checkPublicUrl(text: string): string | undefined {
  // Same pattern as in the CRD: a node must start with every value that Kubernetes accepts.
  const pattern = /^https?:\/\/([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(\/[A-Za-z0-9._~/-]*)?$/;
  if (text === '' || pattern.test(text)) return undefined;
  return 'not an ASCII http or https URL without credentials, query or fragment, such as https://go.example.com';
}

export function checkHost(text: string): string | undefined {
  return /^[\p{L}\p{N}][\p{L}\p{M}\p{N}.-]{0,252}(?::\d{1,5})?$/u.test(text) ? undefined : 'not host or host:port';
}

export function checkHostPattern(text: string): string | undefined {
  const isName = /^(?:\*\.)?[\p{L}\p{N}_][\p{L}\p{M}\p{N}_.-]{0,252}$/u.test(text);
  if (isName || (/^\[[\da-f:.]+\]$/i.test(text) && URL.canParse(`http://${text}/`))) return undefined;
  return 'not a host such as example.com or *.example.com, without a scheme, port or path';
}

function checkScheme(text: string): string | undefined {
  return /^[a-z][a-z0-9+.-]{0,31}$/.test(text) ? undefined : 'not a lowercase URL scheme';
}

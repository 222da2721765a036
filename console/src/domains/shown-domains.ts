// SPDX-License-Identifier: Apache-2.0
import { toUnicode } from 'punycode';
import type { Api } from '@shortlink/client';
import { hostsOf } from '@shortlink/client/codes.ts';

/** Each row of the list counts its links with a request, so a long list is shown in parts. */
export const domainsPerPage = 50;

/** Returns the domains that have the text in their name or in one of their hosts. */
export function domainsWith(domains: readonly Api.Domain[], text: string): readonly Api.Domain[] {
  const wanted = text.trim().toLowerCase();
  const matches = (host: string): boolean => host.includes(wanted) || toUnicode(host).includes(wanted);
  return domains.filter((domain) => [domain.name, ...hostsOf(domain)].some(matches));
}

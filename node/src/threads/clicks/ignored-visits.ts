// SPDX-License-Identifier: Apache-2.0
import { addressRanges } from '../../adapters/system/address-ranges.ts';
import { TrustedProxies } from '../../adapters/visitors/trusted-proxies.ts';
import type { Config } from '../../config/options.ts';
import { fieldsOf } from '../../services/analytics/visitors/visitors.ts';

/** `head` is a well-formed HTTP/1.x request head. */
export type VisitFilter = (head: string, peerAddress: string) => boolean;

const requestQuery = /^\s*\S+ [^ ?#]*\?([^ #]*)/;

/** Returns a function that recognizes the visits that are redirected but not counted. */
export function ignoredVisits(
  { ignoreNetworks, ignoreParameter }: Pick<Config['clicks'], 'ignoreNetworks' | 'ignoreParameter'>,
  trustedProxies: readonly string[],
): VisitFilter {
  const proxies = new TrustedProxies(trustedProxies);
  const isInNetworks = addressRanges(ignoreNetworks);
  return (head, peerAddress) => {
    if (ignoreParameter !== '' && hasParameter(head, ignoreParameter)) return true;
    if (ignoreNetworks.length === 0) return false;
    const address = proxies.clientAddress(peerAddress, fieldsOf(head).forwardedFor);
    return address !== undefined && isInNetworks(address);
  };
}

function hasParameter(head: string, name: string): boolean {
  const query = requestQuery.exec(head)?.[1];
  return query !== undefined && new URLSearchParams(query).has(name);
}

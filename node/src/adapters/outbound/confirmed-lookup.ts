// SPDX-License-Identifier: Apache-2.0
// Resolves a host name, and fails with ENOTFOUND only if the name does not exist. `dns.lookup` also uses that code "when
// the lookup fails in other ways" (Node.js documentation), so such a failure is confirmed with a DNS query, whose errors
// distinguish a negative response from a name server that is unreachable or failing.
import type { LookupAddress } from 'node:dns';
import dns from 'node:dns/promises';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';

/** The name does not exist, has no record of the requested type, or is not a valid DNS name. */
const negativeCodes: ReadonlySet<string | undefined> = new Set([dns.NOTFOUND, dns.NODATA, dns.BADNAME]);

const queryLimits = { timeout: 2000, tries: 2 } as const;

export async function confirmedLookup(hostname: string): Promise<readonly LookupAddress[]> {
  try {
    return await dns.lookup(hostname, { all: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOTFOUND') throw error;
    const [topLevel, secondLevel] = hostNameOf(hostname).split('.').toReversed();
    if (secondLevel === undefined) throw new Error('only its own network knows a name without a dot', { cause: error });
    const resolver = new dns.Resolver(queryLimits);
    const addresses = await Promise.all(
      [resolver.resolve4(hostname), resolver.resolve6(hostname)].map(async (query) => query.catch(noRecords)),
    );
    if (addresses.flat().length > 0)
      throw new Error('the lookup failed, although the name has an address', { cause: error });
    if (!(await knowsZone(resolver, `${topLevel}.`)))
      throw new Error(`the name server does not know the top-level domain ${topLevel}`, { cause: error });
    throw error;
  }
}

/**
 * A negative response proves nothing if the name is in a private zone, such as `internal`, or if a DNS firewall gives it
 * to every query. In both cases, the name server cannot name the servers of the top-level domain either. The result is
 * not cached, because the network can change during a long check, and later hosts would then count as missing.
 */
async function knowsZone(resolver: dns.Resolver, zone: string): Promise<boolean> {
  return (await resolver.resolveNs(zone).catch(noRecords)).length > 0;
}

function noRecords(error: NodeJS.ErrnoException): readonly string[] {
  if (negativeCodes.has(error.code)) return [];
  throw error;
}

// SPDX-License-Identifier: Apache-2.0
// Resolves a host name, and fails with ENOTFOUND only if the name does not exist. `dns.lookup` also uses that code "when
// the lookup fails in other ways" (Node.js documentation), so such a failure is confirmed with a DNS query, whose errors
// distinguish a negative response from a name server that is unreachable or failing.
import type { LookupAddress } from 'node:dns';
import dns from 'node:dns/promises';

/** The name does not exist, has no record of the requested type, or is not a valid DNS name. */
const negativeCodes: ReadonlySet<string | undefined> = new Set([dns.NOTFOUND, dns.NODATA, dns.BADNAME]);

const queryLimits = { timeout: 2000, tries: 2 } as const;

export async function confirmedLookup(hostname: string): Promise<readonly LookupAddress[]> {
  try {
    return await dns.lookup(hostname, { all: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOTFOUND') throw error;
    const resolver = new dns.Resolver(queryLimits);
    const addresses = await Promise.all(
      [resolver.resolve4(hostname), resolver.resolve6(hostname)].map(async (query) => query.catch(noAddresses)),
    );
    if (addresses.flat().length > 0)
      throw new Error('the lookup failed, although the name has an address', { cause: error });
    if (await deniesRoot(resolver)) throw new Error('the name server denies that any name exists', { cause: error });
    throw error;
  }
}

/**
 * The root of the DNS always exists, but a DNS firewall can give the same negative response to every query. The result
 * is not cached, because the network can change during a long check, and later hosts would then count as missing.
 */
async function deniesRoot(resolver: dns.Resolver): Promise<boolean> {
  return resolver.resolveNs('.').then(
    () => false,
    (error: NodeJS.ErrnoException) => error.code === dns.NOTFOUND,
  );
}

function noAddresses(error: NodeJS.ErrnoException): readonly string[] {
  if (negativeCodes.has(error.code)) return [];
  throw error;
}

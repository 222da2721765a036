// SPDX-License-Identifier: Apache-2.0
import { isIP } from 'node:net';
import { addressRanges } from '../system/address-ranges.ts';

/** Bounds the work for one request. Real chains have two or three proxies. */
const maxHops = 16;

/** Finds the address of a client behind the proxies in `redirect.trustedProxies`. */
export class TrustedProxies {
  readonly #isTrusted: ((address: string) => boolean) | undefined;

  /** `ranges` are valid IP addresses or CIDR ranges. */
  constructor(ranges: readonly string[]) {
    this.#isTrusted = ranges.length === 0 ? undefined : addressRanges(ranges);
  }

  has(peerAddress: string): boolean {
    const address = plainAddress(peerAddress);
    return address !== undefined && this.#isTrusted?.(address) === true;
  }

  /**
   * Returns the client's address: the last address in the chain that is not a trusted proxy. Each proxy appends the
   * address of its peer to X-Forwarded-For, but the client can forge any earlier entries. Returns undefined if the
   * selected entry is not an IP address.
   */
  clientAddress(peerAddress: string, forwardedFor: string): string | undefined {
    let address = plainAddress(peerAddress);
    if (this.#isTrusted === undefined) return address;
    const hops = forwardedFor.split(',').filter((hop) => hop.trim() !== '');
    for (const hop of hops.slice(-maxHops).toReversed()) {
      if (address === undefined || !this.#isTrusted(address)) break;
      address = plainAddress(hop.trim());
    }
    return address;
  }
}

/**
 * Returns the bare IP address, or undefined if it is invalid. Strips any port (which some load balancers append), IPv6
 * zone ID, and the `::ffff:` prefix that a dual-stack listener adds.
 */
function plainAddress(text: string): string | undefined {
  const match = /^\[(.*)\](?::\d+)?$|^(?:::ffff:)?(\d+\.[\d.]+)(?::\d+)?$/i.exec(text);
  if (match?.[1] !== undefined) return match[1].startsWith('[') ? undefined : plainAddress(match[1]);
  const address = match?.[2] ?? text;
  return isIP(address) === 0 ? undefined : address.split('%')[0];
}

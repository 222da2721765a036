// SPDX-License-Identifier: Apache-2.0
// Groups visitors by network, for the rate limits on unknown codes and wrong passwords.

/** Returns the visitor's IP address behind any trusted proxies. */
export type ClientAddress = (peerAddress: string, forwardedFor: string) => string | undefined;

/**
 * Returns the visitor's network. `head` is the HTTP request line and headers, decoded as Latin-1. All visitors whose
 * address is unknown count as one network.
 */
export function clientNetwork(head: string, peerAddress: string, clientAddress: ClientAddress): string {
  const forwardedFor = Array.from(head.matchAll(/\r\nx-forwarded-for:([^\r]*)/gi), ([, value]) => value).join(',');
  const address = clientAddress(peerAddress, forwardedFor);
  return address === undefined ? '' : networkOf(address);
}

/**
 * Returns the /24 of an IPv4 address or the /56 of an IPv6 address, because one ISP customer may control a block of
 * that size.
 */
function networkOf(address: string): string {
  if (!address.includes(':')) return address.split('.', 3).join('.');
  const [left = [], right = []] = address.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const groups = [...left, ...Array.from({ length: 8 - left.length - right.length }, () => '0'), ...right];
  const [a = 0, b = 0, c = 0, d = 0] = groups.map((group) => Number.parseInt(group, 16));
  return [a, b, c, d >> 8].join(':');
}

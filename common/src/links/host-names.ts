// SPDX-License-Identifier: Apache-2.0
// Gives each host one spelling, so that no other spelling escapes a comparison.

/** This package is compiled without the types of browsers and Node.js, which both have this class. */
declare const URL: {
  new (text: string): { readonly hostname: string };
  canParse(text: string): boolean;
  parse(text: string): { readonly hostname: string } | null;
};

/**
 * Returns a host in lower case and Punycode, without a scheme, a port or trailing dots. An IPv4-mapped address becomes
 * its IPv4 address. This does not validate the host: a text that is none is only converted to lower case.
 */
export function hostNameOf(text: string): string {
  if (/^[a-z][a-z\d.-]*\.[a-z]+$/.test(text)) return text;
  const url = `http://${text.trim().replace(/^https?:\/\//i, '')}`;
  const host = (URL.canParse(url) ? new URL(url).hostname : text.toLowerCase()).replace(/(?<!\.)\.+$/, '');
  const groups = /^\[::ffff:([\da-f]+):([\da-f]+)\]$/.exec(host)?.slice(1);
  return groups ? hostNameOf(`0x${groups.map((group) => group.padStart(4, '0')).join('')}`) : host;
}

/** Redirects call this, so the usual form of a URL is not parsed. */
export function hostnameOf(url: string): string {
  return /^https?:\/\/([a-z][a-z\d.-]*\.[a-z]+)\//.exec(url)?.[1] ?? URL.parse(url)?.hostname ?? '';
}

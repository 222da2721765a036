// SPDX-License-Identifier: Apache-2.0

const hostMaxLength = 60;
/** Scheme, optional credentials, host and optional port. Browsers send international names as Punycode. */
const origin =
  /^[a-z][a-z0-9+.-]{0,31}:\/\/(?:[^/?#@]{0,256}@)?(?:www\.)?([a-z0-9][a-z0-9._-]{0,253})(?::\d{0,5})?(?:[/?#]|$)/i;
/** A host whose last label is a number is an IPv4 address (WHATWG URL, "ends in a number"). */
const endsInNumber = /(?:^|\.)(?:\d+|0x[0-9a-f]*)$/;

/** Returns the host name in a Referer header, without `www.`; undefined if it is malformed, too long or an IP address. */
export function referrerHost(header: string): string | undefined {
  const host = origin.exec(header)?.[1]?.toLowerCase().replace(/\.+$/, '');
  return host === undefined || host.length > hostMaxLength || endsInNumber.test(host) ? undefined : host;
}

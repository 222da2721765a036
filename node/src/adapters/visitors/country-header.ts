// SPDX-License-Identifier: Apache-2.0

/** Cloudflare sends XX for an unknown country and T1 for Tor. ZZ is the unknown region of Unicode's CLDR. */
const knownCountry = /^(?!XX|ZZ)[A-Z]{2}$/;

/** Returns a function that reads the country from a request head. `name` is a valid `redirect.countryHeader`. */
export function countryHeaderReader(name: string): (head: string) => string | undefined {
  const field = new RegExp(`\r\n${name}:([^\r]*)`, 'gi');
  return (head) => {
    // If a proxy appends its value instead of replacing the header, the earlier values are the visitor's own.
    const values = [...head.matchAll(field)].at(-1)?.[1];
    const code = values?.split(',').at(-1)?.trim().toUpperCase();
    return code !== undefined && knownCountry.test(code) ? code : undefined;
  };
}

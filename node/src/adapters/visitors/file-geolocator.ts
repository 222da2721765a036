// SPDX-License-Identifier: Apache-2.0
import type { Geolocator } from '../../ports/geolocator.ts';
import { WatchedFiles } from '../system/watched-files.ts';
import { CountryDatabase } from './country-database.ts';
import { TrustedProxies } from './trusted-proxies.ts';

export interface GeolocatorOptions {
  /** The path of an MMDB file, or an empty string if there is no country database. */
  readonly countryFile: string;
  readonly countryHeader?: string;
  readonly trustedProxies: readonly string[];
}

/** Cloudflare sends XX for an unknown country and T1 for Tor. ZZ is the unknown region of Unicode's CLDR. */
const knownCountry = /^(?!XX|ZZ)[A-Z]{2}$/;

/**
 * Looks up countries in an MMDB file, which is reloaded when it changes. A missing or damaged file is reported but is
 * never fatal, because redirects must not depend on geolocation. The last valid version of the file stays in use.
 * A country that a trusted proxy reports in `countryHeader` takes precedence.
 */
export class FileGeolocator implements Geolocator {
  readonly #proxies: TrustedProxies;
  readonly #readHeader: ((head: string) => string | undefined) | undefined;
  readonly #watched: WatchedFiles<void> | undefined;
  #database: CountryDatabase | undefined;

  constructor(
    { countryFile, countryHeader = '', trustedProxies }: GeolocatorOptions,
    onError: (error: unknown) => void,
  ) {
    this.#proxies = new TrustedProxies(trustedProxies);
    if (countryHeader !== '') this.#readHeader = countryHeaderReader(countryHeader);
    if (countryFile === '') return;
    const load = ([bytes]: readonly (Buffer | undefined)[]): void => {
      try {
        if (bytes === undefined) onError(new Error('the file does not exist'));
        else this.#database = new CountryDatabase(bytes, onError);
      } catch (error) {
        onError(error);
      }
    };
    try {
      this.#watched = new WatchedFiles([countryFile], load, { onError });
    } catch (error) {
      onError(error);
    }
  }

  countryOf(peerAddress: string, forwardedFor: string, head = ''): string | undefined {
    const reported = this.#readHeader?.(head);
    if (reported !== undefined && this.#proxies.has(peerAddress)) return reported;
    if (this.#database === undefined) return undefined;
    const address = this.#proxies.clientAddress(peerAddress, forwardedFor);
    return address && this.#database.countryOf(address);
  }

  stop(): void {
    this.#watched?.stop();
  }
}

/** Returns a function that reads the country from a request head. `name` is a valid `redirect.countryHeader`. */
function countryHeaderReader(name: string): (head: string) => string | undefined {
  const field = new RegExp(`\r\n${name}:([^\r]*)`, 'gi');
  return (head) => {
    // If a proxy appends its value instead of replacing the header, the earlier values are the visitor's own.
    const values = [...head.matchAll(field)].at(-1)?.[1];
    const code = values?.split(',').at(-1)?.trim().toUpperCase();
    return code !== undefined && knownCountry.test(code) ? code : undefined;
  };
}

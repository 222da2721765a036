// SPDX-License-Identifier: Apache-2.0
import { readFileSync, statSync } from 'node:fs';
import { CountryDatabase } from './country-database.ts';
import type { GeolocatorOptions } from './file-geolocator.ts';

/** Returns a function that reports whether a header or a database provides the countries of visitors. */
export function countrySourceCheck({
  countryFile,
  countryHeader = '',
  trustedProxies,
}: GeolocatorOptions): () => boolean {
  return countryHeader !== '' && trustedProxies.length > 0 ? () => true : countryFileCheck(countryFile);
}

/**
 * Returns a function that reports whether the country database is usable, without keeping it in memory. An invalid file
 * is read again only after it changes. A valid one is never read again, because `FileGeolocator` keeps using it.
 */
export function countryFileCheck(path: string): () => boolean {
  let isUsable = false;
  let checkedVersion = '';
  return () => {
    if (isUsable || path === '') return isUsable;
    try {
      const { ino, size, ctimeMs } = statSync(path);
      const version = [ino, size, ctimeMs].join();
      if (version === checkedVersion) return false;
      checkedVersion = version;
      void new CountryDatabase(readFileSync(path));
      isUsable = true;
    } catch {
      // The clicks thread logs the cause.
    }
    return isUsable;
  };
}

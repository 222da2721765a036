// SPDX-License-Identifier: Apache-2.0
// Takes the flags and icons of the statistics from their npm packages.
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { flagFile, iconFile, rowIcons } from './src/clicks/pictures.ts';

const flagPackage = import.meta.resolve('country-flag-icons/package.json');
const iconPackage = import.meta.resolve('bootstrap-icons/package.json');

/** A file of each package, by which its license is found. */
export const pictureModules = [flagPackage, iconPackage].map((url) => fileURLToPath(url));

/** Returns file contents by name. */
export function readPictures(): Record<string, string> {
  const flags = readdirSync(new URL('3x2', flagPackage))
    .filter((file) => /^[A-Z]{2}\.svg$/.test(file))
    .map(
      (file) => [flagFile(basename(file, '.svg')), readFileSync(new URL(`3x2/${file}`, flagPackage), 'utf8')] as const,
    );
  const icons = [...rowIcons].map(([name, [icon, color]]) => {
    const svg = readFileSync(new URL(`icons/${icon}.svg`, iconPackage), 'utf8');
    return [iconFile(name), svg.replace('currentColor', color)] as const;
  });
  return Object.fromEntries([...flags, ...icons]);
}

// SPDX-License-Identifier: Apache-2.0
// Identifies the npm packages in a bundle from the paths of its modules. A bundle has no node_modules directory, so the
// license list and SBOM generated here are the only record of its third-party code.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

interface BundledPackage {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  /** The contents of the package's license and notice files. */
  readonly texts: readonly string[];
}

const mitTerms = `
Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated
documentation files (the "Software"), to deal in the Software without restriction, including without
limitation the rights to use, copy, modify, merge, publish, distribute, sublicense, and/or sell copies of the
Software, and to permit persons to whom the Software is furnished to do so, subject to the following
conditions:

The above copyright notice and this permission notice shall be included in all copies or substantial portions
of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED
TO THE WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL
THE AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF
CONTRACT, TORT OR OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER
DEALINGS IN THE SOFTWARE.`;

/**
 * Returns the license texts of the packages that contain these modules.
 * @throws Error if a package has no license file. Apache-2.0 packages are exempt, because the project's own LICENSE
 * contains that text, and so are MIT packages that name their copyright holder.
 */
export function licensesOf(modules: readonly string[]): string {
  const sections = packagesOf(modules).map(({ name, version, license, texts }) => {
    if (texts.length === 0 && !license.includes('Apache-2.0'))
      throw new Error(`${name} ${version} cannot be bundled, because it has no license file`);
    return `${name} ${version}: ${license}\n\n${texts.join('\n\n')}\n`;
  });
  return sections.join('\n');
}

/** Returns a CycloneDX SBOM for vulnerability scanners. It lists the packages that the given modules belong to. */
export function sbomOf(modules: readonly string[]): string {
  const components = packagesOf(modules).map(({ name, version, license }) => {
    const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
    return { 'bom-ref': purl, type: 'library', name, version, purl, licenses: [{ license: { name: license } }] };
  });
  return `${JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.5', version: 1, components }, undefined, 2)}\n`;
}

function packagesOf(modules: readonly string[]): BundledPackage[] {
  const directories = new Set(
    modules.flatMap((path) => /^\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  );
  // npm may install one version in several directories.
  const byId = new Map([...directories].map(readPackage).map((one) => [`${one.name} ${one.version}`, one]));
  return [...byId].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
}

function readPackage(directory: string): BundledPackage {
  const manifest = readFileSync(join(directory, 'package.json'), 'utf8');
  const { name, version, license, author } = JSON.parse(manifest) as Pick<BundledPackage, 'name' | 'version'> & {
    readonly license?: string;
    readonly author?: unknown;
  };
  const files = readdirSync(directory).filter((file) => /^(?:(?:un)?licen[cs]e|notice|copying)/i.test(file));
  const texts = files.toSorted().map((file) => readFileSync(join(directory, file), 'utf8').trim());
  if (texts.length === 0 && license === 'MIT') texts.push(...mitNotice(directory, author));
  return { name, version, license: license ?? 'see the license file', texts };
}

/** Returns the notice of an MIT package without a license file, using the copyright line in its README or its author. */
function mitNotice(directory: string, author: unknown): string[] {
  const readme = join(directory, 'README.md');
  const stated = existsSync(readme) ? /^Copyright .+/m.exec(readFileSync(readme, 'utf8'))?.[0] : undefined;
  const copyright = stated ?? (typeof author === 'string' ? `Copyright (c) ${author}` : undefined);
  return copyright === undefined ? [] : [`${copyright}\n${mitTerms}`];
}

// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildLibrary } from './library.ts';
import type { NativeParts } from './library.ts';
import { listingFields, packagedReadme } from './listing.ts';

interface Packed {
  readonly filename: string;
  readonly size: number;
  readonly unpackedSize: number;
}

/**
 * The package.json fields that npm needs to install the archive. `scripts` is omitted: the installed package needs no
 * scripts, and the user would have to approve them.
 */
const kept = ['name', 'version', 'description', 'license', 'bin', 'type', 'engines'];

/** Writes the unpacked package to `directory`. Its `bin/shortlink` runs the bundled code. */
export async function writePackage(root: string, directory: string, parts: NativeParts): Promise<void> {
  await buildLibrary(root, join(directory, 'lib'), parts);
  for (const name of ['bin', 'LICENSE']) cpSync(join(root, name), join(directory, name), { recursive: true });
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<string, unknown>;
  const published = { ...Object.fromEntries(kept.map((name) => [name, manifest[name]])), ...listingFields() };
  writeFileSync(join(directory, 'README.md'), packagedReadme(root, 'tools/package/npm-readme.md'));
  writeFileSync(join(directory, 'package.json'), `${JSON.stringify(published, undefined, 2)}\n`);
}

/**
 * Packs the npm package into `dist`. Returns a summary line with the archive's path and the packed and unpacked sizes.
 */
export async function pack(root: string, parts: NativeParts): Promise<string> {
  const dist = join(root, 'dist');
  const directory = join(dist, 'package');
  rmSync(directory, { recursive: true, force: true });
  try {
    await writePackage(root, directory, parts);
    const output = execFileSync('npm', ['pack', '--json', '--pack-destination', dist], {
      cwd: directory,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    return summaryOf(output);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Summarizes the output of `npm pack --json`, which is an object in npm 12 and an array in earlier versions. */
function summaryOf(output: string): string {
  const [packed] = Object.values(JSON.parse(output) as Record<string, Packed>);
  if (packed === undefined) throw new Error('npm pack did not produce an archive');
  const { filename, size, unpackedSize } = packed;
  return `dist/${filename}: ${megabytes(size)}, installed ${megabytes(unpackedSize)}`;
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}

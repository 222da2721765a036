// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { dirname, join } from 'node:path';
import { build } from 'rolldown';
import manifest from './package.json' with { type: 'json' };

/** Bundles the console and returns the contents of its files by name. */
export async function bundleConsole(): Promise<Record<string, string>> {
  const { output } = await build({
    cwd: import.meta.dirname,
    input: 'src/main.tsx',
    platform: 'browser',
    tsconfig: 'tsconfig.json',
    write: false,
    output: { format: 'esm', minify: true, codeSplitting: false },
  });
  return {
    ...readFolder('public'),
    'console.js': output[0].code,
    'console.css': Object.values(readFolder('styles')).join('\n'),
    'licenses.txt': Object.keys(manifest.dependencies).map(licenseOf).join('\n'),
  };
}

/** Alphabetical order is also the cascade order of the stylesheets. */
function readFolder(name: string): Record<string, string> {
  const folder = join(import.meta.dirname, name);
  const files = readdirSync(folder).toSorted();
  return Object.fromEntries(files.map((file) => [file, readFileSync(join(folder, file), 'utf8')]));
}

function licenseOf(dependency: string): string {
  const path = findPackageJSON(dependency, import.meta.url);
  if (path === undefined) throw new Error(`${dependency} is not installed: run npm ci`);
  return `${dependency}\n\n${readFileSync(join(dirname(path), 'LICENSE'), 'utf8')}`;
}

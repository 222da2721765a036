// SPDX-License-Identifier: Apache-2.0
// Packs `@shortlink/client`, the client for browsers and Node.js.
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { listingFields, packagedReadme } from './listing.ts';

/** Packs the client into `dist`, and returns a line with the archive's path and the size of its JavaScript. */
export function packClient(root: string): string {
  const dist = join(root, 'dist');
  const directory = join(dist, 'client');
  mkdirSync(directory, { recursive: true });
  try {
    compileClient(root, join(directory, 'lib'));
    const { version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<
      string,
      unknown
    >;
    const manifest = {
      name: '@shortlink/client',
      version,
      description: 'Links, keys, watches and streams of a Shortlink cluster, for browsers and Node.js',
      license,
      ...listingFields(),
      type: 'module',
      // For `moduleResolution: node10`, which ignores `exports`.
      main: './lib/index.js',
      types: './lib/index.d.ts',
      exports: { '.': { types: './lib/index.d.ts', default: './lib/index.js' } },
      sideEffects: false,
      engines: { node: '>=20' },
    };
    writeFileSync(join(directory, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
    cpSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
    writeFileSync(join(directory, 'README.md'), packagedReadme(root, 'client/README.md'));
    const size = sizeOf(join(directory, 'lib'));
    const pack = ['pack', '--silent', '--pack-destination', dist];
    const file = execFileSync('npm', pack, {
      cwd: directory,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    }).trim();
    return `dist/${file}: ${size}`;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** @throws Error if compilation fails */
export function compileClient(root: string, out: string): void {
  const tsc = [join(root, 'node_modules', '.bin', 'tsc'), '-p', join(root, 'client')];
  const settings = ['--noEmit', 'false', '--declaration', '--rewriteRelativeImportExtensions', '--outDir', out];
  execFileSync(process.execPath, [...tsc, ...settings, '--rootDir', join(root, 'client', 'src')], {
    stdio: ['ignore', 'inherit', 'inherit'],
  });
}

function sizeOf(directory: string): string {
  const code = globSync('**/*.js', { cwd: directory }).map((file) => readFileSync(join(directory, file)));
  const bytes = Buffer.concat(code);
  const kilobytes = (length: number): string => `${(length / 1000).toFixed(1)} kB`;
  return `${kilobytes(bytes.length)} of JavaScript, ${kilobytes(gzipSync(bytes).length)} compressed`;
}

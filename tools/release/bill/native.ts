// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Component } from './component.ts';

interface BindingPart {
  readonly name: string;
  readonly version: string;
  readonly license: string;
}

/** The GitHub repositories of the libraries in the binding. */
const repositories: Readonly<Record<string, string>> = { rocksdb: 'facebook/rocksdb', zstd: 'facebook/zstd' };
/** The keys of `process.versions` that do not refer to a bundled library. */
const interfaces: ReadonlySet<string> = new Set(['node', 'modules', 'napi', 'unicode', 'cldr', 'tz']);

/**
 * Returns the libraries that are compiled into the RocksDB binding. npm does not know about them, so
 * tools/binding/build.sh lists them in components.json.
 */
export function bindingParts(directory: string): Component[] {
  const parts = JSON.parse(readFileSync(join(directory, 'components.json'), 'utf8')) as readonly BindingPart[];
  return parts.map(({ name, version, license }) => {
    const repository = repositories[name];
    // Strip Debian's version suffix, as in 1.5.4+dfsg2-5.
    const upstream = version.replace(/[+-].*$/, '');
    const purl =
      repository === undefined
        ? `pkg:generic/${encodeURIComponent(name)}@${version}`
        : `pkg:github/${repository}@v${upstream}`;
    return { 'bom-ref': purl, type: 'library', name, version, purl, licenses: [{ expression: license }] };
  });
}

/** Returns the component for Node.js and its bundled libraries, given its `process.versions`. */
export function nodeProgram(versions: Readonly<Record<string, string | undefined>>): Component {
  const { node: version = '' } = versions;
  const purl = `pkg:generic/node@${version}`;
  return {
    'bom-ref': purl,
    // Syft and Grype ignore components of the type `platform`.
    type: 'application',
    name: 'Node.js',
    version,
    purl,
    cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
    licenses: [{ license: { id: 'MIT' } }],
    components: Object.entries(versions)
      .filter(([name, of = '']) => !interfaces.has(name) && of !== '')
      .map(([name, of = '']) => ({ 'bom-ref': `${purl}#${name}`, type: 'library', name, version: of })),
  };
}

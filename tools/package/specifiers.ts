// SPDX-License-Identifier: Apache-2.0
import { posix } from 'node:path';

/** Where the modules lie in the package that a checkout finds by a name. */
const places: readonly (readonly [RegExp, string])[] = [
  [/^@shortlink\/(api|client|common|proto)\/(.+)\.ts$/, '$1/src/$2.js'],
  [/^rocksdb\/binding\.js$/, 'rocksdb/binding.js'],
];

const named = /(?<=['"])(?:@shortlink\/(?:api|client|common|proto)\/[^'"]+\.ts|rocksdb\/binding\.js)(?=['"])/g;
const besides = /(?<=new URL\(['"])([^'"]+)\.ts(?=['"], import\.meta\.url\))/g;

/**
 * Points the imports of a compiled file at the other compiled files, where the compiler leaves them: those by the name of a workspace, and
 * the programs of threads and processes. `file` is relative to the folder that has all compiled files.
 */
export function withInstalledImports(file: string, text: string): string {
  const relative = (specifier: string): string => {
    const target = places.reduce((path, [from, to]) => path.replace(from, to), specifier);
    const path = posix.relative(posix.dirname(file), target);
    return path.startsWith('.') ? path : `./${path}`;
  };
  return text.replace(named, relative).replace(besides, '$1.js');
}

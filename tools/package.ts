// SPDX-License-Identifier: Apache-2.0
// Builds the npm package. By default, it writes only the `lib` directory, which an installation from Git needs.
// `--pack` writes archives to `dist`, and `--into` writes the unpacked package to a directory. Usage: package.ts
// [--pack | --into DIR] [--platforms linux-x64,linux-arm64] [--bindings DIR]
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { packClient } from './package/client.ts';
import { buildLibrary } from './package/library.ts';
import { thisPlatform } from './package/native.ts';
import { pack, writePackage } from './package/pack.ts';

const root = dirname(import.meta.dirname);
const { values } = parseArgs({
  options: {
    pack: { type: 'boolean', default: false },
    into: { type: 'string' },
    platforms: { type: 'string', default: thisPlatform },
    bindings: { type: 'string', default: '' },
  },
});
const { bindings, pack: isPacked } = values;
const parts = { platforms: values.platforms.split(/[\s,]+/).filter(Boolean), bindings, isPartial: !isPacked };
try {
  if (values.pack) process.stdout.write(`${await pack(root, parts)}\n${packClient(root)}\n`);
  else if (values.into !== undefined) await writePackage(root, resolve(values.into), parts);
  else await buildLibrary(root, join(root, 'lib'), parts);
} catch (error) {
  process.stderr.write(`package: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}

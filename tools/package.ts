// SPDX-License-Identifier: Apache-2.0
// Makes the npm package: package.ts [--pack] [--platforms linux-x64,linux-arm64] [--bindings FOLDER]. Without --pack it only compiles what
// the package has into `lib`, as an installation from Git needs it. See docs/quickstart.md#install-with-npm.
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { packClient } from './package/client.ts';
import { buildLibrary } from './package/library.ts';
import { thisPlatform } from './package/native.ts';
import { pack } from './package/pack.ts';

const root = dirname(import.meta.dirname);
const { values } = parseArgs({
  options: {
    pack: { type: 'boolean', default: false },
    platforms: { type: 'string', default: thisPlatform },
    bindings: { type: 'string', default: '' },
  },
});
const { bindings, pack: isPacked } = values;
const parts = { platforms: values.platforms.split(/[\s,]+/).filter(Boolean), bindings, isPartial: !isPacked };
try {
  if (values.pack) process.stdout.write(`${pack(root, parts)}\n${packClient(root)}\n`);
  else buildLibrary(root, join(root, 'lib'), parts);
} catch (error) {
  process.stderr.write(`package: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}

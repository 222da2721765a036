// SPDX-License-Identifier: Apache-2.0
// Makes releases, as docs/releasing.md says: release.ts VERSION sets the version of packages, lock file, charts and images, `build` leaves
// all files of a release in dist, and `check` looks whether they are complete.
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildRelease } from './release/build.ts';
import type { Sources } from './release/build.ts';
import { checkRelease } from './release/check.ts';
import { missingNeeds, releaseNeeds } from './release/needs.ts';
import { setVersion, versionOf } from './release/set-version.ts';

const root = dirname(import.meta.dirname);
try {
  await main();
} catch (error) {
  process.stderr.write(`release: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 2;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      bindings: { type: 'string' },
      'build-image': { type: 'string' },
      'runtime-image': { type: 'string' },
    },
  });
  const [command = ''] = positionals;
  if (command === 'check') await check();
  else if (command === 'build') {
    const { bindings, 'build-image': buildImage, 'runtime-image': runtimeImage } = values;
    await build({ bindings, buildImage, runtimeImage });
  } else setVersion(root, command);
}

async function build(sources: Sources): Promise<void> {
  const missing = missingNeeds(releaseNeeds);
  if (missing !== undefined) throw new Error(missing);
  const reasons = await buildRelease(root, sources);
  await check();
  if (reasons.length > 0) process.stdout.write(`This is not a release build because ${reasons.join(', and ')}.\n`);
}

async function check(): Promise<void> {
  const version = versionOf(root);
  const { problems, isRelease } = await checkRelease(join(root, 'dist'), version);
  if (problems.length > 0) throw new Error(`dist is not complete:\n  ${problems.join('\n  ')}`);
  process.stdout.write(`dist has all files of ${isRelease ? 'release' : 'a local build of'} ${version}.\n`);
}

// SPDX-License-Identifier: Apache-2.0
// Runs the steps of docs/releasing.md. `release.ts runtime` checks the Node.js pins, `VERSION` sets the version,
// `preflight [TAG]` runs the checks that need no build, `build` writes the artifacts to dist, `check` verifies them, and
// `push REGISTRY` publishes the images and charts. `sbom` lists the dependencies of the source for the advisory scan.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { billOfMaterials } from './release/bill/bill.ts';
import { nodeProgram } from './release/bill/native.ts';
import { npmBill } from './release/bill/npm.ts';
import { buildRelease } from './release/build.ts';
import type { Sources } from './release/build.ts';
import { checkRelease } from './release/check.ts';
import { missingPrerequisites, pushPrerequisites, releasePrerequisites } from './release/needs.ts';
import { versionProblems } from './release/preflight.ts';
import { parseRegistry, pushRelease } from './release/push.ts';
import { outdatedPins, readPins } from './release/runtime-pins.ts';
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
      'docs-url': { type: 'string' },
    },
  });
  const [command = '', argument] = positionals;
  if (command === 'check') await check();
  else if (command === 'runtime') checkRuntime();
  else if (command === 'preflight') preflight(argument);
  else if (command === 'sbom') writeSourceBill();
  else if (command === 'push') await push(parseRegistry(argument ?? ''), values['docs-url']);
  else if (command === 'build') {
    const { bindings, 'build-image': buildImage, 'runtime-image': runtimeImage } = values;
    await build({ bindings, buildImage, runtimeImage });
  } else setVersion(root, command);
}

function preflight(tag: string | undefined): void {
  const problems = versionProblems(versionOf(root), readFileSync(join(root, 'CHANGELOG.md'), 'utf8'), tag);
  if (problems.length > 0) throw new Error(`this commit cannot be released:\n  ${problems.join('\n  ')}`);
  // A Node.js release that appears after the dry run must not invalidate the tag.
  if (tag === undefined) checkRuntime();
  else for (const pin of outdatedPins(readPins(root))) process.stderr.write(`release: warning: ${pin}\n`);
}

function writeSourceBill(): void {
  const node = nodeProgram(process.versions);
  const bill = billOfMaterials({ version: versionOf(root), npm: npmBill(root), node, binding: [], images: [] });
  mkdirSync(join(root, '.reports'), { recursive: true });
  writeFileSync(join(root, '.reports', 'source.cdx.json'), JSON.stringify(bill));
}

function checkRuntime(): void {
  const problems = outdatedPins(readPins(root));
  if (problems.length > 0) throw new Error(`update Node.js in tools/package.json:\n  ${problems.join('\n  ')}`);
  process.stdout.write('Every platform pins the newest Node.js of its line.\n');
}

async function build(sources: Sources): Promise<void> {
  const missing = missingPrerequisites(releasePrerequisites);
  if (missing !== undefined) throw new Error(missing);
  const reasons = await buildRelease(root, sources);
  await check();
  if (reasons.length > 0) process.stdout.write(`This is not a release build because ${reasons.join(', and ')}.\n`);
}

async function push(registry: string, docsUrl: string | undefined): Promise<void> {
  const missing = missingPrerequisites(pushPrerequisites);
  if (missing !== undefined) throw new Error(missing);
  await check();
  const version = versionOf(root);
  pushRelease(join(root, 'dist'), version, registry, docsUrl);
  const chart = `oci://${registry}/charts/shortlink-operator --version ${version}`;
  process.stdout.write(
    `Install with: helm install shortlink-operator ${chart} -n shortlink-system --create-namespace\n`,
  );
}

async function check(): Promise<void> {
  const version = versionOf(root);
  const { problems, isRelease } = await checkRelease(join(root, 'dist'), version);
  if (problems.length > 0) throw new Error(`dist is not complete:\n  ${problems.join('\n  ')}`);
  process.stdout.write(`dist contains all the files for ${isRelease ? 'release' : 'a local build of'} ${version}.\n`);
}

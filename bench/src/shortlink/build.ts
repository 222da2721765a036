// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { releasedTree } from '../../../compat/tools/released-tree.ts';
import { commitOf, levelOf, releasedVersions } from '../../../compat/tools/releases.ts';
import type { ReleasedVersion } from '../../../compat/tools/releases.ts';
import { buildBundledProgram } from '../../../e2e/harness/bundled-program.ts';
import { root, shortlink } from '../../../e2e/harness/program.ts';

/** A `shortlink` executable, and its description in reports. */
export interface Build {
  readonly program: string;
  readonly name: string;
  /** The options that restore a node's defaults, where `shortlink dev` of this build overrides them. */
  readonly nodeDefaults?: readonly string[];
}

const directory = join(root, '.data', 'bench-package');
const inputs = ['{api,bin,client,common,console,importer,node,proto,tools}/**', 'package.json', 'package-lock.json'];
/** In releases below this feature level, the audit log is off by default, but `shortlink dev` enables it. */
const auditedByDefaultLevel = 12;
let current: Build | undefined;

/**
 * Returns the program in `E2E_PROGRAM` if that variable is set. Otherwise, returns the bundled build for npm, which is
 * first rebuilt if a source file has changed.
 */
export function defaultBuild(): Build {
  current ??= process.env['E2E_PROGRAM'] === undefined ? bundledBuild() : { program: shortlink, name: shortlink };
  return current;
}

export const latestRelease = defined(releasedVersions.at(-1), 'a release');

/** Returns the bundled build of a release, which is built on first use. */
export async function releaseBuild(version: ReleasedVersion = latestRelease): Promise<Build> {
  const into = join(root, '.data', `bench-package-${version}`);
  // The build writes this file last.
  if (!existsSync(join(into, 'package.json'))) {
    const tree = await releasedTree(commitOf(version));
    if ('missing' in tree) throw new Error(tree.missing);
    execFileSync(process.execPath, [join(tree.path, 'tools', 'package.ts'), '--into', into], { stdio: 'inherit' });
  }
  const nodeDefaults = levelOf(version) < auditedByDefaultLevel ? ['events.keepDays=0'] : [];
  return { program: join(into, 'bin', 'shortlink'), name: `bundled build of release ${version}`, nodeDefaults };
}

function bundledBuild(): Build {
  const stamp = join(directory, 'sources.sha256');
  const sources = hashOfSources();
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== sources) {
    buildBundledProgram(directory);
    writeFileSync(stamp, sources);
  }
  const revision = readFileSync(join(directory, 'lib', 'REVISION'), 'utf8').trim();
  const name = `bundled build of ${revision.replace(/(?<=^\w{8})\w+/, '')}`;
  return { program: join(directory, 'bin', 'shortlink'), name };
}

function hashOfSources(): string {
  const hash = createHash('sha256');
  for (const file of globSync(inputs, { cwd: root, exclude: ['**/node_modules', '**/*.test.ts'] }).toSorted()) {
    const stats = statSync(join(root, file));
    if (stats.isFile()) hash.update(`${file} ${stats.mtimeMs}\n`);
  }
  return hash.digest('hex');
}

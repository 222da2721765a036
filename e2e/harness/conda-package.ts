// SPDX-License-Identifier: Apache-2.0
// Installs pinned programs from conda-forge.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findOnPath } from './debian-package.ts';
import { runDownload } from './download.ts';
import { root } from './program.ts';

/** Programs that tests fetch or build; `make clean` removes them. */
export const programs = join(root, '.data', 'programs');
export const hasConda = process.platform === 'linux' && findOnPath('micromamba') !== undefined;

/** Installs a package once, and returns the path of its program. */
export async function condaProgram(name: string, version: string, program = name): Promise<string> {
  const prefix = join(programs, `${name}-${version}`);
  const path = join(prefix, 'bin', program);
  const create = ['create', '--yes', '--quiet', '--prefix', prefix, '--channel', 'conda-forge', `${name}=${version}`];
  if (!existsSync(path)) await runDownload('micromamba', create, { timeout: 10 * 60_000 });
  return path;
}

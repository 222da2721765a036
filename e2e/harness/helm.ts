// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { condaProgram, hasConda } from './conda-package.ts';

export type Program = { readonly path: string } | { readonly missing: string };

/** Finds Helm through the `HELM` variable or the PATH, and otherwise installs it once from conda-forge. */
export async function findHelm(): Promise<Program> {
  const named = process.env['HELM'];
  if (named !== undefined)
    return runs(named) ? { path: named } : { missing: `HELM is set to ${named}, which could not be run` };
  if (runs('helm')) return { path: 'helm' };
  if (!hasConda) return { missing: 'neither helm nor micromamba is on the PATH' };
  try {
    return { path: await condaProgram('kubernetes-helm', '4.2.0', 'helm') };
  } catch (error) {
    return { missing: `helm is not on the PATH, and could not be fetched: ${String(error)}` };
  }
}

function runs(program: string): boolean {
  try {
    execFileSync(program, ['version', '--short'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

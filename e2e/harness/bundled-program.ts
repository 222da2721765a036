// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from './program.ts';

/** Builds the npm package's files in `directory`, and returns its `shortlink` executable. */
export function buildBundledProgram(directory: string): string {
  execFileSync(process.execPath, [join(root, 'tools/package.ts'), '--into', directory], { stdio: 'inherit' });
  return join(directory, 'bin', 'shortlink');
}

/**
 * The global setup of the Vitest project `bundles`. That project sets `E2E_PROGRAM` to the executable that is built
 * here.
 */
export function setup(): void {
  buildBundledProgram(join(root, '.data', 'bundles'));
}

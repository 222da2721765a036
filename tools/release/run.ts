// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';

/**
 * Runs a program in a directory, passing its output through.
 * @throws Error if the program fails
 */
export function run(directory: string, program: string, ...args: readonly string[]): void {
  const { error, status, signal } = spawnSync(program, args, {
    cwd: directory,
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (error !== undefined) throw new Error(`cannot start ${program}: ${error.message}`);
  if (status !== 0) throw new Error(`'${[program, ...args].join(' ')}' failed with ${signal ?? `exit code ${status}`}`);
}

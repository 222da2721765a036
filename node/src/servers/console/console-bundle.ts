// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** File contents by name. Fonts and PNG images are in Base64. */
export type ConsoleBundle = Readonly<Record<string, string>>;

const directory = join(import.meta.dirname, '../../../../console');
const buildLimits = { timeout: 60_000, maxBuffer: 16 * 1024 * 1024 };

/**
 * Loads the console's files. The npm package and the image ship them prebuilt. In a source checkout, a child process
 * builds them, which keeps the bundler out of the node's memory.
 */
export async function loadConsoleBundle(): Promise<ConsoleBundle> {
  const build = join(directory, 'build.ts');
  const json = existsSync(build)
    ? (await promisify(execFile)(process.execPath, [build], buildLimits)).stdout
    : await readFile(join(directory, 'bundle.json'), 'utf8');
  return (JSON.parse(json) as { readonly files: ConsoleBundle }).files;
}

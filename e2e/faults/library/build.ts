// SPDX-License-Identifier: Apache-2.0
// Compiles the fault library with this machine's C compiler. Nodes load the library with LD_PRELOAD.
import { spawnSync } from 'node:child_process';
import { arch, platform } from 'node:os';
import { join } from 'node:path';

const compiler = process.env['CC'] ?? 'cc';
const flags = ['-std=gnu11', '-O2', '-Wall', '-Wextra', '-Werror', '-fPIC', '-shared'];

/** Returns the reason why fault injection is unavailable on this machine, or undefined if it is available. */
export function whyNoFaults(): string | undefined {
  // The library depends on Linux symbol names and struct layouts.
  if (platform() !== 'linux') return `fault injection requires Linux, but this machine runs ${platform()} on ${arch()}`;
  for (const program of [compiler, 'prlimit']) {
    const { status, error } = spawnSync(program, ['--version'], { stdio: 'ignore' });
    if (status !== 0) return `${program} is required but could not be run: ${error?.message ?? `exit code ${status}`}`;
  }
  return undefined;
}

/** Compiles the library into a directory, and returns the library's path. */
export function buildLibrary(directory: string): string {
  const library = join(directory, 'faults.so');
  const source = join(import.meta.dirname, 'faults.c');
  const { status, stderr } = spawnSync(compiler, [...flags, '-o', library, source, '-ldl', '-lpthread']);
  if (status !== 0) throw new Error(`faults.c could not be compiled:\n${String(stderr)}`);
  return library;
}

// SPDX-License-Identifier: Apache-2.0
// Loads the compiled part of RocksDB. Where this machine cannot run it, the error says why in one line.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isMainThread } from 'node:worker_threads';
import type { Binding } from 'rocksdb/binding.js';

const require = createRequire(import.meta.url);
const cpuFile = '/proc/cpuinfo';

/** Instructions of x64 that the binding of the npm package uses (GCC's `znver1`), in the words of /proc/cpuinfo. */
const usedInstructions = ['abm', 'avx2', 'bmi1', 'bmi2', 'fma', 'movbe'];

/** The native functions. They are loaded once for each thread. */
export const binding: Binding = loadBinding(
  require.resolve('rocksdb/binding.js'),
  // The main thread comes first, so the others need not look.
  isMainThread && existsSync(cpuFile) ? readFileSync(cpuFile, 'latin1') : '',
);

/**
 * Loads the module at `path` on a machine with this /proc/cpuinfo.
 * @throws Error that says why it cannot be loaded
 */
export function loadBinding(path: string, cpuinfo: string): Binding {
  const missing = missingInstructions(cpuinfo);
  if (missing.length > 0 && diesLoading(path))
    throw cannotLoad(`the CPU lacks required instructions: ${missing.join(', ')}`);
  try {
    return require(path) as Binding;
  } catch (error) {
    throw cannotLoad(String(error instanceof Error ? error.message : error).split('\n', 1)[0] ?? '', error);
  }
}

function missingInstructions(cpuinfo: string): readonly string[] {
  const flags = /^flags\s*:(.*)$/m.exec(cpuinfo)?.[1]?.trim().split(/\s+/);
  return flags === undefined ? [] : usedInstructions.filter((name) => !flags.includes(name));
}

/** Another build may do without these instructions, so a process that may die tries it. */
function diesLoading(path: string): boolean {
  const { signal } = spawnSync(process.execPath, ['--eval', 'require(process.argv[1])', path], { stdio: 'ignore' });
  return signal === 'SIGILL';
}

/** `syscall` marks a failure of the system, of which the command line prints the message without a stack. */
function cannotLoad(reason: string, cause?: unknown): Error {
  const message = `RocksDB cannot be loaded on this machine: ${reason}; see docs/operations/troubleshooting.md`;
  return Object.assign(new Error(message, { cause }), { syscall: 'dlopen' });
}

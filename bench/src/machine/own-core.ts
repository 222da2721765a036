// SPDX-License-Identifier: Apache-2.0
// Keeps one core for some threads, to tell waiting for a core from waiting for other threads.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { findProgram } from './processes.ts';

/**
 * Moves the threads of these names to one core, and all others of the processes to the remaining ones.
 * @returns false with a single core, or when taskset is missing or fails
 */
export function giveOwnCore(pids: readonly number[], names: readonly string[]): boolean {
  const taskset = findProgram('taskset');
  if (taskset === undefined) return false;
  const [own, ...others] = allowedCores();
  if (others.length === 0) return false;
  return pids.every((pid) =>
    readdirSync(`/proc/${pid}/task`).every((thread) => {
      const name = readFileSync(`/proc/${pid}/task/${thread}/comm`, 'utf8').trimEnd();
      const cores = names.includes(name) ? [own] : others;
      return spawnSync(taskset, ['--cpu-list', '--pid', cores.join(), thread]).status === 0;
    }),
  );
}

/** Linux lists them like `0-3,8`. */
function allowedCores(): readonly number[] {
  const [, list = ''] = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

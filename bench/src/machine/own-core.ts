// SPDX-License-Identifier: Apache-2.0
// Reserves a core for selected threads. This shows whether they are waiting for a CPU or for other threads.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { findProgram } from './processes.ts';

/**
 * Pins the named threads to one core, and all other threads of the given processes to the remaining cores.
 * @returns false if there is only one core, or if taskset is missing or fails
 */
export function reserveCore(pids: readonly number[], names: readonly string[]): boolean {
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

/** Parses Linux's CPU list format, such as `0-3,8`. */
function allowedCores(): readonly number[] {
  const [, list = ''] = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

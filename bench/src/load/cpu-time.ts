// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';

/** Linux's USER_HZ, which is 100 on all platforms of Node.js. */
const ticksPerSecond = 100;

/** Returns the total CPU seconds used by the processes, or undefined if /proc has no data for them. */
export function cpuSeconds(pids: readonly number[]): number | undefined {
  let ticks = 0;
  for (const pid of pids) {
    try {
      ticks += ticksIn(readFileSync(`/proc/${pid}/stat`, 'utf8'));
    } catch {
      return undefined;
    }
  }
  return pids.length === 0 ? undefined : ticks / ticksPerSecond;
}

/** Returns a process's CPU seconds, summed by thread name. The result is empty if /proc is unavailable. */
export function threadCpuSeconds(pid: number): ReadonlyMap<string, number> {
  const seconds = new Map<string, number>();
  try {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8');
      // The main thread has the process ID as its thread ID, and is named after the program.
      const name = thread === String(pid) ? 'main' : nameIn(stat);
      seconds.set(name, (seconds.get(name) ?? 0) + ticksIn(stat) / ticksPerSecond);
    }
  } catch {
    return new Map();
  }
  return seconds;
}

/** Returns the parenthesized name (`comm`) from a line in the format of proc_pid_stat(5). */
export function nameIn(stat: string): string {
  return stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
}

/**
 * Returns utime + stime from a line in the format of proc_pid_stat(5). They are the 12th and 13th fields after the
 * name. The name itself may contain any characters.
 */
export function ticksIn(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return Number(fields[11]) + Number(fields[12]);
}

/** Returns this thread's average CPU time for one call of `work`. */
export async function cpuMsPerCall(calls: number, work: () => unknown): Promise<number> {
  const before = process.threadCpuUsage();
  for (let call = 0; call < calls; call++) await work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000 / calls;
}

// SPDX-License-Identifier: Apache-2.0
// Lets threads that work in the background get the CPU after those that answer requests.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

const lowestPriority = 19;

/**
 * Lowers the priority of this thread, so that other threads get the CPU first. Only Linux has priorities for threads;
 * elsewhere, and where the priority may not be changed, nothing happens.
 * @param steps added to the niceness of the thread; each reduces its share of the CPU by a fifth
 */
export function lowerThreadPriority(steps: number): void {
  try {
    // The link reads PID/task/TID of the calling thread, and Linux accepts the TID for setPriority.
    const thread = Number(readlinkSync('/proc/thread-self').split('/').at(-1));
    if (Number.isSafeInteger(thread) && thread > 0)
      setPriority(thread, Math.min(lowestPriority, getPriority(thread) + steps));
  } catch {
    // The thread keeps its priority.
  }
}

/** Does the same for the threads of a library, which are known by their name. They end up `steps` below the calling thread. */
export function lowerPriorityOf(name: string, steps: number): void {
  try {
    for (const thread of readdirSync('/proc/self/task'))
      if (readFileSync(`/proc/self/task/${thread}/comm`, 'utf8').trimEnd() === name)
        setPriority(Number(thread), Math.min(lowestPriority, getPriority() + steps));
  } catch {
    // The others keep their priority.
  }
}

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
  wherePossible(() => {
    // The link reads PID/task/TID of the calling thread, and Linux accepts the TID for setPriority.
    const thread = Number(readlinkSync('/proc/thread-self').split('/').at(-1));
    if (Number.isSafeInteger(thread) && thread > 0) putBelowCaller(thread, steps);
  });
}

/** Does the same for the threads of a library, which are known by their name. They end up `steps` below the calling thread. */
export function lowerPriorityOf(name: string, steps: number): void {
  wherePossible(() => {
    for (const thread of readdirSync('/proc/self/task'))
      // Any thread may end during the search.
      wherePossible(() => {
        if (readFileSync(`/proc/self/task/${thread}/comm`, 'utf8').trimEnd() === name)
          putBelowCaller(Number(thread), steps);
      });
  });
}

function putBelowCaller(thread: number, steps: number): void {
  setPriority(thread, Math.min(lowestPriority, getPriority() + steps));
}

function wherePossible(change: () => void): void {
  try {
    change();
  } catch {
    // The priority stays as it is.
  }
}

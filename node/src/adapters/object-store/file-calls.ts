// SPDX-License-Identifier: Apache-2.0
// Applies timeouts and a concurrency limit to the calls to a directory. A file system call cannot be cancelled, and on
// a hung mount it occupies a thread of the pool that the whole process shares. A call therefore keeps its slot until it
// really returns, so that retries cannot take the threads of other stores, DNS lookups and password hashing.
import { ObjectStoreError } from '../../ports/object-store.ts';
import { Slots } from '../system/slots.ts';
import { systemTimers } from '../system/system-timers.ts';

/**
 * A running node has three users of directories: uploads, backups and cold reads. The launchers set UV_THREADPOOL_SIZE
 * to 12, which leaves threads free even if all three hang.
 */
const maxCalls = 3;
/** The limit also covers stores that this thread has closed or failed to open. */
const slotsByDirectory = new Map<string, Slots>();

interface FileCall {
  readonly directory: string;
  readonly what: string;
  readonly timeoutMs: number;
}

/** @throws ObjectStoreError `timeout` at the deadline. Work that has started continues, and its outcome is unknown. */
export async function runFileCall<T>({ directory, what, timeoutMs }: FileCall, work: () => Promise<T>): Promise<T> {
  const slots = slotsByDirectory.get(directory) ?? new Slots(maxCalls);
  slotsByDirectory.set(directory, slots);
  const timeout = (detail: string): ObjectStoreError =>
    new ObjectStoreError('timeout', `${what} in ${directory}: timed out after ${timeoutMs} ms; ${detail}`);
  const deadline = new AbortController();
  const cancel = systemTimers.after(timeoutMs, () => deadline.abort());
  try {
    if (!(await slots.take(deadline.signal))) throw timeout('earlier calls have not returned: check the disk or mount');
    return await new Promise<T>((resolve, reject) => {
      deadline.signal.addEventListener('abort', () => reject(timeout('the outcome is unknown')));
      work()
        .finally(() => slots.release())
        .then(resolve, reject);
    });
  } finally {
    cancel();
  }
}

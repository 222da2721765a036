// SPDX-License-Identifier: Apache-2.0
// Sets the time limit for calls of an object store in a folder.
import { ObjectStoreError } from '../../ports/object-store.ts';
import { systemTimers } from '../system/system-timers.ts';

/**
 * Waits for work that cannot be cancelled. @throws ObjectStoreError `timeout` when it takes too long: it then goes on, and its
 * outcome is unknown.
 */
export async function withDeadline<T>(what: string, timeoutMs: number, work: Promise<T>): Promise<T> {
  const late = Promise.withResolvers<never>();
  const cancel = systemTimers.after(timeoutMs, () => {
    late.reject(new ObjectStoreError('timeout', `${what}: timed out after ${timeoutMs} ms; the outcome is unknown`));
  });
  try {
    return await Promise.race([work, late.promise]);
  } finally {
    cancel();
  }
}

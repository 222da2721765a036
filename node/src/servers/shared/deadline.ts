// SPDX-License-Identifier: Apache-2.0
import { deadlineExceeded } from '../../ports/deadline.ts';

/** How long after the deadline a service may still return its own result. */
const graceMs = 1000;

/**
 * Rejects with a timeout error if `work` hangs. This is a fallback: services normally enforce the deadline themselves.
 * @param postponedMs returns how far the deadline has been postponed in total, or Infinity while that is still open
 */
export function withDeadline<T>(work: Promise<T>, timeoutMs: number, postponedMs?: () => number): Promise<T> {
  return new Promise((resolve, reject) => {
    let grantedMs = 0;
    const expire = (): void => {
      const moreMs = Math.min(graceMs, Math.floor((postponedMs?.() ?? 0) - grantedMs));
      grantedMs += moreMs;
      if (moreMs > 0) timer = setTimeout(expire, moreMs);
      else reject(deadlineExceeded());
    };
    let timer = setTimeout(expire, timeoutMs + graceMs);
    work.then(
      (value) => {
        clearTimeout(timer);
        resolve(value);
      },
      (error: Error) => {
        clearTimeout(timer);
        reject(error);
      },
    );
  });
}

// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';

/** Time after the deadline in which a service may still answer; then the server answers. */
const graceMs = 1000;

/** Ends a request that hangs. Usually services keep the deadline themselves. */
export async function withDeadline<T>(work: Promise<T>, timeoutMs: number): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    reject(new ServiceError('timeout', 'deadline exceeded; the outcome is unknown'));
  }, timeoutMs + graceMs);
  try {
    return await Promise.race([work, promise]);
  } finally {
    clearTimeout(timer);
  }
}

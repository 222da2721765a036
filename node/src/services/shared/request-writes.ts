// SPDX-License-Identifier: Apache-2.0
// Keeps the error of a request with several steps truthful (A-I8).
//
// A retryable error other than `timeout` tells the client that nothing was applied, but a step knows that only about
// itself. Each request therefore counts its writes, and reports `timeout` if any of them may have taken effect. The count
// travels with the caller. Writes without a caller, such as those of index entries, are invisible to clients.
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Caller, RequestWrites } from './dependencies.ts';

/** Runs a request, which must pass the given actor to its writes. @throws the request's error, or ServiceError timeout */
export async function trackingWrites<T>(actor: Caller, run: (actor: Caller) => Promise<T>): Promise<T> {
  const writes: RequestWrites = { count: 0, isRejected: false };
  try {
    return await run({ ...actor, writes });
  } catch (error) {
    if (writes.count > 0) throw asPartlyApplied(error);
    writes.isRejected = true;
    throw error;
  }
}

/** Counts a write from its start, because a concurrent step may fail the request while it is in flight. */
export async function trackedWrite<T>(actor: Caller | undefined, write: () => Promise<T>): Promise<T> {
  const writes = actor?.writes;
  if (writes === undefined) return write();
  if (writes.isRejected) throw new ServiceError('unavailable', 'another step of the request has failed');
  writes.count++;
  try {
    return await write();
  } catch (error) {
    if (isTemporaryRejection(error)) writes.count--;
    throw error;
  }
}

/** Converts the error of a step that follows a write. */
function asPartlyApplied(error: unknown): unknown {
  if (!isTemporaryRejection(error)) return error;
  const { reason, retryAfterMs } = error;
  const message = `${error.message}; part of the request may have been applied`;
  return new ServiceError('timeout', message, { title: 'Request incomplete', reason, retryAfterMs, cause: error });
}

function isTemporaryRejection(error: unknown): error is ServiceError {
  return error instanceof ServiceError && errorKinds[error.kind].retryable && error.kind !== 'timeout';
}

// SPDX-License-Identifier: Apache-2.0
// Classifies request failures for simulated clients.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { OperationOutput } from '../world/history.ts';

/** Returns the result that the history records for a rejected request. Rethrows any error that is not a rejection. */
export function rejectionText(error: unknown): string {
  const output = rejectionOf(error);
  if (output === undefined) throw error;
  return output.result;
}

/** The errors after which a client retries, because the outcome of the request may be unknown. */
export const retryableKinds: ReadonlySet<string> = new Set(['unavailable', 'overloaded', 'timeout']);

/** Returns the result that the history records for a rejected request, or undefined if the error is not a rejection. */
export function rejectionOf(error: unknown): OperationOutput | undefined {
  if (!(error instanceof ServiceError)) return undefined;
  if (error.kind === 'conflict' || error.kind === 'preconditionFailed') return { result: 'conflict' };
  if (error.kind === 'notFound') return { result: 'absent' };
  return error.kind === 'gone' ? { result: 'gone' } : undefined;
}

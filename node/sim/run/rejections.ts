// SPDX-License-Identifier: Apache-2.0
// Classifies request failures for simulated clients.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { OperationOutput } from '../world/history.ts';

/** Maps a rejection to a history result, and rethrows all other errors. */
export function rejectionText(error: unknown): string {
  const output = rejectionOf(error);
  if (output === undefined) throw error;
  return output.result;
}

/** The errors that a client retries, because the outcome may be unknown. */
export const retryableKinds: ReadonlySet<string> = new Set(['unavailable', 'overloaded', 'timeout']);

/** Maps a rejection to a history result; returns undefined for all other errors. */
export function rejectionOf(error: unknown): OperationOutput | undefined {
  if (!(error instanceof ServiceError)) return undefined;
  if (error.kind === 'conflict' || error.kind === 'preconditionFailed') return { result: 'conflict' };
  if (error.kind === 'notFound') return { result: 'absent' };
  return error.kind === 'gone' ? { result: 'gone' } : undefined;
}

// SPDX-License-Identifier: Apache-2.0
// Maps the results of rejected writes, such as a taken code or a revision mismatch, to client errors.
import { InvariantError } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DeadReason } from '../../core/links/rows/link.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';

/** Returns the error for a failure result. These results have the same meaning for every command. */
export function failureOf(result: CommandResult): ServiceError {
  switch (result.kind) {
    case 'taken':
      return new ServiceError('conflict', takenMessage(result.dead), { field: 'code' });
    case 'redraw':
      return new ServiceError('unavailable', 'could not generate an unused code; try again, or request a longer code');
    case 'notFound':
      return notFound();
    case 'versionNotFound':
      return new ServiceError('notFound', 'the version to restore is not in the history of the link', {
        field: 'revision',
      });
    case 'blocked':
      return new ServiceError(
        'linkBlocked',
        'the link is blocked, and cannot be changed until an administrator unblocks it',
      );
    case 'statusConflict':
      return statusConflict(result.option);
    case 'gone':
      return gone(result.reason);
    case 'revisionMismatch':
      return new ServiceError('preconditionFailed', `revision mismatch: the current revision is ${result.actual}`, {
        field: 'ifRevision',
      });
    case 'kvBatchMismatch': {
      const message = `operation ${result.operation}: revision mismatch: the current revision is ${result.actual}; no changes were applied`;
      return new ServiceError('preconditionFailed', message, { field: `operations[${result.operation}]` });
    }
    case 'idempotencyMismatch':
      return new ServiceError('idempotencyMismatch', 'the idempotency key was already used for a different request', {
        field: 'idempotencyKey',
      });
    default:
      throw new InvariantError(`unexpected result ${result.kind}`);
  }
}

export function notFound(): ServiceError {
  return new ServiceError('notFound', 'link not found');
}

export function statusConflict(option: string): ServiceError {
  const message = `redirectStatus cannot be combined with ${option}, because such links always use 302 or 303; remove one of them`;
  return new ServiceError('invalid', message, { field: 'redirectStatus' });
}

export function foreignLink(): ServiceError {
  return new ServiceError('forbidden', 'the link has another owner; if that is one of your teams, select the team');
}

export function gone(reason: DeadReason): ServiceError {
  return new ServiceError('gone', reason === 'deleted' ? 'the link was deleted' : 'the link has expired');
}

function takenMessage(dead: boolean): string {
  return dead ? 'the code belonged to a deleted or expired link and cannot be reused' : 'the code is already in use';
}

/** Returns the error if it is a ServiceError. Anything else indicates a bug and is rethrown. */
export function asServiceError(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  throw error;
}

/** Converts the error of a retry whose earlier attempt may have taken effect. */
export function asUnknownOutcome(error: ServiceError): ServiceError {
  if (error.kind === 'timeout') return error;
  const { reason, retryAfterMs } = error;
  const message = `${error.message}; an earlier attempt may have succeeded: retry with the same idempotency key`;
  return new ServiceError('timeout', message, { reason, retryAfterMs, cause: error });
}

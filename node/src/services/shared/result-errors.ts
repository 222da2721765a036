// SPDX-License-Identifier: Apache-2.0
// Decides which error a client gets for a refused write, such as for a taken code or a changed revision.
import { InvariantError } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import type { DeadReason } from '../../core/statemachine/rows/link.ts';

/** Returns the error that a result stands for. These results mean the same for every command. */
export function failureOf(result: CommandResult): ServiceError {
  switch (result.kind) {
    case 'taken':
      return new ServiceError('conflict', takenMessage(result.dead), { field: 'code' });
    case 'redraw':
      return new ServiceError('unavailable', 'no free code was found; try again, or ask for a longer code');
    case 'notFound':
      return notFound();
    case 'versionNotFound':
      return new ServiceError('notFound', 'the version to restore is not in the history of the link', {
        field: 'revision',
      });
    case 'gone':
      return gone(result.reason);
    case 'revisionMismatch':
      return new ServiceError('preconditionFailed', `the revision is ${result.actual} now`, { field: 'ifRevision' });
    case 'kvBatchMismatch': {
      const message = `operation ${result.operation}: the revision of the key is ${result.actual} now; nothing was done`;
      return new ServiceError('preconditionFailed', message, { field: `operations[${result.operation}]` });
    }
    case 'idempotencyMismatch':
      return new ServiceError('idempotencyMismatch', 'the idempotency key was used with another request', {
        field: 'idempotencyKey',
      });
    default:
      throw new InvariantError(`unexpected result ${result.kind}`);
  }
}

export function notFound(): ServiceError {
  return new ServiceError('notFound', 'there is no link with this code');
}

export function gone(reason: DeadReason): ServiceError {
  return new ServiceError('gone', reason === 'deleted' ? 'the link was deleted' : 'the link has expired');
}

function takenMessage(dead: boolean): string {
  return dead
    ? 'the code belonged to a link that was deleted or has expired, and codes are not reused'
    : 'the code is taken';
}

/** Returns a thrown ServiceError; throws anything else again, because it is a defect. */
export function asServiceError(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  throw error;
}

// SPDX-License-Identifier: Apache-2.0
// Records administrative HTTP requests in the audit log, with their method, path and outcome, but never their body.
import type { Operation } from '@shortlink/api/operation.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { EventService } from '../../services/events/events.ts';
import { HttpError } from './error-body.ts';

/** Covers administrators' changes, and changes to credentials. Signed tokens are issued too often to record. */
export function isAudited(id: string, { method, access }: Operation): boolean {
  return method !== 'GET' && (access === 'admin' || (access === 'authenticated' && id !== 'issueToken'));
}

/** Records the outcome of `response`, unless the caller was not authenticated. */
export async function audited<T>(
  events: EventService,
  request: {
    readonly operation: Pick<Operation, 'method' | 'path'>;
    readonly path: string;
    readonly actor: () => string | undefined;
  },
  response: Promise<T>,
): Promise<T> {
  let outcome = 'ok';
  try {
    return await response;
  } catch (error) {
    outcome = error instanceof ServiceError || error instanceof HttpError ? error.kind : 'internal';
    throw error;
  } finally {
    const actor = request.actor();
    // A failed request is recorded without its path parameters, because a secret may have been pasted as an ID.
    const subject = `${request.operation.method} ${outcome === 'ok' ? request.path : request.operation.path}`;
    if (actor !== undefined) events.record({ type: 'admin.request', actor, subject, outcome });
  }
}

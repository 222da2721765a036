// SPDX-License-Identifier: Apache-2.0
// Records administrative HTTP requests in the audit log, with their method, path and outcome. Their body is never
// recorded, because it may hold secrets. Instead, a handler that changes access describes its change.
import type { Operation } from '@shortlink/api/operation.ts';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { EventService } from '../../../services/admin/audit-log/events.ts';
import { credentialOf } from '../../auth/authorization.ts';
import type { Principal } from '../../auth/principals.ts';
import { HttpError } from '../../shared/error-body.ts';
import type { DescribeChange } from './handler.ts';

/** Covers administrators' changes, and changes to credentials. Signed tokens are issued too often to record. */
export function isAudited(id: string, { method, access, isAudited: isMarked }: Operation): boolean {
  if (isMarked !== undefined) return isMarked;
  return method !== 'GET' && (access === 'admin' || (access === 'authenticated' && id !== 'issueToken'));
}

/** Records the outcome of `run`, unless the caller was not authenticated. */
export async function audited<T>(
  events: EventService,
  request: {
    readonly operation: { readonly method: string; readonly path: string };
    readonly path: string;
    readonly principal: () => Principal | undefined;
  },
  run: (describeChange: DescribeChange) => Promise<T>,
): Promise<T> {
  let outcome = 'ok';
  let change: { readonly target: string; readonly details: EventDetails } | undefined;
  let isRepeat = false;
  try {
    return await run((target, details, options) => {
      change = { target, details: { ...change?.details, ...details } };
      isRepeat = options?.isRepeat === true;
    });
  } catch (error) {
    outcome = error instanceof ServiceError || error instanceof HttpError ? error.kind : 'internal';
    throw error;
  } finally {
    const principal = request.principal();
    // A failed request is recorded without its path parameters, because a secret may have been pasted as an ID.
    const subject = `${request.operation.method} ${outcome === 'ok' ? request.path : request.operation.path}`;
    if (principal !== undefined && !isRepeat) {
      const actor = principal.name;
      const credential = credentialOf(principal);
      events.record({ type: 'admin.request', actor, credential, subject, outcome, ...change });
    }
  }
}

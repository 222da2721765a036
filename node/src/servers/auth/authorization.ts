// SPDX-License-Identifier: Apache-2.0
// Decides what an authenticated principal may do. All listeners share these checks and their error messages.
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { formatGrant } from './grants.ts';
import type { Principal } from './principals.ts';

export function hasScope({ scope }: Principal, required: Scope): boolean {
  return scope === 'admin' || scope === required;
}

/** @throws ServiceError forbidden, naming the first missing grant */
export function requirePermissions(principal: Principal, required: readonly Permission[]): void {
  const missing = required.find((permission) => !principal.may(permission));
  if (missing !== undefined) throw missingGrant(missing);
}

/** A principal without a scope gets its own idempotency key space, so it cannot probe or consume other clients' keys. */
export function callerOf({ name, id, scope, owner }: Principal): Caller {
  return { name, keySpace: scope === undefined ? id : undefined, owner };
}

export function missingToken(): ServiceError {
  const message =
    'the token is missing, invalid, expired or revoked; send a valid one as "Authorization: Bearer TOKEN"';
  return new ServiceError('unauthenticated', message);
}

export function missingScope(scope: Scope): ServiceError {
  return new ServiceError('forbidden', `this operation requires a token with the ${scope} scope`);
}

export function missingGrant(permission: Permission): ServiceError {
  return new ServiceError('forbidden', `the token lacks the grant "${formatGrant(permission)}"`);
}

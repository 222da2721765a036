// SPDX-License-Identifier: Apache-2.0
// Decides what an authenticated principal may do. All listeners share these checks and their error messages.
import { read, write } from '@shortlink/api/permissions.ts';
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { sessionCredential } from '../../services/admin/audit-log/session-credential.ts';
import type { Caller, Viewer } from '../../services/shared/dependencies.ts';
import { formatGrant } from './grants.ts';
import type { Principal } from './principals.ts';

const allLinks = read('links', 'all');

export function hasScope({ scope }: Principal, required: Scope): boolean {
  return scope === 'admin' || scope === required;
}

/** Returns the first required permission that the principal lacks. */
export function missingPermission(
  { may, writeOwner: owner }: Principal,
  required: readonly Permission[],
): Permission | undefined {
  // A principal with an owner grant passes this check for any link, because the services themselves hide the links of
  // other creators. This exemption does not apply to watches, which do not filter by creator.
  const isOwnerRequest = ({ action, item }: Permission): boolean =>
    owner !== undefined &&
    action !== 'watch' &&
    (item === 'code' || item === 'links') &&
    may({ action, item: 'owner', value: owner });
  return required.find((permission) => !may(permission) && !isOwnerRequest(permission));
}

/** @throws ServiceError forbidden, naming the first missing grant */
export function requirePermissions(principal: Principal, required: readonly Permission[]): void {
  const missing = missingPermission(principal, required);
  if (missing !== undefined) throw missingGrant(missing);
}

/** A principal without a scope gets its own idempotency key space, so it cannot probe or consume other clients' keys. */
export function callerOf(principal: Principal): Caller {
  const { name, id, scope, owner, writeOwner, creatorId, memberId, issuerCreatorId, personCreatorId } = principal;
  const keySpace = scope === undefined ? id : undefined;
  const isAdmin = scope === 'admin';
  const credential = credentialOf(principal);
  return {
    name,
    credential,
    keySpace,
    owner,
    writeOwner,
    creatorId,
    memberId,
    selectedOwner: principal.selectedOwner,
    issuerCreatorId,
    personCreatorId,
    isAdmin,
    isApplication: principal.isApplication === true && (principal.sessionId ?? memberId) === undefined,
    viewer: principal.signedId === undefined && principal.may(allLinks) ? viewerOf(principal) : undefined,
  };
}

export function viewerOf({ scope, isAuditor, user, signedId, tokenHash, may }: Principal): Viewer {
  const seesColleagues = signedId === undefined && may(allLinks);
  const isProgram = user === undefined && (scope !== 'admin' || tokenHash === undefined);
  return { seesPeople: scope === 'admin' || isAuditor === true, seesColleagues, isProgram, userId: user?.id };
}

/** Whether a principal may transfer links to anyone. Members and contributors can choose only themselves and their teams. */
export function mayListColleagues({ signedId, may }: Principal): boolean {
  return signedId === undefined && may(write('links', 'all'));
}

/** Identifies a credential in the audit log. A session or signed token follows the ID of its parent. */
export function credentialOf({ id, sessionId, signedId, signInMethod }: Principal): string {
  if (signedId !== undefined) return `${id}/signed:${signedId}`;
  return sessionId === undefined ? id : sessionCredential(id, sessionId, signInMethod);
}

export function authenticationDisabled(feature: string): ServiceError {
  const message = `${feature} require authentication; start the nodes with auth.adminTokenFile or auth.tokensFile`;
  return new ServiceError('preconditionFailed', message);
}

export function missingToken(suspension?: string): ServiceError {
  if (suspension !== undefined) return new ServiceError('unauthenticated', suspension, { reason: 'suspended' });
  const message =
    'the token is missing, invalid, expired or revoked; send a valid token as "Authorization: Bearer TOKEN"';
  return new ServiceError('unauthenticated', message);
}

export function notMember(team: string): ServiceError {
  return new ServiceError('forbidden', `you are not a member of the team "${team}", or it does not exist`, {
    field: 'team',
  });
}

export function missingScope(scope: Scope): ServiceError {
  return new ServiceError('forbidden', `this operation requires a token with the ${scope} scope`, {
    reason: 'missingScope',
  });
}

export function missingGrant(permission: Permission): ServiceError {
  const grant =
    permission.item === 'range'
      ? `a "${permission.action} prefix=" grant that covers the range`
      : `the grant "${formatGrant(permission)}"`;
  return new ServiceError('forbidden', `the token lacks ${grant}`, { reason: 'missingGrant', field: permission.field });
}

/**
 * Whether the principal can answer for a key or webhook in place of the person who set it up. That person may know the
 * token of an application's or a colleague's key, which could otherwise remove itself from the list of remaining access.
 */
export function mayTakeOver(principal: Principal | undefined): boolean {
  return principal !== undefined && principal.isHeld !== true && viewerOf(principal).isProgram !== true;
}

/** @throws ServiceError forbidden */
export function requireMayTakeOver(principal: Principal | undefined): void {
  if (!mayTakeOver(principal))
    throw new ServiceError(
      'forbidden',
      'a take-over requires your own session, a personal key or a static admin token',
    );
}

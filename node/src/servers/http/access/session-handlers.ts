// SPDX-License-Identifier: Apache-2.0
// Implements browser sign-in and sign-out, and returns the caller's identity.
import type { Json } from '@shortlink/api/operation.ts';
import type { session, sessionOperations } from '@shortlink/api/resources/access.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import { authenticationDisabled, callerOf } from '../../auth/authorization.ts';
import type { Principal } from '../../auth/principals.ts';
import { roleOf } from '../../auth/roles.ts';
import type { Handlers } from '../request/handler.ts';
import type { PeopleServices } from './people-services.ts';
import { requireSameOrigin, sessionCookie, sessionTokenOf } from './session-cookie.ts';

export function sessionHandlers(services: PeopleServices): Handlers<typeof sessionOperations> {
  const { sessions, users, authenticator, failedSignIns } = services;
  const toJson = (principal: Principal): Json<typeof session> => ({
    authentication: authenticator.isConfigured,
    name: (principal.user && users.peek(principal.user.id)?.name) ?? principal.name,
    userId: principal.user?.id,
    userCreatorId: principal.user && users.peek(principal.user.id)?.creatorId,
    method: methodOf(principal),
    role: roleOf(principal),
    scope: principal.scope,
    creatorId: principal.creatorId,
    expiresAt: Number.isFinite(principal.expiresAtMs) ? formatTimestamp(principal.expiresAtMs) : undefined,
  });
  return {
    getSession: async (_input, { principal }) => toJson(defined(principal, 'principal')),
    createSession: async ({ body: { token } }, { message, options, setHeader }) => {
      requireSameOrigin(message);
      if (!authenticator.isConfigured) throw authenticationDisabled('sessions');
      const credentials = { authorization: `Bearer ${token}`, hasClientCertificate: false };
      await authenticator.load(credentials);
      const parent = authenticator.principalOf(credentials);
      if (parent === undefined || parent.signedId !== undefined) failedSignIns.add('token');
      if (parent === undefined) {
        const { reason, message: suspension } = authenticator.rejectionOf(credentials);
        const text = reason === 'suspended' ? suspension : 'the token is invalid, expired or revoked';
        throw new ServiceError('unauthenticated', text, { field: 'token', reason });
      }
      if (parent.signedId !== undefined)
        throw new ServiceError('forbidden', 'a signed token cannot sign in; use an API key', { field: 'token' });
      const created = await sessions.create(
        { id: parent.id, token, role: roleOf(parent) },
        { ...options, actor: callerOf(parent) },
      );
      setHeader('set-cookie', sessionCookie(created.token, created.ttlMs, message));
      return toJson({ ...parent, expiresAtMs: Math.min(parent.expiresAtMs, created.expiresAtMs) });
    },
    deleteSession: async (_input, { message, options, setHeader }) => {
      requireSameOrigin(message);
      await sessions.delete(sessionTokenOf(message.headers) ?? '', options);
      setHeader('set-cookie', sessionCookie('', 0, message));
    },
  };
}

function methodOf({ id, user }: Principal): Json<typeof session>['method'] {
  if (userIdOf(id) === undefined) return undefined;
  return user?.sessionEpoch === undefined ? 'oidc' : 'invitation';
}

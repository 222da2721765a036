// SPDX-License-Identifier: Apache-2.0
// Implements the operations that create and accept invitations.
import type { Json } from '@shortlink/api/operation.ts';
import type { invitation, invitationOperations } from '@shortlink/api/resources/invitations.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { invitationUrl } from '@shortlink/common/invitation-url.ts';
import { userPrefix } from '@shortlink/common/user-ids.ts';
import type { Invitations, IssuedInvitation } from '../../../services/access/invitations.ts';
import type { Sessions } from '../../../services/access/sessions.ts';
import type { FailedSignIns } from '../../../services/events/failed-sign-ins.ts';
import type { Authenticator } from '../../auth/authenticator.ts';
import { authenticationDisabled } from '../../auth/authorization.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { ownSession } from './device-handlers.ts';
import { requireSameOrigin, sessionCookie, sessionTokenOf } from './session-cookie.ts';

interface Services {
  readonly invitations: Invitations;
  readonly sessions: Sessions;
  readonly authenticator: Authenticator;
  readonly failedSignIns: FailedSignIns;
  /** The `api.publicUrl` option. */
  readonly apiUrl?: string | undefined;
}

export function invitationHandlers(services: Services): Handlers<typeof invitationOperations> {
  const { invitations, sessions, authenticator, failedSignIns, apiUrl } = services;
  const issuerIdOf = ({ principal }: Context): string => {
    // Otherwise, anyone could invite an administrator, who would remain one after authentication is enabled.
    if (!authenticator.isConfigured) throw authenticationDisabled('invitations');
    return defined(principal, 'the caller').id;
  };
  const respond = ({ userId, token, expiresAtMs }: IssuedInvitation, context: Context): Json<typeof invitation> => {
    const expiresAt = formatTimestamp(expiresAtMs);
    context.describeChange(`${userPrefix}${userId}`, { expiresAt });
    return { userId, token, url: apiUrl ? invitationUrl(apiUrl, token) : undefined, expiresAt };
  };
  const isAdmin = async (id: string): Promise<boolean> =>
    (await authenticator.issuersOf(id)).some(({ scope }) => scope === 'admin');
  const countFailure = (error: unknown): never => {
    if (error instanceof ServiceError && error.field === 'token') failedSignIns.add('invitation');
    throw error;
  };
  return {
    inviteUser: async ({ body: { expiresAt, ...user } }, context) => {
      const terms = { issuerId: issuerIdOf(context), expiresAtMs: expiresAt };
      const issued = await invitations.invite(user, terms, context.options);
      context.describeChange(`${userPrefix}${issued.userId}`, { role: user.role, addedTeams: user.teams });
      return respond(issued, context);
    },
    createInvitation: async ({ id, body: { expiresAt } }, context) => {
      context.describeChange(`${userPrefix}${id}`);
      const terms = { issuerId: issuerIdOf(context), expiresAtMs: expiresAt };
      return respond(await invitations.inviteAgain(id, terms, context.options), context);
    },
    addDevice: async (_input, context) => {
      const { userId, sessionId } = ownSession(context);
      const sessionEpoch = context.principal?.user?.sessionEpoch;
      // Such a URL would bypass the provider's checks.
      if (sessionEpoch === undefined) throw new ServiceError('forbidden', 'use single sign-on on the other device');
      return respond(await invitations.addDevice(userId, { sessionId, sessionEpoch }, context.options), context);
    },
    previewInvitation: async ({ body }, { options }) => {
      const { id, name, email } = await invitations.preview({ ...body, isAdmin }, options).catch(countFailure);
      return { id, name, email };
    },
    acceptInvitation: async ({ body }, { message, options, setHeader }) => {
      requireSameOrigin(message);
      const { headers } = message;
      const session = await invitations
        .accept({ ...body, isAdmin }, headers['user-agent'], options)
        .catch(countFailure);
      const previous = sessionTokenOf(headers);
      if (previous !== undefined) await sessions.delete(previous, options);
      // The Origin header also reveals HTTPS behind a proxy that does not report it.
      setHeader(
        'set-cookie',
        sessionCookie(session.token, session.ttlMs, message, headers.origin?.startsWith('https:')),
      );
    },
  };
}

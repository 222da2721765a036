// SPDX-License-Identifier: Apache-2.0
// Implements the operations that list and revoke a person's sessions.
import type { deviceOperations } from '@shortlink/api/resources/invitations.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { peopleLevel } from '../../../services/people/people-level.ts';
import { requirePerson } from '../../../services/people/people.ts';
import { remainingAccess, withdrawals } from '../../../services/people/remaining-access.ts';
import { signOutEverywhere, suspendUser } from '../../../services/people/user-lifecycle.ts';
import { principalIdsOf } from '../../../services/people/user-record.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { setWarningHeader } from '../request/warning-header.ts';
import type { PeopleServices } from './people-services.ts';

export function deviceHandlers(stores: PeopleServices): Handlers<typeof deviceOperations> {
  const { sessions, invitations } = stores;
  const signOut = async (id: string, context: Context): Promise<void> => {
    const { options, describeChange } = context;
    describeChange(`${userPrefix}${id}`);
    const user = await requirePerson(stores, id, options);
    // Administrators who sign themselves out keep their keys, which may be their only way back.
    const isForced = user.id !== context.principal?.user?.id;
    const suspended = isForced ? await suspendUser(stores, user, options) : undefined;
    const isTooEarly = suspended?.invited !== undefined && suspended.suspendedAtMs === undefined;
    await signOutEverywhere(stores, user, options);
    if (options.actor?.isAdmin !== true) return;
    const remaining = await remainingAccess(stores, user, [withdrawals.sessions(user)], options);
    setWarningHeader(context, [
      ...(isTooEarly
        ? [`their keys stay valid until feature level ${peopleLevel}; revoke them, or disable the person`]
        : []),
      ...remaining.map(({ message }) => message),
    ]);
  };
  const sessionsOf = async (id: string, { options }: Context): ReturnType<typeof sessions.list> =>
    sessions.list(principalIdsOf(stores.users.peek(id) ?? { id }), options);
  return {
    listSessions: async (_input, context) => {
      const { userId, sessionId } = ownSession(context);
      const records = await sessionsOf(userId, context);
      // The classifier is large, and this thread rarely needs it.
      const { classifyUserAgent } = await import('../../../services/analytics/visitors/user-agent.ts');
      const listed = records.map(({ id, value: { userAgent = '', createdAtMs }, expiresAtMs }) => {
        const { browser, system: os } = classifyUserAgent(userAgent);
        const createdAt = createdAtMs === undefined ? undefined : formatTimestamp(createdAtMs);
        const expiresAt = formatTimestamp(defined(expiresAtMs, 'the expiry of a session'));
        return { id, current: id === sessionId, browser, os, createdAt, expiresAt };
      });
      return { sessions: listed };
    },
    revokeSession: async ({ id }, context) => {
      const { userId } = ownSession(context);
      const parentId = `${userPrefix}${userId}`;
      context.describeChange(parentId);
      if (!(await sessionsOf(userId, context)).some((session) => session.id === id))
        throw new ServiceError('notFound', `you have no session ${id}`);
      await invitations.closeRetries(userId, context.options);
      await sessions.revoke(id, context.options);
    },
    revokeSessions: async (_input, context) => signOut(ownSession(context).userId, context),
    revokeUserSessions: async ({ id }, context) => signOut(id, context),
  };
}

/** Rejects keys and their sessions, so that a leaked key can neither outlast its revocation nor lock its owner out. */
export function ownSession({ principal }: Context): { readonly userId: string; readonly sessionId: string } {
  const userId = userIdOf(principal?.id);
  if (userId !== undefined && principal?.sessionId !== undefined) return { userId, sessionId: principal.sessionId };
  throw new ServiceError('forbidden', 'this operation requires a session from single sign-on or an invitation');
}

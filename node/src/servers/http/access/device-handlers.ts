// SPDX-License-Identifier: Apache-2.0
// Implements the operations that list and revoke a person's sessions.
import type { deviceOperations } from '@shortlink/api/resources/invitations.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import type { Invitations } from '../../../services/access/invitations.ts';
import { signOutEverywhere } from '../../../services/access/user-lifecycle.ts';
import type { UserStores } from '../../../services/access/user-lifecycle.ts';
import type { Context, Handlers } from '../request/handler.ts';

export function deviceHandlers(
  stores: UserStores & { readonly invitations: Invitations },
): Handlers<typeof deviceOperations> {
  const { sessions, invitations } = stores;
  const signOut = async (id: string, { options, describeChange }: Context): Promise<void> => {
    describeChange(`${userPrefix}${id}`);
    await signOutEverywhere(stores, id, options);
  };
  return {
    listSessions: async (_input, context) => {
      const { userId, sessionId } = ownSession(context);
      const records = await sessions.list(`${userPrefix}${userId}`, context.options);
      // The classifier is large, and this thread rarely needs it.
      const { classifyUserAgent } = await import('../../../services/visitors/user-agent.ts');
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
      if (!(await sessions.list(parentId, context.options)).some((session) => session.id === id))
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

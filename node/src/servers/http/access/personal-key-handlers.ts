// SPDX-License-Identifier: Apache-2.0
// Implements the operations with which users manage their own API keys.
import type { Json } from '@shortlink/api/operation.ts';
import type { personalKey, personalKeyOperations } from '@shortlink/api/resources/people.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamNameOf, teamPrefix } from '@shortlink/common/people/team-names.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../../core/access/stored-key.ts';
import { apiKeyPrefix } from '../../../services/people/api-keys.ts';
import { notMember } from '../../auth/authorization.ts';
import type { Principal } from '../../auth/principals.ts';
import { describeKey } from '../../shared/describe-change.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { checkedKeyJson } from './api-key-handlers.ts';
import type { PeopleServices } from './people-services.ts';

export function personalKeyHandlers(services: PeopleServices): Handlers<typeof personalKeyOperations> {
  const { apiKeys, teams, users } = services;
  const toJson = async (key: ApiKey): Promise<Json<typeof personalKey>> => {
    const { id, name, creatorId, status, suspension, createdAt, expiresAt, lastUsedAt } = await checkedKeyJson(
      services,
      key,
    );
    return { id, name, creatorId, status, suspension, createdAt, expiresAt, lastUsedAt };
  };
  const visibleKeys = async ({ options, principal }: Context): Promise<readonly ApiKey[]> => {
    const userId = requireUser(principal);
    const keys = await apiKeys.listPersonal(users.peek(userId) ?? { id: userId }, options);
    // A key that is bound to a team is often shared with that team, so it must not reach its user's other keys.
    const isTeamBound = teamNameOf(principal?.memberId ?? principal?.creatorId ?? '') !== undefined;
    return isTeamBound ? keys.filter(({ id }) => `${apiKeyPrefix}${id}` === principal?.id) : keys;
  };
  return {
    createPersonalKey: async ({ body: { name, team, expiresAt } }, { options, principal, describeChange }) => {
      // If a key could create keys, revoking a leaked one would not end the access that it gave.
      const userId = userIdOf(principal?.id);
      if (userId === undefined)
        throw new ServiceError(
          'forbidden',
          'only a session from single sign-on or an invitation can create a personal key; use the console',
        );
      const member = {
        creatorId: defined(principal?.personCreatorId, 'the creator ID of a user'),
        groups: principal?.user?.groups ?? [],
      };
      if (team !== undefined) {
        await teams.load(team);
        if (!teams.has(team, member)) throw notMember(team);
      }
      const creatorId = team === undefined ? member.creatorId : `${teamPrefix}${team}`;
      const request = { name, creatorId, expiresAtMs: expiresAt ?? undefined };
      const { key, token } = await apiKeys.createPersonal(users.peek(userId) ?? { id: userId }, request, options);
      describeKey(describeChange, key);
      return { ...(await toJson(key)), token };
    },
    listPersonalKeys: async (_input, context) => {
      const keys = await visibleKeys(context);
      return { personalKeys: await Promise.all(keys.toSorted((a, b) => b.createdAtMs - a.createdAtMs).map(toJson)) };
    },
    revokePersonalKey: async ({ id }, context) => {
      const key = (await visibleKeys(context)).find((one) => one.id === id);
      if (key === undefined) throw new ServiceError('notFound', `you have no personal key ${id}`);
      describeKey(context.describeChange, key);
      await apiKeys.delete(id, context.options);
    },
  };
}

function requireUser(principal: Principal | undefined): string {
  if (principal?.user !== undefined && principal.signedId === undefined && !principal.isHeld) return principal.user.id;
  throw new ServiceError(
    'forbidden',
    'this operation requires a personal key, or a session from single sign-on or an invitation',
  );
}

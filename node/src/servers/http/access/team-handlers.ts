// SPDX-License-Identifier: Apache-2.0
// Implements the operations on teams.
import type { Json } from '@shortlink/api/operation.ts';
import { read } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import type { team as teamSchema, teamOperations } from '@shortlink/api/resources/teams.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';
import { creatorIdOf, userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { Team } from '../../../core/access/stored-team.ts';
import { missingFrom } from '../../../services/admin/audit-log/event-details.ts';
import { remainingAccess, withdrawals } from '../../../services/people/remaining-access.ts';
import type { Teams } from '../../../services/people/teams.ts';
import { union } from '../../../services/people/user-record.ts';
import type { Users } from '../../../services/people/users.ts';
import type { QueryOptions } from '../../../services/shared/dependencies.ts';
import { viewerOf } from '../../auth/authorization.ts';
import { parseGrant } from '../../auth/grants.ts';
import type { Principal } from '../../auth/principals.ts';
import { isInTeam, memberOf } from '../../auth/team-principals.ts';
import type { Context, Handlers } from '../request/handler.ts';
import type { PeopleServices } from './people-services.ts';
import { unlessEmpty } from './user-json.ts';

const pageLimit = 100;

export function teamHandlers(services: PeopleServices): Handlers<typeof teamOperations> {
  const { teams } = services;
  return {
    listTeams: async (_input, { options, ...context }) => {
      const principal = defined(context.principal, 'principal');
      if (principal.signedId !== undefined) throw new ServiceError('forbidden', 'a signed token cannot list teams');
      const all = (await teams.list(options)).map((team) => teamJson(team, principal));
      const seesAll = principal.may(read('links', 'all'));
      return { teams: all.filter((team) => seesAll || team.isMember), memberId: memberOf(principal)?.creatorId };
    },
    setTeam: async (
      { name, body: { groups = [], members = [], adopt = false } },
      { options, principal, describeChange },
    ) => {
      const checkNew = async (): Promise<void> => {
        const creatorId = `${teamPrefix}${name}`;
        const use = adopt ? undefined : await findUse(services, creatorId, options);
        if (use === undefined) return;
        const message = `the creator ID ${creatorId} is already used by ${use}, which the team would have to adopt`;
        throw new ServiceError('conflict', message, { field: 'adopt' });
      };
      const ids = await Promise.all(members.map(async (text) => memberIdOf(services.users, text, options)));
      const removed = await describeTeam(teams, { name, groups, members: ids }, { options, describeChange });
      // A repeated request removes nobody, so this must not be able to fail after the write.
      const warnings = unlessEmpty(await stillMembers(services, { name, groups, members: ids }, removed, options));
      const team = await teams.put({ name, groups, members: ids }, { ...options, checkNew });
      return { ...teamJson(team, defined(principal, 'principal')), warnings };
    },
    deleteTeam: async ({ name }, context) => {
      await describeTeam(teams, { name, groups: [], members: [] }, context);
      // The team goes last, so that repeating a failed request removes the rest.
      await services.presets.deleteAll(name, context.options);
      await teams.delete(name, context.options);
    },
  };
}

/** Records who belongs to the team after the change, and who joins or leaves it. Returns those who leave. */
async function describeTeam(
  teams: Teams,
  { name, groups, members }: Team,
  { options, describeChange }: Pick<Context, 'options' | 'describeChange'>,
): Promise<readonly string[]> {
  const before = await teams.find(name, { deadlineMs: options.deadlineMs, consistency: 'linearizable' });
  describeChange(`${teamPrefix}${name}`, {
    addedMembers: missingFrom(before?.members, members),
    removedMembers: missingFrom(members, before?.members),
    addedGroups: missingFrom(before?.groups, groups),
    removedGroups: missingFrom(groups, before?.groups),
    members,
    groups,
  });
  return missingFrom(members, before?.members);
}

/** Describes how the people behind removed creator IDs still belong to the team. */
async function stillMembers(
  services: PeopleServices,
  team: Team,
  removed: readonly string[],
  options: QueryOptions,
): Promise<readonly string[]> {
  const lists = removed.map(async (creatorId) => {
    const person = await services.owners.personWith(creatorId, options);
    return person === undefined ? [] : remainingAccess(services, person, [withdrawals.team(team)], options);
  });
  return union((await Promise.all(lists)).flat().map(({ message }) => message));
}

/** Turns the bare ID of an existing user into their creator ID. Other text of that form can be a key's creator ID. */
async function memberIdOf(users: Users, text: string, options: QueryOptions): Promise<string> {
  const id = userIdOf(`${userPrefix}${text}`);
  const user = id === undefined ? undefined : await users.find(id, options);
  return user === undefined ? text : creatorIdOf(user);
}

function teamJson(team: Team & { readonly revision: number }, principal: Principal): Json<typeof teamSchema> {
  const { name, groups, members, revision } = team;
  return {
    name,
    creatorId: `${teamPrefix}${name}`,
    isMember: isInTeam(principal, team),
    ...(viewerOf(principal).seesPeople && { groups, members }),
    revision,
  };
}

/** Describes a link, key or token that uses a creator ID. Creator IDs are free text, so they may predate a team. */
async function findUse(
  { links, apiKeys, authenticator }: PeopleServices,
  creatorId: string,
  { deadlineMs }: QueryOptions,
): Promise<string | undefined> {
  const options = { deadlineMs, consistency: 'linearizable' } as const;
  const namesIt = (grant: Permission | undefined): boolean =>
    (grant?.item === 'owner' || grant?.item === 'creatorId') && grant.value === creatorId;
  if (authenticator.staticGrants().some(namesIt)) return 'a static token';
  const key = (await apiKeys.listAll(options)).find(
    (one) =>
      one.revokedAtMs === undefined && (one.creatorId === creatorId || one.grants?.map(parseGrant).some(namesIt)),
  );
  if (key !== undefined) return `the API key "${key.name}"`;
  const findLink = async (cursor: string | undefined): Promise<Page> => {
    const page = await links.list({ creatorId, limit: pageLimit, cursor }, options);
    return [page.links[0] && `the link ${page.links[0].code}`, page.cursor];
  };
  const findRemoved = async (cursor: string | undefined): Promise<Page> => {
    const page = await links.trash({ creatorId, limit: pageLimit, cursor }, options);
    return [page.removals[0] && `the link ${page.removals[0].link.code} in the trash`, page.cursor];
  };
  return (await firstMatch(findLink)) ?? firstMatch(findRemoved);
}

type Page = readonly [match: string | undefined, next: string | undefined];

async function firstMatch(search: (cursor: string | undefined) => Promise<Page>): Promise<string | undefined> {
  let [match, cursor] = await search(undefined);
  while (match === undefined && cursor !== undefined) [match, cursor] = await search(cursor);
  return match;
}

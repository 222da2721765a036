// SPDX-License-Identifier: Apache-2.0
// Finds what a person can still do after an operation has withdrawn some of their access. Every such operation reports
// this result, which is computed from the stored state and so also covers probable duplicates.
import type { Role } from '@shortlink/common/roles.ts';
import { creatorIdOf } from '@shortlink/common/user-ids.ts';
import { includesRole, readOwnGrant } from '../access/address-keys.ts';
import type { ApiKey } from '../access/api-keys.ts';
import { describePerson, duplicatesOf, isEnabled, keysOf } from '../access/people.ts';
import type { Matches, PeopleStores } from '../access/people.ts';
import { isMember } from '../access/teams.ts';
import type { Team } from '../access/teams.ts';
import { distinct } from '../access/users.ts';
import type { User } from '../access/users.ts';
import type { WriteOptions } from '../shared/dependencies.ts';

export interface RemainingAccess {
  readonly kind: 'user' | 'apiKey' | 'team';
  readonly id: string;
  readonly message: string;
}

/** What a user or a key acts as. */
interface Access extends Pick<ApiKey, 'creatorId' | 'role' | 'grants'> {
  readonly groups: readonly string[];
  readonly userId?: string;
}

interface Withdrawal {
  readonly isKeptBy: (access: Access) => boolean;
  /** Completes a sentence about the user or key that keeps the access. */
  readonly phrase: string;
  readonly team?: string;
}

export const withdrawals = {
  everything: (): Withdrawal => ({ isKeptBy: () => true, phrase: 'still has access' }),
  sessions: (user: User): Withdrawal => ({
    isKeptBy: ({ userId }) => userId !== undefined && userId !== user.id,
    phrase: 'was not signed out',
  }),
  beyondRole: (limit: Role): Withdrawal => ({
    isKeptBy: ({ role, grants = [], creatorId }) =>
      role === 'custom'
        ? limit !== 'admin' && grants.some((grant) => grant !== readOwnGrant(creatorId))
        : !includesRole(limit, role),
    phrase: `is not limited to the role ${limit}`,
  }),
  team: (team: Team): Withdrawal => ({
    isKeptBy: (access) => isMember(team, access),
    phrase: `is still a member of the team ${team.name}`,
    team: team.name,
  }),
  writes: (bannedIds: readonly string[]): Withdrawal => ({
    isKeptBy: ({ creatorId }) => !bannedIds.includes(creatorId),
    phrase: 'is not banned',
  }),
};

/** Returns what a person, their keys and their probable duplicates keep. @throws ServiceError */
export async function remainingAccess(
  stores: PeopleStores,
  user: User,
  withdrawn: readonly Withdrawal[],
  options: WriteOptions,
): Promise<readonly RemainingAccess[]> {
  if (withdrawn.length === 0) return [];
  const duplicates = await duplicatesOf(stores, user, options);
  const people = [user, ...duplicates.people];
  const held = await Promise.all(people.map(async (one) => keysOf(stores, one, options)));
  const matches = { people, keys: distinct([...held.flat(), ...duplicates.keys]) };
  return withdrawn.flatMap((withdrawal) => keptBy(stores, matches, withdrawal, user.id));
}

export function keptBy(
  { users }: PeopleStores,
  matches: Matches,
  { isKeptBy, phrase, team }: Withdrawal,
  ownId?: string,
): readonly RemainingAccess[] {
  const people = matches.people.filter(isEnabled).flatMap((user): RemainingAccess | [] => {
    const { id, groups } = user;
    // An entry without a role counts, because its next sign-in or a change of the options can give it one.
    const role = user.invited?.role ?? users.roleOf(user) ?? 'custom';
    if (!isKeptBy({ userId: id, creatorId: creatorIdOf(user), groups, role })) return [];
    if (id === ownId && team !== undefined)
      return { kind: 'team', id: team, message: `${describePerson(user)} ${phrase} through a group of the provider` };
    const subject = id === ownId ? describePerson(user) : `${describePerson(user)} has the same address, and`;
    return { kind: 'user', id, message: `${subject} ${phrase}` };
  });
  const keys = matches.keys
    .filter(({ creatorId, role, grants }) => isKeptBy({ creatorId, role, grants, groups: [] }))
    .map(({ id, name, creatorId }): RemainingAccess => ({
      kind: 'apiKey',
      id,
      message: `the API key ${name} (${id}) of ${creatorId} ${phrase}`,
    }));
  return [...people, ...keys];
}

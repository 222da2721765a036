// SPDX-License-Identifier: Apache-2.0
// Finds what a person can still do after an operation has withdrawn some of their access. Every such operation reports
// this result, which is computed from the stored state and so also covers probable duplicates.
import { includesRole } from '@shortlink/common/people/included-roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { creatorIdOf } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { Team } from '../../core/access/stored-team.ts';
import type { WebhookStatus } from '../admin/webhooks/webhooks.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { ifAvailable } from '../shared/if-available.ts';
import { belongingsOf, isEnabled } from './directory.ts';
import type { Belongings, PeopleStores } from './directory.ts';
import { webhooksBy } from './integrations.ts';
import type { IntegrationServices } from './integrations.ts';
import { describePerson } from './people.ts';
import { readOwnGrant } from './role-limits.ts';
import { isMember } from './teams.ts';
import type { Teams } from './teams.ts';
import { isLive } from './user-record.ts';
import type { User } from './users.ts';

export interface RemainingAccess {
  readonly kind: 'user' | 'apiKey' | 'webhook' | 'team';
  readonly id: string;
  readonly message: string;
}

type Stores = PeopleStores & { readonly teams: Teams };

/** What a user or a key acts as. */
interface Access extends Pick<ApiKey, 'creatorId' | 'role' | 'grants'> {
  readonly groups: readonly string[];
  readonly userId?: string | undefined;
}

interface Withdrawal {
  readonly isKeptBy: (access: Access) => boolean;
  /** Completes a sentence about the user or key that keeps the access. */
  readonly phrase: string;
  readonly team?: string;
  /** Set if it applies to creator IDs, and so to keys. A held key can have another one than its holder. */
  readonly isByCreator?: true;
  /** Set if it lowers or ends the role. */
  readonly isOfRole?: true;
}

export const withdrawals = {
  everything: (): Withdrawal => ({ isKeptBy: () => true, phrase: 'still has access', isOfRole: true }),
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
    isOfRole: true,
  }),
  team: (team: Team): Withdrawal => ({
    isKeptBy: (access) => isMember(team, access) || teamNameOf(access.creatorId) === team.name,
    phrase: `is still a member of the team ${team.name}`,
    team: team.name,
    isByCreator: true,
  }),
  writes: (bannedIds: readonly string[]): Withdrawal => ({
    isKeptBy: ({ creatorId }) => !bannedIds.includes(creatorId),
    phrase: 'is not banned',
    isByCreator: true,
  }),
};

/** Returns what a person, their probable duplicates, and their keys and webhooks keep. @throws ServiceError */
export async function remainingAccess(
  stores: Stores & Pick<IntegrationServices, 'webhooks'>,
  user: User,
  withdrawn: readonly Withdrawal[],
  options: WriteOptions,
): Promise<readonly RemainingAccess[]> {
  if (withdrawn.length === 0) return [];
  const isOfRole = withdrawn.some((withdrawal) => withdrawal.isOfRole);
  const [all, webhooks] = await Promise.all([
    stores.apiKeys.listServiceIfAvailable(options),
    isOfRole ? stores.webhooks.listAuthorsIfAvailable(options) : [],
  ]);
  const belongings = await belongingsOf(stores, user, options, all);
  const { keys, duplicates, serviceKeys } = belongings;
  const kept = withdrawn.flatMap((withdrawal) => {
    const matches = { people: [user, ...duplicates], keys: withdrawal.isByCreator ? [...keys, ...serviceKeys] : [] };
    return keptBy(stores, matches, withdrawal, user.id);
  });
  if (isOfRole) kept.push(...(await excessOf(stores, user, belongings, webhooks ?? [])));
  const message = `the keys and webhooks of ${describePerson(user)} could not be listed; see shortlink user integrations`;
  return all && webhooks ? kept : [...kept, { kind: 'user', id: user.id, message }];
}

/**
 * Returns the keys and webhooks that a person has set up, and that have more access than the person has now. The person may
 * still know a key's token, or control a webhook's receiver.
 */
export async function excessOf(
  { users, teams }: Stores,
  user: User,
  { serviceKeys, authors, creatorIds }: Belongings,
  webhooks: readonly Pick<WebhookStatus, 'id' | 'authors'>[],
): Promise<readonly RemainingAccess[]> {
  const role = isEnabled(user) ? users.roleOf(user) : undefined;
  if (role === 'admin') return [];
  const exceeds = async (key: ApiKey): Promise<boolean> => {
    if (role === undefined || withdrawals.beyondRole(role).isKeptBy({ ...key, groups: [] })) return true;
    // The person must also reach the links of the key's owner: through their role, as that owner, or as its member.
    const roleForAnyOwner = key.role !== 'custom' && includesRole(key.role, 'member') ? 'editor' : 'viewer';
    if (includesRole(role, roleForAnyOwner) || creatorIds.includes(key.creatorId)) return false;
    const team = teamNameOf(key.creatorId);
    if (team === undefined) return true;
    await ifAvailable(teams.load(team));
    return !teams.has(team, { creatorId: creatorIdOf(user), groups: user.groups });
  };
  const isExcess = await Promise.all(serviceKeys.map(exceeds));
  const creator = isLive(user) ? describePerson(user) : `the deleted person ${creatorIdOf(user)}`;
  const item = (kind: 'apiKey' | 'webhook', id: string, label: string): RemainingAccess => ({
    kind,
    id,
    message: `${label} has more access than ${creator}, who set it up`,
  });
  return [
    ...serviceKeys
      .filter((_, i) => isExcess[i])
      .map(({ id, name }) => item('apiKey', id, `the API key ${name} (${id})`)),
    ...webhooksBy(authors, webhooks).map(({ id }) => item('webhook', id, `the webhook ${id}`)),
  ];
}

function keptBy(
  { users }: PeopleStores,
  matches: { readonly people: readonly User[]; readonly keys: readonly ApiKey[] },
  { isKeptBy, phrase, team }: Withdrawal,
  ownId: string,
): readonly RemainingAccess[] {
  const people = matches.people.filter(isEnabled).flatMap((user): RemainingAccess | [] => {
    const { id, groups } = user;
    // A person without a role counts, because its next sign-in or a change of the options can give it one.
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

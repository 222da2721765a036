// SPDX-License-Identifier: Apache-2.0
// Decides whether a person or their key has access now, and if not, says why and what restores it.
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { creatorIdOf } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { PeopleStores } from './directory.ts';
import { bindKey } from './key-migration.ts';
import type { Teams } from './teams.ts';
import type { User, Users } from './users.ts';

interface Stores extends PeopleStores {
  readonly teams: Teams;
}

/** Returns undefined if the person has a role. */
export function personSuspension(users: Users, user: User): string | undefined {
  const { name, disabled, isDeactivated, invited, suspendedAtMs } = user;
  if (disabled) return `${name} is disabled`;
  if (isDeactivated) return `the identity provider has deactivated ${name}`;
  if (users.roleOf(user) !== undefined) return undefined;
  if (users.isProviderGone(user)) return `the identity provider of ${name} is no longer configured`;
  if (invited === undefined)
    return suspendedAtMs === undefined ? `the identity provider gives ${name} no role` : mustSignIn(name);
  return users.allowsInvitations || user.isStandIn === true
    ? `${name} must sign in with a new invitation`
    : `invitations are off, so ${name} must use single sign-on, unless an administrator sets auth.invitations=true and invites them again`;
}

/** The cause is not stored. */
function mustSignIn(name: string): string {
  return `${name} must sign in to the console again, after an absence of oidc.keyGraceDays, a forced sign-out, a removal from a SCIM group, or a change of provider or address`;
}

/** Loads what `keySuspension` needs into the caches. @throws ServiceError */
export async function loadHolder(stores: Stores, key: ApiKey): Promise<void> {
  const { users, apiKeys, teams } = stores;
  const id = key.userId ?? apiKeys.holderIdOf(key);
  if (id === undefined && !apiKeys.isUnbound(key)) return;
  const team = key.userId === undefined ? undefined : teamNameOf(key.creatorId);
  await Promise.all([id && users.load(id), team && teams.load(team)]);
  if (keySuspension(stores, key) === undefined) return;
  if (id === undefined || users.peek(id) === undefined) await bindKey(stores, key, users.newCall());
  // The key may be newer than the cached user.
  const holderId = id ?? apiKeys.holderIdOf(apiKeys.peek(key.id) ?? key);
  if (holderId !== undefined) await users.load(holderId, 'reload');
}

/** Returns undefined if the key works. A shared report `ignoresAbsence`, so that it outlasts a long holiday. */
export function keySuspension(
  { users, apiKeys, teams }: Stores,
  key: ApiKey,
  { ignoresAbsence = false } = {},
): string | undefined {
  const id = key.userId ?? apiKeys.holderIdOf(key);
  if (id === undefined && !apiKeys.isUnbound(key)) return undefined;
  const user = id === undefined ? undefined : users.peek(id);
  const cause = user === undefined ? `${key.creatorId} is not a person here` : causeOf(user);
  if (cause === undefined || key.userId !== undefined) return cause;
  return `${cause}; if an application uses the key, an administrator can run shortlink api-key detach ${key.id}`;

  function causeOf(holder: User): string | undefined {
    const suspension = personSuspension(users, holder);
    if (suspension !== undefined) return suspension;
    if (!ignoresAbsence && users.keysValidUntilMs(holder) === undefined) return mustSignIn(holder.name);
    const team = key.userId === undefined ? undefined : teamNameOf(key.creatorId);
    const isMember = team === undefined || teams.has(team, { creatorId: creatorIdOf(holder), groups: holder.groups });
    return isMember ? undefined : `${holder.name} is not a member of the team ${team}`;
  }
}

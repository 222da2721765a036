// SPDX-License-Identifier: Apache-2.0
// The principals of users. Their sessions and personal keys have the role that the user has now, and their held keys at most that.
import type { Role } from '@shortlink/common/people/roles.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { creatorIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import { commonRole, readOwnGrant } from '../../services/people/role-limits.ts';
import type { Teams } from '../../services/people/teams.ts';
import type { User, Users } from '../../services/people/users.ts';
import { formatGrant, parseGrant } from './grants.ts';
import type { Principal } from './principals.ts';
import { principalOfApiKey } from './roles.ts';
import { actingFor } from './team-principals.ts';

/** The principal of each cached record. A record is replaced about once a second, and options change only at startup. */
const principals = new WeakMap<User, Principal | undefined>();

/** Returns undefined if the user is not loaded, is disabled or deactivated, or has no role. */
export function principalOfUser(users: Users, userId: string): Principal | undefined {
  const user = users.peek(userId);
  if (user === undefined || user.disabled || user.isDeactivated) return undefined;
  if (!principals.has(user)) {
    const name = `${userPrefix}${user.id}`;
    const role = users.roleOf(user);
    const creatorId = creatorIdOf(user);
    const person = { id: user.id, groups: user.groups, sessionEpoch: user.invited?.sessionEpoch };
    const principal = role && principalOfApiKey({ id: user.id, name, role, creatorId });
    const signInMethod = user.invited ? 'invitation' : 'oidc';
    principals.set(
      user,
      principal && { ...principal, name, id: name, user: person, personCreatorId: creatorId, signInMethod },
    );
  }
  return principals.get(user);
}

/** A key acts as its person, and a held one only within its own role or grants. The key must not be suspended. */
export function principalOfKey(
  { users, teams }: { readonly users: Users; readonly teams: Teams },
  key: ApiKey,
  user: User,
): Principal | undefined {
  const person = principalOfUser(users, user.id);
  const role = users.roleOf(user);
  if (person === undefined || role === undefined) return undefined;
  const isHeld = key.userId === undefined;
  const own = principalOfApiKey(isHeld ? limitedTo(key, role) : { ...key, role, creatorId: creatorIdOf(user) });
  const principal = { ...own, name: person.name, user: person.user, personCreatorId: person.personCreatorId, isHeld };
  const team = isHeld ? undefined : teamNameOf(key.creatorId);
  if (team === undefined) return principal;
  const acting = actingFor(teams, team, principal);
  return acting && { ...acting, selectedOwner: acting.creatorId };
}

/** Returns a held key with only the permissions that its holder's role also has. */
export function limitedTo(key: ApiKey, limit: Role): ApiKey {
  const { role, grants = [], creatorId } = key;
  if (limit === 'admin') return key;
  if (role !== 'custom') {
    const common = commonRole(role, limit);
    return common === undefined
      ? { ...key, role: 'custom', grants: [readOwnGrant(creatorId)] }
      : { ...key, role: common };
  }
  const { may } = principalOfApiKey({ ...key, role: limit });
  const kept = grants
    .flatMap((text) => parseGrant(text) ?? [])
    .map((grant) =>
      grant.item === 'links' && !may(grant) ? { ...grant, item: 'owner' as const, value: creatorId } : grant,
    )
    .filter(may);
  return { ...key, grants: kept.map(formatGrant) };
}

// SPDX-License-Identifier: Apache-2.0
// A request acts for one owner. A member who selects a team keeps their role, and the team's creator ID takes the place
// of their own. Everything that filters by creator therefore works for teams unchanged. The team is also the default
// selection of every list and report, which `ownerLimitOf` in owner-fields.ts decides.
import type { Permission } from '@shortlink/api/permissions.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';
import type { Team } from '../../core/access/stored-team.ts';
import { isMember } from '../../services/people/teams.ts';
import type { Member, Teams } from '../../services/people/teams.ts';
import type { Principal } from './principals.ts';

/** Returns undefined for a principal that belongs to no team. A signed token has only the grants that it names. */
export function memberOf({ signedId, memberId, creatorId, user }: Principal): Member | undefined {
  const id = memberId ?? creatorId;
  if (signedId !== undefined || id === undefined) return undefined;
  // A personal key that is bound to a team must not reach the user's other teams.
  return { creatorId: id, groups: id.startsWith(teamPrefix) ? [] : (user?.groups ?? []) };
}

/** Whether a principal is a member of the team, or a key that is bound to it. */
export function isInTeam(principal: Principal, team: Team): boolean {
  const member = memberOf(principal);
  return member !== undefined && (member.creatorId === `${teamPrefix}${team.name}` || isMember(team, member));
}

/** Returns the principal as it acts for the team, or undefined if it is not a member. The team must be loaded. */
export function actingFor(teams: Teams, name: string, principal: Principal): Principal | undefined {
  const creatorId = `${teamPrefix}${name}`;
  if (principal.creatorId === creatorId) return principal;
  const member = memberOf(principal);
  if (member === undefined || !teams.has(name, member)) return undefined;
  const own = principal.writeOwner;
  if (own === undefined) return { ...principal, creatorId };
  const swapped = (permission: Permission): Permission => {
    const { item, value } = permission;
    if ((item !== 'owner' && item !== 'creatorId') || (value !== own && value !== creatorId)) return permission;
    return { ...permission, value: value === own ? creatorId : own };
  };
  return {
    ...principal,
    creatorId,
    owner: principal.owner && creatorId,
    writeOwner: creatorId,
    may: (permission) => principal.may(swapped(permission)),
  };
}

/** Applies the team that a request selects. For a non-member, the result has no permissions. */
export function withSelectedTeam(teams: Teams | undefined, name: string, principal: Principal): Principal {
  const acting = teams && actingFor(teams, name, principal);
  if (acting === undefined) return { ...principal, scope: undefined, may: () => false, deniedTeam: name };
  const memberId = acting === principal ? undefined : principal.creatorId;
  return { ...acting, memberId, selectedOwner: acting.creatorId };
}

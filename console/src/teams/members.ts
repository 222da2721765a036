// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { ownerIdOf } from '@shortlink/client/people.ts';
import { hasAccess } from '../owners/has-access.ts';

type Person = Pick<Api.User, 'id' | 'creatorId' | 'groups' | 'role' | 'disabled'>;

/** As on the server, the case of ASCII letters is ignored in a group that is an email address. */
function folded(group: string): string {
  return group.includes('@') ? group.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase()) : group;
}

/** Returns the creator IDs of a team's listed members, and of the people who have access through its groups. */
export function membersOf(
  { members = [], groups = [] }: Pick<Api.Team, 'members' | 'groups'>,
  people: readonly Person[],
): readonly string[] {
  const wanted = new Set(groups.map(folded));
  const byGroup = people.filter((one) => hasAccess(one) && one.groups.some((group) => wanted.has(folded(group))));
  return [...new Set([...members, ...byGroup.map(ownerIdOf)])];
}

// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { allPeople, ownerIdOf } from '@shortlink/client/people.ts';
import { api } from '../state/api.ts';
import { ownerIds, useOwnerNames, userNames } from '../state/owner-names.ts';
import { session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { hasAccess } from './has-access.ts';

export interface Owner {
  /** The creator ID. */
  readonly value: string;
  readonly text: string;
  /** Whether this is the signed-in user or one of their teams. */
  readonly isOwn: boolean;
  /** Set for a person who cannot sign in. */
  readonly lacksAccess?: boolean;
}

/**
 * Returns the owners that the user can choose from: themselves, teams, and people. Administrators get all people, editors
 * those who have access, and others those whose names the console has shown.
 */
export function useOwners(): readonly Owner[] {
  const role = useStore(session).user?.role;
  const nameOf = useOwnerNames();
  const { data } = useQuery('owners', async (options) => {
    const [list, users] = await Promise.all([api.listTeams({}, options), peopleFor(role, options)]);
    return { ...list, users };
  });
  const { memberId, teams = [], users } = data ?? {};
  const people = new Map(
    [...userNames.value].filter(([id, name]) => name !== id).map(([id, name]) => [ownerIds.get(id) ?? id, name]),
  );
  for (const { id, creatorId, name, email, emailUnverified } of users ?? []) {
    const note = emailUnverified ? ', unverified' : '';
    people.set(ownerIdOf({ id, creatorId }), email === undefined ? name : `${name} (${email}${note})`);
  }
  const active = users && new Set(users.filter((one) => !('disabled' in one) || hasAccess(one)).map(ownerIdOf));
  const others = Array.from(people, ([value, name]) => {
    const lacksAccess = active?.has(value) === false;
    return { value, text: lacksAccess ? `${name} · no access` : name, isOwn: false, lacksAccess };
  });
  const owners = [
    ...(memberId === undefined ? [] : [{ value: memberId, text: `${nameOf(memberId)} (you)`, isOwn: true }]),
    ...teams.map(({ creatorId, isMember }) => ({ value: creatorId, text: nameOf(creatorId), isOwn: isMember })),
    ...others.sort((a, b) => Number(a.lacksAccess) - Number(b.lacksAccess) || a.text.localeCompare(b.text)),
  ];
  return owners.filter(({ value }, i) => i === 0 || value !== memberId);
}

/** Returns undefined if the role cannot list people. */
async function peopleFor(
  role: string | undefined,
  options: { signal: AbortSignal },
): Promise<readonly (Api.User | Api.Colleagues['users'][number])[] | undefined> {
  if (role === 'admin') return allPeople(api, options);
  return role === 'editor' ? (await api.listColleagues({}, options)).users : undefined;
}

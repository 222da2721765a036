// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { api } from '../state/api.ts';
import { isColleague, unrevokedKeys } from '../state/colleague-keys.ts';
import { session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { useOwnerNames, userNames } from './owner-names.ts';

export interface Owner {
  /** The creator ID. */
  readonly value: string;
  readonly text: string;
  /** Whether this is the signed-in user or one of their teams. */
  readonly isOwn: boolean;
}

/**
 * Returns the owners that the user can choose from: themselves, teams, and people. Administrators get all people, and
 * others those whose names the console has shown.
 */
export function useOwners(): readonly Owner[] {
  const isAdmin = useStore(session).user?.role === 'admin';
  const nameOf = useOwnerNames();
  const { data } = useQuery('owners', async (options) => {
    const [list, users, keys] = await Promise.all([
      api.listTeams({}, options),
      isAdmin ? allUsers(options) : [],
      isAdmin ? unrevokedKeys(options) : [],
    ]);
    return { ...list, users, colleagues: keys.filter(isColleague) };
  });
  const { memberId, teams = [], users = [], colleagues = [] } = data ?? {};
  const people = new Map([...userNames.value].filter(([id, name]) => name !== id));
  for (const { id, name, email, emailUnverified } of users)
    people.set(`user:${id}`, email === undefined ? name : `${name} (${email}${emailUnverified ? ', unverified' : ''})`);
  for (const { creatorId, name } of colleagues) people.set(creatorId, `${name} (${creatorId}, with a key)`);
  const owners = [
    ...(memberId === undefined ? [] : [{ value: memberId, text: `${nameOf(memberId)} (you)`, isOwn: true }]),
    ...teams.map(({ creatorId, isMember }) => ({ value: creatorId, text: nameOf(creatorId), isOwn: isMember })),
    ...Array.from(people, ([value, text]) => ({ value, text, isOwn: false })).sort((a, b) =>
      a.text.localeCompare(b.text),
    ),
  ];
  return owners.filter(({ value }, i) => i === 0 || value !== memberId);
}

/** Returns all users by name. The API lists them in ID order, so sorting and searching need every page. */
export async function allUsers(options: { signal: AbortSignal }): Promise<readonly Api.User[]> {
  const users: Api.User[] = [];
  let cursor: string | undefined;
  do {
    const page = await api.listUsers({ cursor, limit: 1000 }, options);
    users.push(...page.users);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return users.toSorted((a, b) => a.name.localeCompare(b.name));
}

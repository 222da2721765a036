// SPDX-License-Identifier: Apache-2.0
import type { Methods, User } from './api.gen.ts';
import { isUnknownField } from './errors.ts';

export { creatorIdOf as ownerIdOf } from './user-ids.gen.ts';

/** Returns everyone by name, including those who have only an address key. Nodes before release 0.7 omit those. */
export async function allPeople(api: Methods, options?: { signal: AbortSignal }): Promise<readonly User[]> {
  const users: User[] = [];
  let cursor: string | undefined;
  do {
    const query = { cursor, limit: 1000 };
    const page = await api.listUsers({ ...query, addressKeys: true }, options).catch(async (error: unknown) => {
      if (isUnknownField(error, 'addressKeys')) return api.listUsers(query, options);
      throw error;
    });
    users.push(...page.users);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return users.toSorted((a, b) => a.name.localeCompare(b.name));
}

// SPDX-License-Identifier: Apache-2.0
import type { Methods, User } from '@shortlink/client/api.gen.ts';
import { allPeople } from '@shortlink/client/people.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { creatorIdOf, normalAddress, userIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import { isForbidden } from './api-client.ts';

/**
 * Returns the creator ID for text that names an owner. For an administrator, a user's ID or email address becomes
 * that user's creator ID. Any other text is itself a creator ID.
 * @param among if set, users with other creator IDs are ignored
 * @throws CliError unless the address identifies one user
 */
export async function findOwner(client: Methods, text: string, among?: readonly string[]): Promise<string> {
  const user = await findUser(client, text, among);
  // The keys of one address can spell their creator IDs differently.
  if (
    user === undefined ||
    user.addressKeys?.some(({ creatorId }) => creatorId === text && user.creatorId !== undefined)
  )
    return text;
  return creatorIdOf(user);
}

/** Like `findOwner`, but returns the user, if the caller may list users. @throws CliError */
export async function findUser(client: Methods, text: string, among?: readonly string[]): Promise<User | undefined> {
  const id = idIn(text);
  if (id === undefined && !text.includes('@')) return undefined;
  const all = await allPeople(client).catch((error: unknown) => {
    if (isForbidden(error)) return [];
    throw error;
  });
  const people = all.filter((user) => among?.includes(creatorIdOf(user)) !== false);
  if (id !== undefined) return people.find((user) => user.id === id);
  const matches = usersAt(people, text);
  const ids = matches.map((user) => `${userPrefix}${user.id}`);
  if (ids.length > 1)
    throw new CliError('usage', `several users have the address ${text}; specify one of: ${ids.join(', ')}`);
  // Some providers let people enter any address.
  if (matches[0]?.emailUnverified === true)
    throw new CliError('usage', `the provider has not verified ${text}; if it is the right person, specify ${ids[0]}`);
  return matches[0];
}

/** Returns the user ID in `ID` or `user:ID`. */
export function idIn(text: string): string | undefined {
  return userIdOf(text) ?? userIdOf(`${userPrefix}${text}`);
}

/** A single sign-on user also stands for the keys of their address, because offboarding that user revokes them. */
export function usersAt(people: readonly User[], address: string): readonly User[] {
  const matches = people.filter(({ email }) => email !== undefined && normalAddress(email) === normalAddress(address));
  const coversKeys = matches.some(({ invited, emailUnverified }) => !invited && !emailUnverified);
  return coversKeys ? matches.filter(({ keysOnly }) => !keysOnly) : matches;
}

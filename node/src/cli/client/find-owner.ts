// SPDX-License-Identifier: Apache-2.0
import type { Methods } from '@shortlink/client/api.gen.ts';
import { findPeople, OwnerResolver } from '@shortlink/client/owners.ts';
import type { FoundPerson } from '@shortlink/client/owners.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { isPersonName, parseOwner } from '@shortlink/common/people/owner-names.ts';
import { creatorIdOf, normalAddress, userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { printWarnings } from '../output/print-warnings.ts';
import { isForbidden } from './api-client.ts';

/**
 * Returns the creator ID for text that names an owner. For an administrator, a user's ID or email address becomes
 * that user's creator ID. Any other text is itself a creator ID.
 * @param among if set, users with other creator IDs are ignored
 * @throws CliError unless the address identifies one user
 */
export async function findOwner(client: Methods, text: string, among?: readonly string[]): Promise<string> {
  if (isPersonName(text)) return (await new OwnerResolver(client).resolve([text], 'none'))[0]?.creatorId ?? text;
  const user = await findUser(client, text, among);
  // The keys of one address can spell their creator IDs differently.
  const isOfKey =
    user?.creatorId !== undefined && user.creatorIds.includes(text) && !user.formerCreatorIds?.includes(text);
  return user === undefined || isOfKey ? text : creatorIdOf(user);
}

interface Selection {
  readonly owner: string;
  /** The text itself, if it is a further creator ID of that owner. */
  readonly literal: readonly string[];
  /** The creator IDs of the person whom the text names, if it is not itself one of them. */
  readonly personIds: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Like `findOwner`, for commands that act on everything that an owner has. A person's earlier links can have their address
 * as the creator ID, so that counts too, unless the node reports it as someone else's. @throws CliError
 */
export async function selectOwner(client: Methods, text: string, among?: readonly string[]): Promise<Selection> {
  const owner = await findOwner(client, text, among);
  const [match] = await new OwnerResolver(client, ['person']).resolve([text], 'none');
  const people = match?.candidates ?? [];
  const person = people.find(({ creatorId }) => creatorId === owner);
  const others = people.filter((one) => one !== person && one.creatorIds?.includes(text));
  if (owner === text) {
    const hasMoved =
      text.includes('@') && person?.email !== undefined && normalAddress(person.email) !== normalAddress(text);
    return {
      owner,
      literal: [],
      personIds: [],
      warnings: hasMoved ? [`${text} is the owner ID of ${person.email}`] : [],
    };
  }
  return {
    owner,
    literal: isPersonName(text) || others.length > 0 ? [] : [text],
    personIds: person?.creatorIds ?? [],
    warnings: others.map(
      ({ userId, email = userId }) =>
        `${text} selects ${owner}; it is also a creator ID of ${email} (person:${userId}), who is not affected`,
    ),
  };
}

/** Like `findOwner`, and warns if the text is an address that is also its predecessor's creator ID. @throws CliError */
export async function findRecipient(client: Methods, io: Io, text: string): Promise<string> {
  const owner = await findOwner(client, text);
  if (owner !== text && text.includes('@')) printWarnings(io, await selectOwner(client, text));
  return owner;
}

/** Like `findOwner`, but returns the user, if the caller may list users. @throws CliError */
export async function findUser(
  client: Methods,
  text: string,
  among?: readonly string[],
): Promise<FoundPerson | undefined> {
  const id = idIn(text);
  if (id === undefined && !text.includes('@')) return undefined;
  const all = await peopleNamed(client, text).catch((error: unknown) => {
    if (isForbidden(error)) return [];
    throw error;
  });
  const people = all.filter((user) => among?.includes(creatorIdOf(user)) !== false);
  if (id !== undefined) return people[0];
  const ids = people.map((user) => `${userPrefix}${user.id}`);
  if (ids.length > 1)
    throw new CliError('usage', `several users have the address ${text}; specify one of: ${ids.join(', ')}`);
  // Some providers let people enter any address.
  if (people[0]?.emailUnverified === true)
    throw new CliError('usage', `the provider has not verified ${text}; if it is the right person, specify ${ids[0]}`);
  return people[0];
}

/** @throws CliError unless the text is a user ID, or the email address of exactly one user */
export async function requireUserId(client: Methods, given: string): Promise<string> {
  const text = given.trim().toLowerCase();
  const id = idIn(text);
  if (id !== undefined) return id;
  const ids = (await peopleNamed(client, text)).map((user) => user.id);
  if (ids.length > 1)
    throw new CliError(
      'usage',
      `several users have the address ${text}; specify one of ${ids.join(', ')}; shortlink user list says how to merge or replace them`,
    );
  if (ids[0] !== undefined) return ids[0];
  // A caller who may not see people finds nobody, and must get that error instead.
  await client.listUsers({ limit: 1 });
  throw new CliError('notFound', `no user has the ID or email address ${text}; see shortlink user list`);
}

export async function peopleNamed(client: Methods, text: string): Promise<readonly FoundPerson[]> {
  const name = parseOwner(text.trim());
  return findPeople(client, idIn(text) ?? ('address' in name ? name.address : text));
}

/** Returns the user ID in `ID`, `user:ID` or `person:ID`. */
export function idIn(text: string): string | undefined {
  const name = parseOwner(text);
  return 'id' in name ? name.id : userIdOf(userPrefix + text);
}

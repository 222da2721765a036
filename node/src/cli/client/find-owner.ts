// SPDX-License-Identifier: Apache-2.0
// Asks the node whom an address selects, for the operations that take a user ID.
import type { Methods, OwnerMatch, User } from '@shortlink/client/api.gen.ts';
import { defined } from '@shortlink/common/assert.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { parseOwner, personPrefix } from '@shortlink/common/people/owner-names.ts';
import { normalAddress, userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';

/** Returns the ID of the person whom an address selects, or undefined if nobody has it. @throws CliError */
export async function findUserId(client: Methods, address: string): Promise<string | undefined> {
  const { creatorId, creatorIds, candidates, rejection, problem } = await matchOf(client, address);
  const selected = candidates.find((one) => one.creatorId === (creatorIds?.[0] ?? creatorId));
  if (selected !== undefined || candidates.length === 0) return selected?.userId;
  throw new CliError('usage', rejection ?? problem ?? `${address} selects no user`);
}

/** @throws CliError unless the text is a user ID, or an email address that selects one user */
export async function requireUserId(client: Methods, given: string): Promise<string> {
  const text = given.trim().toLowerCase();
  const id = idIn(text) ?? (await findUserId(client, text));
  if (id !== undefined) return id;
  // A caller who may not see people finds nobody, and must get that error instead.
  await client.listUsers({ limit: 1 });
  throw new CliError('notFound', `no user has the ID or email address ${text}; see shortlink user list`);
}

/** Lists every entry at an address, including those that it does not select. @throws CliError */
export async function peopleNamed(client: Methods, text: string): Promise<readonly User[]> {
  const name = parseOwner(text.trim());
  if (!('address' in name)) return [];
  const { candidates } = await matchOf(client, text);
  // A candidate may also have chosen the text as their name.
  const listed = candidates.filter(({ email = '' }) => normalAddress(email) === name.address);
  return Promise.all(listed.map(async ({ userId }) => client.getUser({ id: defined(userId, 'the user ID') })));
}

/** Returns the user ID in `ID`, `user:ID` or `person:ID`. */
export function idIn(text: string): string | undefined {
  const name = parseOwner(text);
  return 'id' in name ? name.id : userIdOf(userPrefix + text);
}

async function matchOf(client: Methods, text: string): Promise<OwnerMatch> {
  const name = text.startsWith(personPrefix) ? text : personPrefix + text.trim();
  const { owners } = await client.resolveOwners({ name: [name], matching: 'none', kind: ['person'] });
  return defined(owners[0], 'the match');
}

// SPDX-License-Identifier: Apache-2.0
import type { Methods } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';

const idsPerRequest = 100;

/** Returns a function that replaces the given `user:ID` texts by names. Other text, and unknown users, stay as they are. */
export async function ownerNames(
  client: Methods,
  texts: readonly (string | undefined)[],
): Promise<(text: string) => string> {
  const ids = [...new Set(texts.flatMap((text) => userIdOf(text) ?? []))];
  const names = new Map<string | undefined, string>();
  try {
    while (ids.length > 0) {
      const { users } = await client.getUserNames({ id: ids.splice(0, idsPerRequest) });
      for (const { id, name } of users) names.set(id, name);
    }
  } catch (error) {
    // A signed token cannot resolve names, which must not fail the command.
    if (!(error instanceof CliError)) throw error;
  }
  return (text) => names.get(userIdOf(text)) ?? text;
}

/** Like `ownerNames`, but keeps the ID after the name, because people choose their own names at the provider. */
export async function actorNames(
  client: Methods,
  texts: readonly (string | undefined)[],
): Promise<(text: string) => string> {
  const nameOf = await ownerNames(client, texts);
  return (text) => (nameOf(text) === text ? text : `${nameOf(text)} (${text})`);
}

// SPDX-License-Identifier: Apache-2.0
// Adds credentials to the model.
import { observeCaller } from '../model/check-access.ts';
import type { Access, Credential, Entry } from '../model/people.ts';
import type { Turn } from '../turn.ts';

const noAccess: Access = { permissions: [], isInTeam: false, isBanned: false, isWithdrawn: false };

/**
 * Adds a credential with the access of its entry, and checks that it works on every node at once. Ann's sessions are
 * named `ann-session`, `ann-session+` and so on.
 */
export async function issue(
  { world, connection }: Turn,
  entry: Entry | undefined,
  fields: Pick<Credential, 'kind'> & Partial<Credential>,
): Promise<void> {
  const { credentials } = world.people;
  let name = `${entry?.human.name ?? 'app'}-${fields.kind.replace(' ', '-')}`;
  while (credentials.some((one) => one.name === name)) name += '+';
  const { permissions, isInTeam, isBanned, isWithdrawn } = entry ?? noAccess;
  const observe = async () => observeCaller(connection, credential);
  const credential: Credential = { name, entry, permissions, isInTeam, isBanned, isWithdrawn, observe, ...fields };
  credentials.push(credential);
  for (const _ of connection.driver.apis) {
    const seen = await (fields.observe?.() ?? connection.tryCall(credential, 'getSession'));
    world.require(seen !== undefined, `a node rejects the new ${name}`);
  }
}

/** Adds a credential that depends on the caller. */
export async function issueByCaller(turn: Turn, fields: Parameters<typeof issue>[2]): Promise<void> {
  const { actor } = turn.intent;
  await issue(turn, actor?.entry, { parent: actor, isWithdrawn: false, ...fields });
}

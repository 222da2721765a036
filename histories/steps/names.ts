// SPDX-License-Identifier: Apache-2.0
// The ways in which an administrator names a person.
import type { Entry } from '../model/people.ts';
import type { Turn } from '../turn.ts';

/** Returns the person's address, if the list of people shows it for this entry, and does not mark it as unverified. */
export function addressOf({ listed, human }: Entry): string | undefined {
  return listed?.email === human.address && !listed.emailUnverified ? human.address : undefined;
}

export function sharesAddress({ world }: Turn, entry: Entry): boolean {
  return world.people.entries.some((one) => one !== entry && one.listed?.email === addressOf(entry));
}

/** Chooses the argument of a `user` command. */
export function userArgument(turn: Turn, entry: Entry): string {
  return turn.option('by', { id: entry.id, address: addressOf(entry) });
}

/** Returns the names that the API resolves to a person's owner ID. */
export function ownerNames(turn: Turn, entry: Entry): Readonly<Record<string, string | undefined>> {
  const address = addressOf(entry);
  const isUnique = !sharesAddress(turn, entry);
  return {
    user: `user:${entry.id}`,
    person: `person:${entry.id}`,
    personAddress: address !== undefined && isUnique ? `person:${address}` : undefined,
  };
}

/** Returns the address, if it selects this entry without `person:`. */
export function plainAddress(turn: Turn, entry: Entry): string | undefined {
  return turn.isBeforeUpgrade || sharesAddress(turn, entry) ? undefined : addressOf(entry);
}

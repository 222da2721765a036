// SPDX-License-Identifier: Apache-2.0
// Asks a node which people, teams and API keys some text names.
import type { Ban, BanScope, Methods, OwnerCandidate, OwnerMatch, User } from './api.gen.ts';
import { ifPermitted } from './errors.ts';
import { emailAddress, normalAddress } from './user-ids.gen.ts';

/**
 * Which names are replaced by creator IDs. People can choose their display names, so `all` is safe only if the result
 * is shown before it is used.
 */
export type NameMatching = 'none' | 'verified' | 'all';

export type OwnerKind = OwnerCandidate['kind'];

export interface FoundPerson extends User {
  /** The creator IDs of the person's keys, among others. */
  readonly creatorIds: readonly string[];
}

const namesPerRequest = 200;
const nameMaxLength = 1024;
/** Proxies limit the length of a URL. */
const queryMaxLength = 4000;

export class OwnerResolver {
  readonly #api: Methods;
  readonly #kinds: readonly OwnerKind[] | undefined;

  constructor(api: Methods, kinds?: readonly OwnerKind[]) {
    this.#api = api;
    this.#kinds = kinds;
  }

  /** Returns one result for each name, in order. */
  async resolve(names: readonly string[], matching: NameMatching, skipUnknown = false): Promise<readonly OwnerMatch[]> {
    const owners: OwnerMatch[] = [];
    for (const batch of batchesOf(names)) {
      const sent = batch.filter((name) => name.length <= nameMaxLength);
      // A signed token cannot resolve names.
      const page = await ifPermitted(this.#api.resolveOwners({ name: sent, matching, kind: this.#kinds, skipUnknown }));
      for (const name of batch)
        owners.push(
          page?.owners.find((one) => one.name === name) ?? { name, creatorId: name, known: false, candidates: [] },
        );
    }
    return owners;
  }
}

/** Returns the people who have this user ID or email address. It requires the permission to read people. */
export async function findPeople(api: Methods, text: string): Promise<readonly FoundPerson[]> {
  const { owners } = await api.resolveOwners({ name: [`person:${text}`], matching: 'none' });
  const people: FoundPerson[] = [];
  for (const { userId, creatorIds = [] } of owners[0]?.candidates ?? [])
    if (userId !== undefined) people.push({ ...(await api.getUser({ id: userId })), creatorIds });
  // A candidate may also have chosen the text as their name.
  const isAddress = (email = ''): boolean => emailAddress.test(email) && normalAddress(email) === normalAddress(text);
  return people.filter(({ id, formerIds = [], email }) => id === text || formerIds.includes(text) || isAddress(email));
}

/** Returns what belongs to a ban of these creator IDs, the first of which names the owner. */
export async function findBanScope(api: Methods, ids: readonly [string, ...string[]]): Promise<BanScope> {
  const { banScope } = await api.resolveOwners({ name: ids, skipUnknown: true, banScope: true });
  if (banScope === undefined) throw new Error('the response lacks the scope of the ban');
  return banScope;
}

/** Returns the access that outlasts concurrent bans of one person. One response may name what another ban has ended. */
export function remainingAfterBans(bans: readonly Ban[]): readonly string[] {
  const lists = bans.map(({ remainingAccess = [] }) => remainingAccess);
  return (lists[0] ?? [])
    .filter(({ id }) => lists.every((list) => list.some((one) => one.id === id)))
    .map(({ message }) => message);
}

function* batchesOf(names: readonly string[]): Generator<readonly string[]> {
  let batch: string[] = [];
  let length = 0;
  for (const name of names) {
    batch.push(name);
    length += new URLSearchParams({ name }).toString().length;
    if (batch.length < namesPerRequest && length < queryMaxLength) continue;
    yield batch;
    batch = [];
    length = 0;
  }
  if (batch.length > 0) yield batch;
}

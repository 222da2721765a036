// SPDX-License-Identifier: Apache-2.0
// Decides what belongs to a person (ADR 0074). A directory is a snapshot of people and service keys: all of them, or those
// at some addresses. Every operation on a person acts on the result of `belongingsOf`, so no two can disagree.
// The functions throw ServiceError. docs/spec/people.md specifies the rules.
import { creatorIdOf } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isUnrevoked } from './api-keys.ts';
import type { ApiKeys } from './api-keys.ts';
import { addressesOf, addressIn, distinct, idsOf, isLive, ownerIdsOf, principalIdsOf, union } from './user-record.ts';
import type { User, Users } from './users.ts';

export interface PeopleStores {
  readonly users: Users;
  readonly apiKeys: ApiKeys;
}

export interface Belongings {
  /** The owner ID, and the other IDs under which the person writes or wrote, unless someone else uses them now. */
  readonly creatorIds: readonly string[];
  /** The unrevoked keys that the person holds. */
  readonly keys: readonly ApiKey[];
  /** Like `keys`, including the revoked ones. */
  readonly keysEver: readonly ApiKey[];
  /** The other people at the person's addresses. */
  readonly duplicates: readonly User[];
  /** The names under which the person, and each admin key that derives from them, created things. */
  readonly authors: ReadonlySet<string>;
  /** The other active keys that those authors created. */
  readonly serviceKeys: readonly ApiKey[];
}

type Texts = readonly (string | undefined)[];
type Lookup<T> = (texts: Texts) => readonly T[];

export function isEnabled({ disabled, isDeactivated }: User): boolean {
  return !disabled && !isDeactivated;
}

class Directory {
  /** In ID order. */
  readonly people: readonly User[];
  /** The tombstones of the people who were deleted. */
  readonly deleted: readonly User[];
  readonly keys: readonly ApiKey[];
  readonly #apiKeys: ApiKeys;
  readonly #peopleAt: Lookup<User>;
  readonly #peopleWritingAs: Lookup<User>;
  readonly #keysHeldBy: Lookup<ApiKey>;
  readonly #keysCreatedBy: Lookup<ApiKey>;

  constructor({ apiKeys }: PeopleStores, records: readonly User[], keys: readonly ApiKey[]) {
    this.people = records.filter(isLive).toSorted((a, b) => (a.id < b.id ? -1 : 1));
    this.deleted = records.filter((user) => !isLive(user) && user.mergedInto === undefined);
    this.keys = keys;
    this.#apiKeys = apiKeys;
    this.#keysHeldBy = indexBy(keys, (key) => [apiKeys.holderIdOf(key)]);
    this.#keysCreatedBy = indexBy(keys, ({ createdBy }) => [createdBy]);
    this.#peopleAt = indexBy(this.people, (user) => [user.email, user.creatorId].map(addressIn));
    this.#peopleWritingAs = indexBy(this.people, (user) => {
      const held = this.#keysHeldBy(idsOf(user)).filter(isUnrevoked);
      return [creatorIdOf(user), ...held.map(({ creatorId }) => creatorId)];
    });
  }

  /** `authors` and `serviceKeys` are complete only if the directory has all service keys. */
  belongingsOf(user: StoredUser): Belongings {
    const isOther = ({ id }: User): boolean => !idsOf(user).includes(id);
    const held = this.#keysHeldBy(idsOf(user));
    const creatorIds = union(
      ownerIdsOf(user),
      held.map(({ creatorId }) => creatorId),
    ).filter((id) => id === creatorIdOf(user) || !this.#peopleWritingAs([id]).some(isOther));
    const authors = new Set([...principalIdsOf(user), ...held.map(({ name }) => name)]);
    // The loop also visits the names that it adds.
    for (const author of authors)
      for (const { name, role } of this.#keysCreatedBy([author])) if (role === 'admin') authors.add(name);
    return {
      creatorIds,
      keys: held.filter(isUnrevoked),
      keysEver: held,
      duplicates: this.#peopleAt([user.email, user.creatorId].map(addressIn)).filter(isOther),
      authors,
      serviceKeys: this.#keysCreatedBy([...authors]).filter(
        (key) => !held.includes(key) && this.#apiKeys.mayBeActive(key) && !this.#apiKeys.isUnbound(key),
      ),
    };
  }

  /** Returns the person who writes under an address, as it is spelled, or else one who did. */
  personWritingAs(creatorId: string): User | undefined {
    return (
      this.people.find((user) => user.creatorId === creatorId) ??
      this.#peopleWritingAs([creatorId])[0] ??
      this.people.find((user) => this.belongingsOf(user).creatorIds.includes(creatorId))
    );
  }
}

function indexBy<T extends { readonly id: string }>(items: readonly T[], textsOf: (item: T) => Texts): Lookup<T> {
  const entries = items.flatMap((item) => union(textsOf(item)).map((text) => ({ text, item })));
  const index = Map.groupBy(entries, ({ text }) => text);
  return (texts) =>
    distinct(
      union(texts)
        .flatMap((text) => index.get(text) ?? [])
        .map(({ item }) => item),
    );
}

export async function wholeDirectory(stores: PeopleStores, options: WriteOptions): Promise<Directory> {
  const [records, keys] = await Promise.all([
    stores.users.allWithTombstones(options),
    stores.apiKeys.listService(options),
  ]);
  return new Directory(stores, records, keys);
}

/** Reads only the people and keys at these addresses, through the indexes, and adds `otherKeys`. */
export async function directoryAt(
  stores: PeopleStores,
  texts: Texts,
  options: WriteOptions,
  otherKeys: readonly ApiKey[] = [],
): Promise<Directory> {
  const { users, apiKeys } = stores;
  const addresses = union(texts.map(addressIn));
  const [known, keys] = await Promise.all([users.knownAs(addresses, options), apiKeys.listAt(addresses, options)]);
  const holders = await users.findWithTombstones(union(keys.map((key) => apiKeys.holderIdOf(key))), options);
  const records = distinct([...known, ...holders]);
  const held = await apiKeys.listHeld(records.flatMap(idsOf), options);
  return new Directory(stores, records, distinct([...otherKeys, ...keys, ...held]));
}

/** For complete `authors` and `serviceKeys`, pass all service keys. Listing those needs every shard. */
export async function belongingsOf(
  stores: PeopleStores,
  user: StoredUser,
  options: WriteOptions,
  serviceKeys: readonly ApiKey[] = [],
): Promise<Belongings> {
  const held = await stores.apiKeys.listHeld(idsOf(user), options);
  const texts = [...addressesOf(user), ...held.map(({ creatorId }) => creatorId)];
  return (await directoryAt(stores, texts, options, [...serviceKeys, ...held])).belongingsOf(user);
}

// SPDX-License-Identifier: Apache-2.0
// Decides what belongs to a person (ADR 0074). A directory is a snapshot of people and service keys: all of them, or those
// at some addresses. Every operation on a person acts on the result of `belongingsOf`, so no two can disagree.
//
// Keys name their holder by ID. If the holder has no record, it is computed from their keys. An address only suggests that
// two entries are one person, so it can withdraw access or cause a warning, but never gives access. The functions throw
// ServiceError. docs/spec/people.md specifies the rules.
import { roles } from '@shortlink/common/roles.ts';
import { creatorIdOf, normalAddress } from '@shortlink/common/user-ids.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { isUnrevoked } from './api-keys.ts';
import type { ApiKey, ApiKeys } from './api-keys.ts';
import { unmatchedAddressOf } from './unmatched-keys.ts';
import type { Profile } from './user-policy.ts';
import { addressesOf, addressIn, distinct, idsOf, isLive, ownerIdsOf, principalIdsOf, union } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import type { User, Users } from './users.ts';

export interface PeopleStores {
  readonly users: Users;
  readonly apiKeys: ApiKeys;
}

export interface Matches {
  readonly people: readonly User[];
  /** Unrevoked keys. A key with individual grants alone does not make its holder one of `people`. */
  readonly keys: readonly ApiKey[];
}

export interface Belongings {
  /** The owner ID, and the other IDs under which the person writes or wrote, unless someone else uses them now. */
  readonly creatorIds: readonly string[];
  /** The unrevoked keys that the person holds. */
  readonly keys: readonly ApiKey[];
  /** The other entries and keys at the person's addresses. */
  readonly duplicates: Matches;
  /** The duplicates that are offboarded with the person, and all keys that this revokes. */
  readonly offboarded: Matches;
  /** Like `offboarded.keys`, including the revoked ones. */
  readonly keysEver: readonly ApiKey[];
  /** The names under which the person, and each admin key that derives from them, created things. */
  readonly authors: ReadonlySet<string>;
  /** The other active keys that those authors created, or that have a creator ID or name an address of the person. */
  readonly serviceKeys: readonly ApiKey[];
}

/** An account at a provider. Only those of the current provider have an `externalId`. */
interface Account {
  readonly externalId: string | undefined;
  readonly addresses: readonly (string | undefined)[];
}

type Texts = readonly (string | undefined)[];
type Lookup<T> = (texts: Texts) => readonly T[];

export function isEnabled({ disabled, isDeactivated }: User): boolean {
  return !disabled && !isDeactivated;
}

/** Computes a user from their keys. The highest role counts, and an expired key only if none is active. */
export function keyHolder({ users, apiKeys }: PeopleStores, id: string, keys: readonly ApiKey[]): User | undefined {
  const newestFirst = keys.toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  const ranked = roles.flatMap((role) =>
    newestFirst.filter((key) => key.role === role).map((key) => ({ ...key, role })),
  );
  const main = ranked.findLast((key) => apiKeys.statusOf(key) === 'active') ?? ranked.at(-1);
  if (main === undefined) return undefined;
  const { name, role, ownerId = main.creatorId, createdAtMs, lastUsedAtMs = 0 } = main;
  const user = users.newInvited(id, normalAddress(main.creatorId), name, role);
  const creatorId = addressIn(ownerId) === undefined ? undefined : ownerId;
  return { ...user, creatorId, createdAtMs, lastSignInAtMs: lastUsedAtMs, isKeysOnly: true };
}

/** Offboarding grants nothing, so it also accepts the address of a provider that never reports verification. */
export function accountOf(users: Users, user: Profile & Pick<StoredUser, 'invited'>): Account {
  const isTrusted = user.invited === undefined && user.isEmailUnverified !== true;
  return { externalId: users.externalIdOf(user), addresses: isTrusted ? [addressIn(user.email)] : [] };
}

class Directory {
  /** In ID order. */
  readonly people: readonly User[];
  readonly keys: readonly ApiKey[];
  /** The keys whose holder never had a record, and so is neither a predecessor nor another account. */
  readonly unclaimedKeysAt: Lookup<ApiKey>;
  readonly #stores: PeopleStores;
  readonly #peopleAt: Lookup<User>;
  readonly #keysWithIds: Lookup<ApiKey>;
  readonly #keysAt: Lookup<ApiKey>;
  readonly #keysHeldBy: Lookup<ApiKey>;
  readonly #keysWritingAs: Lookup<ApiKey>;
  readonly #keysCreatedBy: Lookup<ApiKey>;
  readonly #unmatchedKeysAt: Lookup<ApiKey>;

  constructor(stores: PeopleStores, records: readonly User[], keys: readonly ApiKey[]) {
    const stored = records.filter(isLive);
    const takenIds = new Set<string | undefined>(records.flatMap(idsOf));
    const holderIdOf = (key: ApiKey): string | undefined => stores.apiKeys.holderIdOf(key);
    const storedIds = new Set(stored.flatMap(idsOf));
    const holders = [...Map.groupBy(keys.filter(isUnrevoked), holderIdOf)].flatMap(([id, own]) =>
      id === undefined || storedIds.has(id) ? [] : (keyHolder(stores, id, own) ?? []),
    );
    this.people = [...stored, ...holders].toSorted((a, b) => (a.id < b.id ? -1 : 1));
    this.keys = keys;
    this.#stores = stores;
    this.#keysWithIds = indexBy(keys, ({ id }) => [id]);
    this.#keysAt = indexBy(keys, (key) => (key.isApplication ? [] : [addressIn(key.creatorId)]));
    this.unclaimedKeysAt = (addresses) => this.#keysAt(addresses).filter((key) => !takenIds.has(holderIdOf(key)));
    this.#keysHeldBy = indexBy(keys, (key) => [holderIdOf(key)]);
    this.#keysWritingAs = indexBy(keys, ({ creatorId }) => [creatorId]);
    this.#keysCreatedBy = indexBy(keys, ({ createdBy }) => [createdBy]);
    this.#unmatchedKeysAt = indexBy(keys, (key) => [unmatchedAddressOf(key)]);
    this.#peopleAt = indexBy(this.people, (user) => [...addressesOf(user), ...this.#idsInUse(user).map(addressIn)]);
  }

  /** `authors` and `serviceKeys` are complete only with all service keys, and the result of `ScimUsers.formerKeyIds`. */
  belongingsOf(user: StoredUser, formerKeyIds: readonly string[] = []): Belongings {
    const isOther = ({ id }: User): boolean => !idsOf(user).includes(id);
    const held = this.#keysHeldBy(idsOf(user));
    const creatorIds = union(
      ownerIdsOf(user),
      // The holder of an unmatched key is a guess, which may revoke the key, but must not make it act as them.
      held.filter((key) => unmatchedAddressOf(key) === undefined).map(({ creatorId }) => creatorId),
    ).filter((id) => id === creatorIdOf(user) || !this.#usersOf(id).some(isOther));
    const near = this.at(addressesOf(user));
    const account = accountOf(this.#stores.users, user);
    const covered = hasLostAddress(user) ? this.#renamedWith(account) : this.coveredBy(account);
    const others = covered.people.filter(isOther);
    const keysEver = distinct([...held, ...covered.keysEver]);

    const names = [user, ...others].flatMap(principalIdsOf);
    // A holder without a record is no longer one of `others` once their keys are revoked.
    const heldOnce = [...keysEver, ...this.#keysWithIds(user.revokedKeyIds ?? [])];
    const holderIds = union(heldOnce.map((key) => this.#stores.apiKeys.holderIdOf(key)));
    const holders = holderIds.flatMap((id) => principalIdsOf({ id }));
    const writers = [
      ...this.#keysWritingAs([...names, ...holders, ...creatorIds, ...others.map(creatorIdOf)]),
      ...this.#unmatchedKeysAt(addressesOf(user)),
      ...this.#keysWithIds(formerKeyIds),
    ];
    const authors = new Set([...names, ...keysEver.map(({ name }) => name), ...adminNames(writers)]);
    // The loop also visits the names that it adds.
    for (const author of authors) for (const name of adminNames(this.#keysCreatedBy([author]))) authors.add(name);
    const related = distinct([...writers, ...this.#keysCreatedBy([...authors])]);
    return {
      creatorIds,
      keys: held.filter(isUnrevoked),
      duplicates: { people: near.people.filter(isOther), keys: near.keys.filter((key) => !held.includes(key)) },
      offboarded: { people: others, keys: keysEver.filter(isUnrevoked) },
      keysEver,
      authors,
      serviceKeys: related.filter((key) => !keysEver.includes(key) && this.#stores.apiKeys.mayBeActive(key)),
    };
  }

  /** Returns the people and keys that these addresses suggest. Text that is no address matches nothing. */
  at(texts: Texts): Matches {
    const addresses = texts.map(addressIn);
    const people = this.#peopleAt(addresses);
    const keys = distinct([...this.#keysAt(addresses), ...this.#keysHeldBy(people.flatMap(idsOf))]);
    return { people, keys: keys.filter(isUnrevoked) };
  }

  /** Returns the entries and keys at an account's addresses that no other account of the provider controls. */
  coveredBy(account: Account): Matches & Pick<Belongings, 'keysEver'> {
    const near = this.at(account.addresses);
    const isCovered = (user: User): boolean =>
      user.invited === undefined
        ? account.externalId !== undefined && this.#stores.users.isProviderGone(user)
        : !isRenamed(user, account);
    const people = near.people.filter(isCovered);
    // The keys of an account that has been offboarded itself are left over, as after an interruption.
    const spared = near.people.filter((user) => !people.includes(user) && (user.invited || isEnabled(user)));
    const sparedKeys = this.#keysHeldBy(spared.flatMap(idsOf));
    const keys = near.keys.filter((key) => !sparedKeys.includes(key));
    const unclaimed = this.unclaimedKeysAt(account.addresses);
    return { people, keys, keysEver: distinct([...keys, ...unclaimed, ...this.#keysHeldBy(people.flatMap(idsOf))]) };
  }

  /** Returns the person whose owner ID is this address in any spelling, or else the one who is confirmed to have it now. */
  holderAt(address: string): User | undefined {
    const { people } = this.at([address]);
    const confirmed = people.filter(
      (user) => this.#stores.users.confirmedAddressOf(user) === address && !hasLostAddress(user),
    );
    return (
      people.find((user) => addressIn(user.creatorId) === address) ??
      confirmed.find(({ invited }) => invited !== undefined) ??
      (confirmed.length === 1 ? confirmed[0] : undefined)
    );
  }

  /** Returns the person who writes under an address, as it is spelled, or else one who did. */
  personWritingAs(creatorId: string): User | undefined {
    const { people } = this.at([creatorId]);
    return (
      people.find((user) => user.creatorId === creatorId) ??
      this.#usersOf(creatorId)[0] ??
      people.find((user) => this.belongingsOf(user).creatorIds.includes(creatorId))
    );
  }

  /** Returns the entries that SCIM renamed together with an account. Anything else at its former address is a successor's. */
  #renamedWith(account: Account): Pick<Matches, 'people'> & Pick<Belongings, 'keysEver'> {
    const { externalId } = account;
    const people = this.coveredBy(account).people.filter((user) =>
      user.invited ? externalId !== undefined && user.invited.externalId === externalId : hasLostAddress(user),
    );
    return { people, keysEver: this.#keysHeldBy(people.flatMap(idsOf)) };
  }

  #usersOf(creatorId: string): readonly User[] {
    return this.#peopleAt([addressIn(creatorId)]).filter((user) => this.#idsInUse(user).includes(creatorId));
  }

  #idsInUse(user: User): readonly string[] {
    const keys = this.#keysHeldBy(idsOf(user)).filter(isUnrevoked);
    return [creatorIdOf(user), ...keys.map(({ creatorId }) => creatorId)];
  }
}

/** Whether SCIM has taken away the address under which a person is listed. It may be a successor's, so it gives no access. */
export function hasLostAddress(user: StoredUser): boolean {
  if (user.isEmailConfirmed !== undefined) return !user.isEmailConfirmed;
  // A renamed user's record may lack the flag, and then has only the new addresses.
  return isRenamed(user, { externalId: undefined, addresses: [addressIn(user.email)] });
}

/** Whether the person is listed under this address, which is in normal form, and still has it. */
export function hasAddress(user: StoredUser, address: string | undefined): boolean {
  return address !== undefined && addressIn(user.email) === address && !hasLostAddress(user);
}

/** Whether SCIM has moved an invited person away from an account's addresses with another account. */
function isRenamed({ invited, otherAddresses = [] }: StoredUser, account: Account): boolean {
  if (invited?.externalId === undefined || invited.externalId === account.externalId) return false;
  // An account's ID can change, so this account must also lack the person's new addresses. A record without
  // `invited.addresses` does not distinguish those from former ones.
  const current = invited.addresses ?? (otherAddresses.length > 0 ? otherAddresses : undefined);
  return current !== undefined && !current.some((address) => account.addresses.includes(address));
}

function adminNames(keys: readonly ApiKey[]): readonly string[] {
  return keys.filter(({ role }) => role === 'admin').map(({ name }) => name);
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

export async function matchesAt(stores: PeopleStores, texts: Texts, options: WriteOptions): Promise<Matches> {
  return (await directoryAt(stores, texts, options)).at(texts);
}

/** For complete `authors` and `serviceKeys`, pass all service keys. Listing those needs every shard. */
export async function belongingsOf(
  stores: PeopleStores,
  user: StoredUser,
  options: WriteOptions,
  serviceKeys: readonly ApiKey[] = [],
): Promise<Belongings> {
  return (await directoryOf(stores, user, options, serviceKeys)).belongingsOf(user);
}

/** Reads only the people and keys that a person's belongings depend on, and adds `serviceKeys`. */
export async function directoryOf(
  stores: PeopleStores,
  user: StoredUser,
  options: WriteOptions,
  serviceKeys: readonly ApiKey[] = [],
): Promise<Directory> {
  const held = await stores.apiKeys.listHeld(idsOf(user), options);
  const texts = [...addressesOf(user), ...held.map(({ creatorId }) => creatorId)];
  return directoryAt(stores, texts, options, [...serviceKeys, ...held]);
}

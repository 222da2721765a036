// SPDX-License-Identifier: Apache-2.0
// Stores the accounts that an identity provider manages through SCIM. They grant no access, and are kept apart from the
// users, who are created by signing in. Only `externalId` connects the two, because names and addresses get reassigned.
// Invited people have no `externalId`, so an account that becomes inactive deactivates those at its addresses.
//
// `active` is not stored but derived, so the provider always reads the state that is enforced. An account is inactive if
// its deactivation is complete, and no *unmatched* user remains: one who signs in with an address of the account, still has
// access, and has no account of their own. A request changes the state before the account, because Pocket ID retries a
// change only if the account's modification time is older.
import { ServiceError } from '@shortlink/common/errors.ts';
import { hasFields, isCount, isText } from '@shortlink/common/shape.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { IndexedRecords } from '../records/indexed-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import type { StoredRecord } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { hashOf } from '../shared/secrets.ts';
import type { Deactivation } from './deactivations.ts';
import { belongingsOf, isEnabled } from './directory.ts';
import { listedAt } from './people.ts';
import { deactivate, reactivate } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import { addressIn, union } from './user-record.ts';
import type { User } from './users.ts';

/** Further attributes are stored only to be returned to the provider. */
export interface ScimAttributes {
  readonly userName: string;
  readonly externalId: string;
  readonly emails?: readonly { readonly value?: string }[] | undefined;
}

/** If `active` is undefined, the account keeps its state. */
export type ScimChange = ScimAttributes & { readonly active?: boolean | undefined };

/** The stored form of a user or a group. */
export interface ScimRecord<Attributes> {
  readonly attributes: Attributes;
  readonly createdAtMs: number;
  readonly modifiedAtMs: number;
}

type Account = ScimRecord<ScimAttributes>;

export interface ScimUser extends Account {
  readonly id: string;
  readonly active: boolean;
}

export interface ScimResult extends ScimUser {
  /** Set by a deactivation: how many users it covered. */
  readonly matchedUsers?: number | undefined;
  /** The IDs of their service keys, which keep working. */
  readonly remainingKeys?: readonly string[] | 'unknown';
}

/** What connects an account to people. */
interface Identity {
  readonly id: string;
  readonly externalId: string;
  readonly addresses: readonly string[];
}

interface Names {
  readonly userName?: string | undefined;
  readonly externalId?: string | undefined;
}

type AccountRecord = Pick<StoredRecord<Account>, 'id' | 'value'>;

const isAccount = hasFields<Account>({
  attributes: hasFields<Omit<ScimAttributes, 'emails'>>({ userName: isText, externalId: isText }),
  createdAtMs: isCount,
  modifiedAtMs: isCount,
});

const idDigits = 32;
const updateAttempts = 10;

/** All methods throw ServiceError. */
export class ScimUsers {
  readonly #dependencies: ServiceDependencies;
  readonly #stores: UserStores;
  readonly #store: IndexedRecords<Account>;

  constructor(dependencies: ServiceDependencies, stores: UserStores) {
    this.#dependencies = dependencies;
    this.#stores = stores;
    this.#store = new IndexedRecords(dependencies, jsonRecords('scimUser', isAccount), ({ attributes }) =>
      keysOf(attributes),
    );
  }

  /** Lists all accounts in ID order. */
  async list(options: CallOptions): Promise<readonly ScimUser[]> {
    const { deactivations } = this.#stores.users;
    const [records, deactivationOf] = await Promise.all([this.#store.all(options), deactivations.loadAll(options)]);
    const addresses = records.flatMap(({ id, value }) => identityOf(id, value.attributes).addresses);
    const peopleAt = Map.groupBy(await listedAt(this.#stores, addresses, options), ({ email }) => addressIn(email));
    const accounts = records.map(async ({ id, value }) => {
      const identity = identityOf(id, value.attributes);
      const people = identity.addresses.flatMap((address) => peopleAt.get(address) ?? []);
      return {
        ...value,
        id,
        active: await this.#isActive(identity, deactivationOf(identity), people, options),
      };
    });
    return Promise.all(accounts);
  }

  /** Whether the account with this `externalId` has addresses, but not this one. */
  async hasLeftAddress(externalId: string | undefined, address: string, options: CallOptions): Promise<boolean> {
    const records = await this.#store.find(keysOf({ externalId }), options);
    const addresses = records.flatMap(({ id, value }) => identityOf(id, value.attributes).addresses);
    return addresses.length > 0 && !addresses.includes(address);
  }

  /** Returns the ID of each account by its `externalId`. */
  async idsByExternalId(options: CallOptions): Promise<ReadonlyMap<string | undefined, string>> {
    return new Map((await this.#store.all(options)).map(({ id, value }) => [value.attributes.externalId, id]));
  }

  /** Returns the accounts that have this name, in any case, or this `externalId`. */
  async find(names: Names, options: CallOptions): Promise<readonly ScimUser[]> {
    const records = await this.#store.find(keysOf(names), options);
    return Promise.all(records.map(async (record) => this.#withState(record, options)));
  }

  async get(id: string, options: CallOptions): Promise<ScimUser> {
    return this.#withState((await this.#store.get(id, linearizable(options))) ?? notFound(id), options);
  }

  async create({ active = true, ...attributes }: ScimChange, options: WriteOptions): Promise<ScimResult> {
    // With a derived ID, a request and its concurrent retry cannot both succeed.
    const seed = JSON.stringify([attributes.externalId, attributes.userName.toLowerCase()]);
    const id = hashOf(this.#dependencies, seed).slice(0, idDigits);
    const requireFree = (record: StoredRecord<Account> | undefined): void => {
      if (record !== undefined) throw taken('userName', attributes.userName, id);
    };
    await this.#checkUnique(attributes, undefined, options);
    requireFree(await this.#store.get(id, linearizable(options)));
    const matched = await this.#setActive(identityOf(id, attributes), active, options);
    const nowMs = this.#nowMs();
    const account = { attributes, createdAtMs: nowMs, modifiedAtMs: nowMs };
    const createRecord = (record: StoredRecord<Account> | undefined): Account => {
      requireFree(record);
      return account;
    };
    await this.#store.update(id, createRecord, options);
    return this.#resultOf({ ...account, id, active }, matched, options);
  }

  /** If another request changes the account meanwhile, the change is applied again to its result. */
  async update(id: string, change: (old: ScimAttributes) => ScimChange, options: WriteOptions): Promise<ScimResult> {
    for (let attempt = 0; attempt < updateAttempts; attempt++) {
      const { value: old, revision } = (await this.#store.get(id, linearizable(options))) ?? notFound(id);
      const { active, ...attributes } = change(old.attributes);
      if (attributes.externalId !== old.attributes.externalId || attributes.userName !== old.attributes.userName)
        await this.#checkUnique(attributes, id, options);
      const matched = await this.#changeState(id, old.attributes, { ...attributes, active }, options);
      const value = { ...old, attributes, modifiedAtMs: this.#nowMs() };
      const written = await this.#store.update(
        id,
        (record = notFound(id)) => (record.revision === revision ? value : record.value),
        options,
      );
      if (written.value !== value) continue;
      return active === undefined
        ? this.#withState({ id, value }, options)
        : this.#resultOf({ ...value, id, active }, matched, options);
    }
    throw new ServiceError('unavailable', `other requests keep changing SCIM user ${id}; repeat this one`);
  }

  /** The person stays deactivated until the provider creates another account with the same `externalId`. */
  async delete(user: ScimUser, { deadlineMs, actor }: WriteOptions): Promise<ScimResult> {
    const matched = await this.#setActive(identityOf(user.id, user.attributes), false, { deadlineMs, actor });
    await this.#store.delete(user.id, { deadlineMs, actor });
    return this.#resultOf({ ...user, active: false }, matched, { deadlineMs });
  }

  /** Returns the users whom the change has deactivated. */
  async #changeState(
    id: string,
    old: ScimAttributes,
    { active, ...attributes }: ScimChange,
    options: WriteOptions,
  ): Promise<readonly StoredUser[]> {
    const stores = this.#stores;
    const isMoved = attributes.externalId !== old.externalId;
    if (active === undefined) {
      if (!isMoved) return [];
      // The account keeps its state under the new ID.
      if (await stores.users.deactivations.has({ externalId: old.externalId }, options))
        return deactivate(stores, attributes.externalId, [], options);
      await reactivate(stores, attributes.externalId, options);
      return [];
    }
    // Until this request, the account stood for the person with the old ID, so its deactivation covers them too.
    const former = isMoved && !active ? await deactivate(stores, old.externalId, [], options) : [];
    // Entra ID renames an account when it deactivates it, so the old addresses count too.
    return [...former, ...(await this.#setActive(identityOf(id, attributes, old), active, options))];
  }

  /**
   * Rejects a deactivation that leaves an unmatched user. The `externalId` is deactivated even then, because otherwise
   * anyone who can choose their own address could protect a leaver.
   */
  async #setActive(identity: Identity, active: boolean, options: WriteOptions): Promise<readonly StoredUser[]> {
    const { externalId, addresses } = identity;
    if (active) {
      await reactivate(this.#stores, externalId, options);
      return [];
    }
    const matched = await deactivate(this.#stores, externalId, addresses, options);
    const user = await this.#unmatchedUser(identity, await listedAt(this.#stores, addresses, options), options);
    if (user === undefined) return matched;
    throw new ServiceError(
      'preconditionFailed',
      `${user.email?.toLowerCase()} still has access, because user ${user.id} does not have the externalId "${externalId}"; ` +
        'map externalId to the claim in oidc.scimClaim, give that user an account of their own, or disable them',
    );
  }

  async #resultOf(account: ScimUser, matched: readonly StoredUser[], options: CallOptions): Promise<ScimResult> {
    if (account.active) return account;
    // A first synchronization can create thousands of inactive accounts without a person, so those read no keys.
    const all = matched.length === 0 ? [] : await this.#stores.apiKeys.listServiceIfAvailable(options);
    const found = await Promise.all(matched.map(async (user) => belongingsOf(this.#stores, user, options, all)));
    const ids = union(found.flatMap(({ serviceKeys }) => serviceKeys).map(({ id }) => id));
    return { ...account, matchedUsers: matched.length, remainingKeys: all === undefined ? 'unknown' : ids };
  }

  async #withState({ id, value }: AccountRecord, options: CallOptions): Promise<ScimUser> {
    const identity = identityOf(id, value.attributes);
    const deactivation = await this.#stores.users.deactivations.get(identity.externalId, options);
    const people = await listedAt(this.#stores, identity.addresses, options);
    return { ...value, id, active: await this.#isActive(identity, deactivation, people, options) };
  }

  async #isActive(
    identity: Identity,
    deactivation: Deactivation | undefined,
    people: readonly User[],
    options: CallOptions,
  ): Promise<boolean> {
    if (deactivation === undefined || deactivation.isUnaudited === true) return true;
    return (await this.#unmatchedUser(identity, people, options)) !== undefined;
  }

  async #unmatchedUser(
    account: Identity,
    candidates: readonly User[],
    options: CallOptions,
  ): Promise<User | undefined> {
    for (const user of candidates.filter((one) => !one.invited && isEnabled(one))) {
      const externalId = this.#stores.users.externalIdOf(user);
      const hasAddress = account.addresses.some((address) => address === addressIn(user.email));
      if (!hasAddress || externalId === undefined || externalId === account.externalId) continue;
      // A person with an account of their own has merely been given the address.
      const accounts = await this.#store.find(keysOf({ externalId }), options);
      if (accounts.every(({ id }) => id === account.id)) return user;
    }
    return undefined;
  }

  async #checkUnique(wanted: ScimAttributes, ownId: string | undefined, options: CallOptions): Promise<void> {
    for (const { id, value } of await this.#store.find(keysOf(wanted), options)) {
      if (id === ownId) continue;
      const { userName, externalId } = value.attributes;
      if (userName.toLowerCase() === wanted.userName.toLowerCase()) throw taken('userName', userName, id);
      if (externalId === wanted.externalId) throw taken('externalId', externalId, id);
    }
  }

  #nowMs(): number {
    return Math.floor(this.#dependencies.clock.nowMs());
  }
}

function identityOf(id: string, attributes: ScimAttributes, old = attributes): Identity {
  const texts = [attributes, old].flatMap(({ userName, emails = [] }) => [
    userName,
    ...emails.map(({ value }) => value),
  ]);
  return { id, externalId: attributes.externalId, addresses: union(texts.map((text) => addressIn(text?.trim()))) };
}

function keysOf({ userName, externalId }: Names): readonly string[] {
  return [
    ...(userName === undefined ? [] : [`userName:${userName.toLowerCase()}`]),
    ...(externalId === undefined ? [] : [`externalId:${externalId}`]),
  ];
}

function taken(attribute: string, value: string, id: string): ServiceError {
  return new ServiceError('conflict', `the ${attribute} "${value}" already belongs to SCIM user ${id}`);
}

function notFound(id: string): never {
  throw new ServiceError('notFound', `SCIM user ${id} does not exist`);
}

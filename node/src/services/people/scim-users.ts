// SPDX-License-Identifier: Apache-2.0
// Stores the accounts that an identity provider manages through SCIM. They grant no access, and are kept apart from the
// users, who are created by signing in. Only `externalId` connects the two, because names and addresses get reassigned.
//
// `active` is not stored but derived, so the provider always reads the state that is enforced. An account is inactive if
// its `externalId` is deactivated, and no *unmatched* user remains: one who has an address of the account, still has
// access, and has no account of their own. A request changes the state before the account, because Pocket ID retries a
// change only if the account's modification time is older.
//
// Invited users, those of a former provider and address keys have no `externalId`, so a deactivation finds them by the
// account's addresses. If an account loses an address, the people at that address are first linked to the account.
// That link is a guess, so the result names those at the account's addresses who keep their access.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { hasFields, isCount, isListOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { IndexedRecords } from '../records/indexed-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import type { StoredRecord } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { AccountAddresses, identityOf } from './account-addresses.ts';
import type { Identity, KeyIdsOf, ScimAttributes } from './account-addresses.ts';
import { isUnrevoked } from './api-keys.ts';
import type { ApiKey } from './api-keys.ts';
import { directoryAt, directoryOf, isEnabled } from './directory.ts';
import { hashOf } from './secrets.ts';
import { sparedKeyIds, sparedUserIds } from './spared-access.ts';
import type { Spared } from './spared-access.ts';
import { unmatchedKeysAt } from './unmatched-keys.ts';
import { rememberAccount, restoreAddresses, setDeactivated } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import { addressIn, union } from './user-record.ts';
import type { StoredUser } from './user-record.ts';
import type { User } from './users.ts';

/** If `active` is undefined, the account keeps its state. */
export type ScimChange = ScimAttributes & { readonly active?: boolean | undefined };

/** The stored form of a user or a group. */
export interface ScimRecord<Attributes> {
  readonly attributes: Attributes;
  readonly createdAtMs: number;
  readonly modifiedAtMs: number;
}

interface Account extends ScimRecord<ScimAttributes> {
  /** The keys that the account's former addresses had, and that no person holds. Its deactivation revokes them. */
  readonly keyIds?: readonly string[] | undefined;
}

export interface ScimUser extends Account {
  readonly id: string;
  readonly active: boolean;
}

interface Effect extends Spared {
  readonly matched: readonly StoredUser[];
}

export interface ScimResult extends ScimUser, Spared {
  /** Set by a deactivation: how many users it covered. */
  readonly matchedUsers?: number | undefined;
  /** The IDs of their service keys, which keep working. */
  readonly remainingKeys?: readonly string[] | 'unknown';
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
  keyIds: isOptional(isListOf(isText)),
});

const idDigits = 32;

/** All methods throw ServiceError. */
export class ScimUsers {
  readonly #dependencies: ServiceDependencies;
  readonly #stores: UserStores;
  readonly #store: IndexedRecords<Account>;
  readonly #addresses: AccountAddresses;

  constructor(dependencies: ServiceDependencies, stores: UserStores) {
    this.#dependencies = dependencies;
    this.#stores = stores;
    this.#store = new IndexedRecords(dependencies, jsonRecords('scimUser', isAccount), ({ attributes }) =>
      keysOf(attributes),
    );
    this.#addresses = new AccountAddresses(stores, this.#store);
  }

  /** Lists all accounts in ID order. */
  async list(options: CallOptions): Promise<readonly ScimUser[]> {
    const { deactivations } = this.#stores.users;
    const [records, isDeactivated] = await Promise.all([this.#store.all(options), deactivations.loadAll(options)]);
    return this.#withStates(records, ({ value }) => isDeactivated(value.attributes.externalId), options);
  }

  /** Returns the accounts that have this name, in any case, or this `externalId`. */
  async find(names: Names, options: CallOptions): Promise<readonly ScimUser[]> {
    const records = await this.#store.find(keysOf(names), options);
    return Promise.all(records.map(async (record) => this.#withState(record, options)));
  }

  /** Returns the `externalId` of each account that has an address. */
  async externalIdsAt(address: string, options: CallOptions): Promise<readonly string[]> {
    return (await this.#addresses.at([address], options)).map(({ externalId }) => externalId);
  }

  /** See `AccountAddresses.formerKeyIds`. */
  async formerKeyIds(keys: readonly ApiKey[], options: CallOptions): Promise<KeyIdsOf> {
    return this.#addresses.formerKeyIds(keys, options);
  }

  async get(id: string, options: CallOptions): Promise<ScimUser> {
    return this.#withState((await this.#store.get(id, linearizable(options))) ?? notFound(id), options);
  }

  async create({ active = true, ...attributes }: ScimChange, options: WriteOptions): Promise<ScimResult> {
    // With a derived ID, a request and its concurrent retry cannot both succeed.
    const seed = JSON.stringify([attributes.externalId, attributes.userName.toLowerCase()]);
    const id = hashOf(this.#dependencies, seed).slice(0, idDigits);
    await this.#checkUnique(attributes, undefined, options);
    const nowMs = this.#nowMs();
    const account = { attributes, createdAtMs: nowMs, modifiedAtMs: nowMs };
    let effect: Effect = { matched: [] };
    const createRecord = async (record: StoredRecord<Account> | undefined): Promise<Account> => {
      if (record !== undefined) throw taken('userName', attributes.userName, id);
      const identity = identityOf(id, attributes);
      effect = await this.#setActive(identity, active, options);
      await restoreAddresses(this.#stores, identity, options);
      return account;
    };
    await this.#store.update(id, createRecord, options);
    return this.#resultOf({ ...account, id, active }, effect, options);
  }

  async update(id: string, change: (old: ScimAttributes) => ScimChange, options: WriteOptions): Promise<ScimResult> {
    let active: boolean | undefined;
    let effect: Effect = { matched: [] };
    let leftBehind: Spared['remainingUsers'];
    const changeRecord = async (record: StoredRecord<Account> | undefined): Promise<Account> => {
      const old = record?.value ?? notFound(id);
      const { active: requested, ...attributes } = change(old.attributes);
      const isMoved = attributes.externalId !== old.attributes.externalId;
      if (isMoved || attributes.userName !== old.attributes.userName) await this.#checkUnique(attributes, id, options);
      const identity = identityOf(id, attributes);
      const keyIds = await this.#remember(old, identity, requested, options);
      active = requested;
      if (requested !== undefined) {
        // Until this request, the account stood for the person with the old ID, so its deactivation covers them too.
        const oldUsers =
          isMoved && !requested
            ? await setDeactivated(this.#stores, { externalId: old.attributes.externalId }, true, options)
            : [];
        // Entra ID renames an account when it deactivates it, so the old addresses count too.
        effect = await this.#setActive(identityOf(id, attributes, old.attributes), requested, options, old);
        effect = { ...effect, matched: [...oldUsers, ...effect.matched] };
      } else if (isMoved)
        await setDeactivated(
          this.#stores,
          { externalId: attributes.externalId },
          await this.#isDeactivated(old, options),
          options,
        );
      await restoreAddresses(this.#stores, identity, options);
      // A later deactivation cannot name these people, because the account no longer has their address.
      const lost = identityOf(id, old.attributes).addresses.filter((one) => !identity.addresses.includes(one));
      if (lost.length > 0 && (requested ?? !(await this.#isDeactivated(old, options))))
        leftBehind = sparedUserIds(identity, await this.#stores.users.knownAs(lost, options));
      return { ...old, attributes, keyIds, modifiedAtMs: this.#nowMs() };
    };
    const { value } = await this.#store.update(id, changeRecord, options);
    const result: ScimResult = await (active === undefined
      ? this.#withState({ id, value }, options)
      : this.#resultOf({ ...value, id, active }, effect, options));
    return leftBehind === undefined ? result : { ...result, remainingUsers: leftBehind };
  }

  /** The person stays deactivated until the provider creates another account with the same `externalId`. */
  async delete(user: ScimUser, { deadlineMs, actor }: WriteOptions): Promise<ScimResult> {
    const effect = await this.#setActive(identityOf(user.id, user.attributes), false, { deadlineMs, actor }, user);
    await this.#store.delete(user.id, { deadlineMs, actor });
    return this.#resultOf({ ...user, active: false }, effect, { deadlineMs });
  }

  /** Gives the `keyIds` of an account to the user as whom it first signs in, so that their offboarding revokes them. */
  async assignKeys(externalId: string | undefined, holderId: string, options: WriteOptions): Promise<void> {
    for (const { value } of await this.#store.find(keysOf({ externalId }), options))
      for (const { id } of await this.#unrevokedKeys(value, options))
        await this.#stores.apiKeys.reassign(id, { holderId }, options);
  }

  /** Prepares for a change of the account's addresses or `externalId`, and returns its new `keyIds`. */
  async #remember(
    old: Account,
    identity: Identity,
    active: boolean | undefined,
    options: WriteOptions,
  ): Promise<Account['keyIds']> {
    const { externalId, addresses } = identityOf(identity.id, old.attributes);
    const lost = addresses.filter((one) => !identity.addresses.includes(one));
    const isChanged = lost.length > 0 || externalId !== identity.externalId;
    // A renamed leaver must not deactivate a successor who has been invited at the old address.
    if (!isChanged || active === false || (await this.#isDeactivated(old, options))) return old.keyIds;
    const takenAddresses: string[] = [];
    for (const userName of lost) {
      const accounts = await this.#store.find(keysOf({ userName }), options);
      if (accounts.some(({ id }) => id !== identity.id)) takenAddresses.push(userName);
    }
    const sharedAddresses = await this.#addresses.shared({ ...identity, addresses: lost }, options, old.createdAtMs);
    const former = { externalId, addresses: lost, takenAddresses, sharedAddresses };
    const keys = await rememberAccount(this.#stores, identity, former, options);
    const ids = keys.map(({ id }) => id);
    return ids.length > 0 ? union(old.keyIds, ids) : old.keyIds;
  }

  async #unrevokedKeys({ keyIds = [] }: Pick<Account, 'keyIds'>, options: CallOptions): Promise<readonly ApiKey[]> {
    const keys = await Promise.all(keyIds.map(async (id) => this.#stores.apiKeys.find(id, linearizable(options))));
    return keys.filter((key) => key !== undefined).filter((key) => isUnrevoked(key) && key.isApplication !== true);
  }

  async #resultOf(account: ScimUser, { matched, ...spared }: Effect, options: CallOptions): Promise<ScimResult> {
    if (account.active) return account;
    const all = matched.length === 0 ? [] : await this.#stores.apiKeys.listServiceIfAvailable(options);
    const found = await Promise.all(
      matched.map(async (user) =>
        (await directoryOf(this.#stores, user, options, all)).belongingsOf(user, account.keyIds),
      ),
    );
    const ids = union(found.flatMap(({ serviceKeys }) => serviceKeys).map(({ id }) => id));
    return { ...account, ...spared, matchedUsers: matched.length, remainingKeys: all === undefined ? 'unknown' : ids };
  }

  /**
   * Rejects a deactivation that leaves an unmatched user. The `externalId` is deactivated even then, because otherwise
   * anyone who can choose their own address could protect a leaver.
   */
  async #setActive(
    identity: Identity,
    active: boolean,
    options: WriteOptions,
    account?: Pick<Account, 'keyIds'>,
  ): Promise<Effect> {
    if (active) return { matched: await setDeactivated(this.#stores, identity, false, options) };
    const { apiKeys } = this.#stores;
    const sharedAddresses = await this.#addresses.passedOn(identity, options);
    const matched = await setDeactivated(this.#stores, { ...identity, sharedAddresses }, true, options);
    const addresses = identity.addresses.filter((address) => !sharedAddresses.includes(address));
    const keys = await this.#unrevokedKeys(account ?? {}, options);
    const serviceKeys = await this.#serviceKeys(matched, account !== undefined, options);
    const revokedIds = [...keys, ...unmatchedKeysAt(addresses, serviceKeys)].map(({ id }) => id);
    for (const id of revokedIds) await apiKeys.revoke(id, options);
    const kept = serviceKeys.filter((key) => apiKeys.mayBeActive(key) && !revokedIds.includes(key.id));
    const candidates = await this.#stores.users.knownAs(identity.addresses, options);
    const user = await this.#unmatchedUser(identity, candidates, options);
    if (user === undefined)
      return {
        matched,
        remainingUsers: sparedUserIds(identity, candidates),
        remainingAddressKeys: sparedKeyIds(identity, kept),
      };
    throw new ServiceError(
      'preconditionFailed',
      `${user.email?.toLowerCase()} still has access, because user ${user.id} does not have the externalId "${identity.externalId}"; ` +
        'map externalId to the claim in oidc.scimClaim, give that user an account of their own, or disable them',
    );
  }

  /**
   * If the keys are unavailable, a person's are still named in the list of people; otherwise the provider must retry. A first
   * synchronization can create thousands of inactive accounts without a person, so those read no keys.
   */
  async #serviceKeys(
    matched: readonly StoredUser[],
    existed: boolean,
    options: WriteOptions,
  ): Promise<readonly ApiKey[]> {
    const { apiKeys } = this.#stores;
    if (matched.length > 0) return (await apiKeys.listServiceIfAvailable(options)) ?? [];
    return existed ? apiKeys.listService(options) : [];
  }

  async #withState(record: AccountRecord, options: CallOptions): Promise<ScimUser> {
    const isDeactivated = await this.#isDeactivated(record.value, options);
    const [account] = await this.#withStates([record], () => isDeactivated, options);
    return defined(account, 'the account');
  }

  async #isDeactivated({ attributes }: Account, options: CallOptions): Promise<boolean> {
    return this.#stores.users.deactivations.has(attributes.externalId, options);
  }

  /** A deactivated account stays active while it leaves an unmatched user, an invited user or an address key. */
  async #withStates(
    records: readonly AccountRecord[],
    isDeactivated: (record: AccountRecord) => boolean,
    options: CallOptions,
  ): Promise<readonly ScimUser[]> {
    const addresses = records
      .filter(isDeactivated)
      .flatMap(({ id, value }) => identityOf(id, value.attributes).addresses);
    const directory = await directoryAt(this.#stores, addresses, options);
    const isCovering = (identity: Identity): boolean => {
      const { people, keys } = directory.coveredBy(identity);
      // An entry of a former provider cannot sign in.
      return keys.length > 0 || people.some((user) => user.invited && isEnabled(user));
    };
    const leavesAccess = async ({ id, value }: AccountRecord): Promise<boolean> => {
      if ((await this.#unrevokedKeys(value, options)).length > 0) return true;
      const identity = identityOf(id, value.attributes);
      const passedOn = isCovering(identity) ? await this.#addresses.passedOn(identity, options) : [];
      if (isCovering({ ...identity, addresses: identity.addresses.filter((one) => !passedOn.includes(one)) }))
        return true;
      return (await this.#unmatchedUser(identity, directory.at(identity.addresses).people, options)) !== undefined;
    };
    const accounts = records.map(async ({ id, value }) => {
      const active = !isDeactivated({ id, value }) || (await leavesAccess({ id, value }));
      return { ...value, id, active };
    });
    return Promise.all(accounts);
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

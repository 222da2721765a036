// SPDX-License-Identifier: Apache-2.0
// Finds the SCIM accounts that have an address. `emails` has no index, so this reads all accounts, and does so only if the
// result can matter. All methods throw ServiceError.
import { normalAddress } from '@shortlink/common/user-ids.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { ApiKey } from './api-keys.ts';
import { directoryAt } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { namedAddressOf, unmatchedAddressOf, unmatchedKeysAt } from './unmatched-keys.ts';
import { addressesOf } from './user-record.ts';
import type { StoredUser } from './user-record.ts';

/** Further attributes are stored only to be returned to the provider. */
export interface ScimAttributes {
  readonly userName: string;
  readonly externalId: string;
  readonly emails?: readonly { readonly value?: string }[] | undefined;
}

/** The people whom an account may stand for. */
export interface Identity {
  readonly id: string;
  readonly externalId: string;
  readonly addresses: readonly string[];
}

export type KeyIdsOf = (user: StoredUser) => readonly string[];

interface AccountRecord {
  readonly id: string;
  readonly value: {
    readonly attributes: ScimAttributes;
    readonly createdAtMs: number;
    readonly keyIds?: readonly string[] | undefined;
  };
}

interface Accounts {
  all(options: CallOptions): Promise<readonly AccountRecord[]>;
}

export function identityOf(id: string, attributes: ScimAttributes, old = attributes): Identity {
  const texts = [attributes, old].flatMap(({ userName, emails = [] }) => [
    userName,
    ...emails.map(({ value }) => value),
  ]);
  const addresses = new Set(
    texts.flatMap((text) => (text === undefined ? [] : [text.trim().toLowerCase(), normalAddress(text)])),
  );
  return { id, externalId: attributes.externalId, addresses: [...addresses] };
}

export class AccountAddresses {
  readonly #stores: PeopleStores;
  readonly #accounts: Accounts;

  constructor(stores: PeopleStores, accounts: Accounts) {
    this.#stores = stores;
    this.#accounts = accounts;
  }

  /** Returns the accounts that have one of these addresses, and were created before a time. */
  async at(addresses: readonly string[], options: CallOptions, beforeMs = Infinity): Promise<readonly Identity[]> {
    return (await this.#accounts.all(options))
      .filter(({ value }) => value.createdAtMs < beforeMs)
      .map(({ id, value }) => identityOf(id, value.attributes))
      .filter((account) => account.addresses.some((address) => addresses.includes(address)));
  }

  /** Returns those of an account's addresses that another active account has, if a person or key depends on them. */
  async shared(account: Identity, options: CallOptions, beforeMs?: number): Promise<readonly string[]> {
    if (!(await this.#coversAnything(account, options))) return [];
    const shared: string[] = [];
    for (const { id, externalId, addresses } of await this.at(account.addresses, options, beforeMs))
      if (id !== account.id && !(await this.#stores.users.deactivations.has(externalId, options)))
        shared.push(...addresses);
    return account.addresses.filter((address) => shared.includes(address));
  }

  /** Like `shared`, once the account's deactivation is complete. Until then, it covers all of its addresses. */
  async passedOn(account: Identity, options: CallOptions): Promise<readonly string[]> {
    const deactivation = await this.#stores.users.deactivations.get(account.externalId, options);
    return deactivation === undefined || deactivation.isUnaudited === true ? [] : this.shared(account, options);
  }

  /**
   * Returns a function that finds the `keyIds` of the accounts that have a person's `externalId` or one of their addresses.
   * Nothing else connects those keys to someone who was invited after the rename. `keys` are all service keys.
   */
  async formerKeyIds(keys: readonly ApiKey[], options: CallOptions): Promise<KeyIdsOf> {
    // Any other key at an address has a person, who follows the account instead.
    const mayFollowAccount = (key: ApiKey): boolean =>
      namedAddressOf(key) !== undefined && (key.role === 'custom' || unmatchedAddressOf(key) !== undefined);
    const records = keys.some(mayFollowAccount) ? await this.#accounts.all(options) : [];
    const accounts = records.flatMap(({ id, value: { attributes, keyIds } }) =>
      keyIds === undefined ? [] : { ...identityOf(id, attributes), keyIds },
    );
    return (user) => {
      const ownId = this.#stores.users.externalIdOf(user);
      const own = addressesOf(user);
      return accounts
        .filter(({ externalId, addresses }) => externalId === ownId || addresses.some((one) => own.includes(one)))
        .flatMap(({ keyIds }) => keyIds);
    };
  }

  async #coversAnything(account: Identity, options: CallOptions): Promise<boolean> {
    const { people, keysEver } = (await directoryAt(this.#stores, account.addresses, options)).coveredBy(account);
    if (keysEver.length > 0 || people.some(({ isDeactivated }) => !isDeactivated)) return true;
    const keys = await this.#stores.apiKeys.listServiceIfAvailable(options);
    return unmatchedKeysAt(account.addresses, keys ?? []).length > 0;
  }
}

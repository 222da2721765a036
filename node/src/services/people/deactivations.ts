// SPDX-License-Identifier: Apache-2.0
// Records whom the identity provider has deactivated, by the provider's own ID for the person. Sign-ins and credentials
// are checked against these records, so a deactivation is one write, and holds whether or not the user exists yet.
import { toHex, utf8 } from '@shortlink/common/bytes.ts';
import { bareIssuer } from '@shortlink/common/people/user-ids.ts';
import { isCount, isFlag, isObjectOf, isOptional } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { allRecords } from '../records/all-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import { newRecordStore } from '../records/records.ts';
import type { RecordStore } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';

/** An account at a provider. Without `issuer`, it is one of the configured provider. */
export interface Account {
  readonly externalId: string | undefined;
  readonly issuer?: string | undefined;
}

export interface Deactivation extends Checked<typeof isDeactivation> {}
const isDeactivation = isObjectOf({
  atMs: isCount,
  /** Set until the audit events have been recorded, so that the retry of a failed request records them. */
  isUnaudited: isOptional(isFlag),
});

const idBytes = 12;

/** The record of this account, which SCIM rejects, says that an administrator has signed in through the provider. */
export const invitedAdmins = { externalId: '' } as const;

/** All methods throw ServiceError. */
export class Deactivations {
  readonly #dependencies: ServiceDependencies;
  readonly #store: RecordStore<Deactivation>;
  readonly #issuer: string;

  constructor(dependencies: ServiceDependencies, issuer: string) {
    this.#dependencies = dependencies;
    this.#issuer = issuer;
    this.#store = newRecordStore(dependencies, jsonRecords('deactivation', isDeactivation));
  }

  async get(externalId: string, { deadlineMs }: CallOptions): Promise<Deactivation | undefined> {
    return (await this.#store.get(this.#idOf(externalId), linearizable({ deadlineMs })))?.value;
  }

  async has({ externalId, issuer }: Account, { deadlineMs }: CallOptions): Promise<boolean> {
    if (externalId === undefined) return false;
    return (await this.#store.get(this.#idOf(externalId, issuer), linearizable({ deadlineMs }))) !== undefined;
  }

  /** Reads all records, and returns a synchronous form of `get`. */
  async loadAll(options: CallOptions): Promise<(account: Account) => Deactivation | undefined> {
    const records = new Map((await allRecords(this.#store, options)).map(({ id, value }) => [id, value]));
    return ({ externalId, issuer }) =>
      externalId === undefined ? undefined : records.get(this.#idOf(externalId, issuer));
  }

  async add(externalId: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    const atMs = Math.floor(this.#dependencies.clock.nowMs());
    await this.#store.put(this.#idOf(externalId), { atMs, isUnaudited: true }, { deadlineMs, actor });
  }

  async remove({ externalId, issuer }: Account, { deadlineMs, actor }: WriteOptions): Promise<void> {
    if (externalId !== undefined) await this.#store.delete(this.#idOf(externalId, issuer), { deadlineMs, actor });
  }

  async markAudited(externalId: string, options: WriteOptions): Promise<void> {
    await this.#store.update(
      this.#idOf(externalId),
      (record) => (record?.value.isUnaudited === true ? { atMs: record.value.atMs } : undefined),
      options,
    );
  }

  /** Includes the issuer, because another provider may use the same ID for someone else. */
  #idOf(externalId: string, issuer = this.#issuer): string {
    const account = JSON.stringify([bareIssuer(issuer), externalId]);
    return toHex(this.#dependencies.sha256(utf8(account)).subarray(0, idBytes));
  }
}

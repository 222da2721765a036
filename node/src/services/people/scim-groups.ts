// SPDX-License-Identifier: Apache-2.0
// Stores the groups that an identity provider pushes through SCIM, because some providers cannot synchronize users
// without them. Nothing else reads them: roles and teams follow the groups of a sign-in, so members are not stored.
import { ServiceError } from '@shortlink/common/errors.ts';
import { hasFields, isCount, isOptional, isText } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { allRecords } from '../records/all-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import { newRecordStore } from '../records/records.ts';
import type { RecordStore, StoredRecord } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { newId } from '../shared/secrets.ts';
import type { ScimRecord } from './scim-users.ts';

export interface GroupAttributes {
  readonly displayName: string;
  readonly externalId?: string | undefined;
}

type Group = ScimRecord<GroupAttributes>;
export type ScimGroup = Group & { readonly id: string };

const isGroup = hasFields<Group>({
  attributes: hasFields<GroupAttributes>({ displayName: isText, externalId: isOptional(isText) }),
  createdAtMs: isCount,
  modifiedAtMs: isCount,
});

/** All methods throw ServiceError. */
export class ScimGroups {
  readonly #dependencies: ServiceDependencies;
  readonly #store: RecordStore<Group>;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
    this.#store = newRecordStore(dependencies, jsonRecords('scimGroup', isGroup));
  }

  async list(options: CallOptions): Promise<readonly ScimGroup[]> {
    return (await allRecords(this.#store, options)).map(({ id, value }) => ({ ...value, id }));
  }

  async get(id: string, options: CallOptions): Promise<ScimGroup> {
    const { value } = (await this.#store.get(id, linearizable(options))) ?? notFound(id);
    return { ...value, id };
  }

  async create(attributes: GroupAttributes, { deadlineMs, actor }: WriteOptions): Promise<ScimGroup> {
    const id = newId(this.#dependencies);
    const nowMs = this.#nowMs();
    const group = { attributes, createdAtMs: nowMs, modifiedAtMs: nowMs };
    await this.#store.put(id, group, { deadlineMs, actor });
    return { ...group, id };
  }

  async update(
    id: string,
    change: (old: GroupAttributes) => GroupAttributes,
    options: WriteOptions,
  ): Promise<ScimGroup> {
    const changeRecord = (record: StoredRecord<Group> | undefined): Group => {
      const old = record?.value ?? notFound(id);
      return { ...old, attributes: change(old.attributes), modifiedAtMs: this.#nowMs() };
    };
    const { value } = await this.#store.update(id, changeRecord, options);
    return { ...value, id };
  }

  async delete(id: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    await this.get(id, { deadlineMs });
    await this.#store.delete(id, { deadlineMs, actor });
  }

  #nowMs(): number {
    return Math.floor(this.#dependencies.clock.nowMs());
  }
}

function notFound(id: string): never {
  throw new ServiceError('notFound', `SCIM group ${id} does not exist`);
}

// SPDX-License-Identifier: Apache-2.0
// Stores the groups that an identity provider pushes through SCIM. They grant nothing, because roles and teams follow the
// groups of a sign-in. A person who leaves one is suspended, so that their next sign-in reads their groups again.
// Some providers only send whole lists of members, so a group remembers its last list.
import { ServiceError } from '@shortlink/common/errors.ts';
import { hasFields, isCount, isListOf, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { allRecords } from '../records/all-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import { newRecordStore } from '../records/records.ts';
import type { RecordStore, StoredRecord } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { newId } from '../shared/secrets.ts';
import type { PeopleStores } from './directory.ts';
import { hasPeopleLevel } from './people-level.ts';
import type { ScimRecord, ScimUsers } from './scim-users.ts';
import type { Sessions } from './sessions.ts';
import { suspendUser } from './user-lifecycle.ts';
import { isInGroup } from './user-policy.ts';
import type { User } from './users.ts';

export interface GroupAttributes extends Checked<typeof isGroupAttributes> {}
const isGroupAttributes = isObjectOf({ displayName: isText, externalId: isOptional(isText) });

/** Adds, removes or replaces members, which are the IDs of SCIM accounts. */
export interface MemberChange {
  readonly op: 'add' | 'remove' | 'replace';
  readonly ids: readonly string[];
}

interface Group extends ScimRecord<GroupAttributes> {
  /** The start of each member's ID. Undefined if the provider has sent no whole list, or one that is too long. */
  readonly members?: readonly string[] | undefined;
}

interface Stores extends PeopleStores {
  readonly scimUsers: ScimUsers;
  readonly sessions: Sessions;
}

export type ScimGroup = Group & { readonly id: string };

const isGroup = hasFields<Group>({
  attributes: isGroupAttributes,
  createdAtMs: isCount,
  modifiedAtMs: isCount,
  members: isOptional(isListOf(isText)),
});

/** Together, these keep a group within the size of a record. */
const memberDigits = 8;
const membersMax = 5000;

/** All methods throw ServiceError. */
export class ScimGroups {
  readonly #dependencies: ServiceDependencies;
  readonly #stores: Stores;
  readonly #store: RecordStore<Group>;

  constructor(dependencies: ServiceDependencies, stores: Stores) {
    this.#stores = stores;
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

  async create(
    attributes: GroupAttributes,
    changes: readonly MemberChange[],
    { deadlineMs, actor }: WriteOptions,
  ): Promise<ScimGroup> {
    const id = newId(this.#dependencies);
    const nowMs = this.#nowMs();
    const group = { attributes, members: this.#membersAfter([], changes), createdAtMs: nowMs, modifiedAtMs: nowMs };
    await this.#store.put(id, group, { deadlineMs, actor });
    return { ...group, id };
  }

  /** The suspensions come first, so that the retry of a failed request still finds who has left. */
  async update(
    id: string,
    change: (old: GroupAttributes) => GroupAttributes,
    changes: readonly MemberChange[],
    options: WriteOptions,
  ): Promise<ScimGroup> {
    const changeRecord = async (record: StoredRecord<Group> | undefined): Promise<Group> => {
      const old = record?.value ?? notFound(id);
      const attributes = change(old.attributes);
      await this.#suspendLeavers(old, changes, options);
      return { ...old, attributes, members: this.#membersAfter(old.members, changes), modifiedAtMs: this.#nowMs() };
    };
    const { value } = await this.#store.update(id, changeRecord, options);
    return { ...value, id };
  }

  async delete(id: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    const group = await this.get(id, { deadlineMs });
    await this.#suspendLeavers(group, [{ op: 'replace', ids: [] }], { deadlineMs, actor });
    await this.#store.delete(id, { deadlineMs, actor });
  }

  #membersAfter(before: Group['members'], changes: readonly MemberChange[]): Group['members'] {
    if (!hasPeopleLevel(this.#dependencies)) return undefined;
    if (before === undefined && changes.every(({ op }) => op !== 'replace')) return undefined;
    const members = applied(before ?? [], changes);
    return members.size > membersMax ? undefined : [...members];
  }

  /** If a list replaces unknown members, those are the people who have signed in with the group's name. */
  async #suspendLeavers(group: Group, changes: readonly MemberChange[], options: WriteOptions): Promise<void> {
    const { users, scimUsers } = this.#stores;
    const { members, attributes } = group;
    const kept = applied(members ?? [], changes);
    const named = changes.flatMap(({ op, ids }) => (op === 'remove' ? ids.map(memberOf) : []));
    const removed = new Set([...(members ?? []), ...named].filter((member) => !kept.has(member)));
    const isReplaced = members === undefined && changes.some(({ op }) => op === 'replace');
    if (removed.size === 0 && !isReplaced) return;
    const [accountIds, people] = await Promise.all([
      scimUsers.idsByExternalId(options),
      users.allWithTombstones(options),
    ]);
    for (const user of people.filter(({ invited, suspendedAtMs }) => (invited ?? suspendedAtMs) === undefined)) {
      const accountId = accountIds.get(users.externalIdOf(user));
      if (accountId === undefined || kept.has(memberOf(accountId))) continue;
      if (!removed.has(memberOf(accountId)) && !(isReplaced && hasGroup(user, attributes))) continue;
      await suspendUser(this.#stores, user, options);
    }
  }

  #nowMs(): number {
    return Math.floor(this.#dependencies.clock.nowMs());
  }
}

function memberOf(accountId: string): string {
  return accountId.slice(0, memberDigits);
}

function applied(before: readonly string[], changes: readonly MemberChange[]): ReadonlySet<string> {
  const members = new Set(before);
  for (const { op, ids } of changes) {
    if (op === 'replace') members.clear();
    for (const id of ids) members[op === 'remove' ? 'delete' : 'add'](memberOf(id));
  }
  return members;
}

/** Keycloak puts a slash before the name, and Entra ID sends the group's ID. */
function hasGroup({ groups }: User, { displayName, externalId = displayName }: GroupAttributes): boolean {
  return [displayName, `/${displayName}`, externalId].some((name) => isInGroup(groups, name));
}

function notFound(id: string): never {
  throw new ServiceError('notFound', `SCIM group ${id} does not exist`);
}

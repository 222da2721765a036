// SPDX-License-Identifier: Apache-2.0
// Stores people. Each single sign-on replaces the user's profile, and their role follows from their groups and this
// node's options. An invited user has a stored role instead. Their ID is derived from their address, so concurrent
// invitations cannot create two users, and they keep that ID when they move to single sign-on.
import { ServiceError } from '@shortlink/common/errors.ts';
import { features } from '@shortlink/common/features.ts';
import type { Role } from '@shortlink/common/roles.ts';
import { userPrefix } from '@shortlink/common/user-ids.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import { missingFrom } from '../events/event-details.ts';
import type { EventService } from '../events/events.ts';
import { IndexedRecords } from '../records/indexed-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import type { StoredRecord } from '../records/records.ts';
import type { Caller, QueryOptions, ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { requireLevel } from '../shared/require-level.ts';
import { Deactivations } from './deactivations.ts';
import { RecordCache } from './record-cache.ts';
import { derivedUserId, newId } from './secrets.ts';
import { externalIdOf, keysValidUntilMs, roleOf } from './user-policy.ts';
import type { Profile, UserPolicy } from './user-policy.ts';
import { isUser } from './user-record.ts';
import type { StoredUser } from './user-record.ts';

export interface User extends StoredUser {
  /** Set by the provider through SCIM, independently of `disabled`, which administrators set. */
  readonly isDeactivated: boolean;
}

export interface AddressHolder {
  readonly id: string;
  readonly externalId: string;
  /** The email address in lower case. */
  readonly address: string;
}

type Person = Profile & Pick<StoredUser, 'invited'>;

/** Beyond this, reading all users takes fewer requests. */
const pointReadsMax = 64;

/** All methods that take options throw ServiceError. */
export class Users {
  readonly deactivations: Deactivations;
  readonly #dependencies: ServiceDependencies;
  readonly #store: IndexedRecords<StoredUser>;
  readonly #cache: RecordCache<User>;
  readonly #policy: UserPolicy;
  readonly #events: EventService | undefined;

  constructor(dependencies: ServiceDependencies, policy: UserPolicy, events?: EventService) {
    this.#events = events;
    this.#dependencies = dependencies;
    this.#policy = policy;
    this.#store = new IndexedRecords(dependencies, jsonRecords('user', isUser), keysOf);
    this.deactivations = new Deactivations(dependencies, policy.issuer);
    this.#cache = new RecordCache({ get: async (id, options) => this.#get(id, options) }, dependencies.clock);
  }

  get allowsInvitations(): boolean {
    return this.#policy.invitations;
  }

  /** Whether the feature level allows the fields of invited users. */
  get storesInvited(): boolean {
    return levelOf(this.#dependencies.shards.map()) >= features.invitations.level;
  }

  async requireLevel(options: WriteOptions): Promise<void> {
    await requireLevel(this.#dependencies, features.users, options);
  }

  idOf({ issuer, subject }: Profile): string {
    return derivedUserId(this.#dependencies, subject, issuer);
  }

  idOfAddress(address: string): string {
    return derivedUserId(this.#dependencies, address);
  }

  /** Returns an invited user who is not stored yet. */
  newInvited(email: string, name: string, role: Role): User {
    return {
      id: this.idOfAddress(email),
      issuer: '',
      subject: '',
      name,
      email,
      groups: [],
      disabled: false,
      isDeactivated: false,
      createdAtMs: Math.floor(this.#dependencies.clock.nowMs()),
      lastSignInAtMs: 0,
      invited: { role, sessionEpoch: newId(this.#dependencies), invitedBy: [] },
    };
  }

  roleOf(person: Person): Role | undefined {
    if (person.invited === undefined) return roleOf(this.#policy, person);
    return this.allowsInvitations ? person.invited.role : undefined;
  }

  /** The keys of an invited user are never suspended, because no provider can have removed that user unnoticed. */
  keysValidUntilMs({ lastSignInAtMs, invited }: User): number | undefined {
    return invited ? Infinity : keysValidUntilMs(this.#policy, lastSignInAtMs, this.#dependencies.clock.nowMs());
  }

  async isDeactivated(profile: Person, options: WriteOptions): Promise<boolean> {
    return this.deactivations.has(this.#externalIdOf(profile), options);
  }

  /** Returns the users with this SCIM `externalId`. Entra ID gives a person another subject for each client ID. */
  async withExternalId(externalId: string, options: WriteOptions): Promise<readonly StoredUser[]> {
    const records = await this.#store.find([`subject:${externalId}`, `objectId:${externalId}`], options);
    return records.map(({ value }) => value).filter((user) => this.#externalIdOf(user) === externalId);
  }

  /** Returns a user of the current provider with this lower-case address, unless it is reported as unverified. */
  async providerUserAt(address: string, options: WriteOptions): Promise<StoredUser | undefined> {
    const users = (await this.#store.find([`email:${address}`], options)).map(({ value }) => value);
    return users.find(
      (user) => !user.invited && user.isEmailUnverified !== true && this.#externalIdOf(user) !== undefined,
    );
  }

  /** Returns the users of the current provider who have one of these lower-case email addresses and are not disabled. */
  async withAddresses(addresses: readonly string[], options: WriteOptions): Promise<readonly AddressHolder[]> {
    const records = await this.#store.find(
      addresses.map((address) => `email:${address}`),
      options,
    );
    return records.flatMap(({ id, value }) => {
      const externalId = value.invited ? undefined : this.#externalIdOf(value);
      const address = value.email?.toLowerCase();
      return value.disabled || externalId === undefined || address === undefined ? [] : { id, externalId, address };
    });
  }

  /** Records in the audit log that these users have been deactivated or reactivated. */
  recordDeactivation(users: readonly StoredUser[], isDeactivated: boolean, { actor }: WriteOptions): void {
    for (const user of users)
      this.#recordChange({ ...user, isDeactivated: !isDeactivated }, { ...user, isDeactivated }, actor);
  }

  /** Returns the ID of the user who has signed in with this account of the provider. */
  async knownIdOf(profile: Profile, { deadlineMs }: WriteOptions): Promise<string | undefined> {
    const own = await this.#store.get(this.idOf(profile), { deadlineMs, consistency: 'linearizable' });
    if (own !== undefined || !this.storesInvited) return own?.id;
    const records = await this.#store.find([`subject:${profile.subject}`], { deadlineMs });
    return records.find(({ value }) => this.idOf(value) === this.idOf(profile))?.id;
  }

  /** Creates or updates a user at single sign-on. A disabled user is returned unchanged. */
  async record(profile: Profile, options: WriteOptions, id = this.idOf(profile)): Promise<User> {
    if (profile.objectId !== undefined) await requireLevel(this.#dependencies, features.scimClaim, options);
    const nowMs = this.#dependencies.clock.nowMs();
    return this.modify(id, options, (user) => {
      if (user?.disabled === true) return user;
      if (user !== undefined && user.invited === undefined && this.idOf(user) !== this.idOf(profile))
        throw new ServiceError('conflict', 'another account has just signed in with the same address');
      const { createdAtMs = nowMs, creatorId, revokedKeyIds } = user ?? {};
      return { ...profile, id, disabled: false, createdAtMs, lastSignInAtMs: nowMs, creatorId, revokedKeyIds };
    });
  }

  /** Stores a user unless they exist, and returns the stored one. */
  async add(person: User, options: WriteOptions): Promise<User> {
    const { isDeactivated: _, ...user } = person;
    await requireLevel(this.#dependencies, features.invitations, options);
    return this.modify(user.id, options, (existing) => existing ?? user);
  }

  async setDisabled(id: string, disabled: boolean, options: WriteOptions): Promise<User> {
    return this.modify(id, options, (user = userNotFound(id)) =>
      user.disabled === disabled ? user : { ...this.#signedOut(user), disabled },
    );
  }

  /** Invalidates the sessions and the unused URL of an invited user in one write. */
  async signOut(id: string, options: WriteOptions): Promise<void> {
    await this.modify(id, options, (user = userNotFound(id)) => this.#signedOut(user));
  }

  async allInvited(options: WriteOptions): Promise<readonly StoredUser[]> {
    return (await this.#store.all(options)).map(({ value }) => value).filter(({ invited }) => invited !== undefined);
  }

  async delete(id: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    await this.#store.delete(id, { deadlineMs, actor });
    this.#cache.set(id, undefined);
  }

  async find(id: string, options: QueryOptions): Promise<User | undefined> {
    return (await this.#get(id, options))?.value;
  }

  /** Returns those of these users that exist. */
  async findAll(ids: readonly string[], { deadlineMs }: WriteOptions): Promise<readonly User[]> {
    const options = { deadlineMs, consistency: 'linearizable' } as const;
    const stored =
      ids.length > pointReadsMax ? new Set((await this.#store.all(options)).map(({ id }) => id)) : undefined;
    const found = await Promise.all(
      ids.filter((id) => stored?.has(id) ?? true).map(async (id) => this.find(id, options)),
    );
    return found.filter((user) => user !== undefined);
  }

  /** Lists users in ID order. */
  async list(
    query: { readonly after: string | undefined; readonly limit: number },
    options: QueryOptions,
  ): Promise<{ readonly users: readonly User[]; readonly next: string | undefined }> {
    const { records, next } = await this.#store.list(query, options);
    const has = await this.deactivations.loadAll(options);
    const users = records.map(({ value }) => ({ ...value, isDeactivated: has(this.#externalIdOf(value)) }));
    return { users, next };
  }

  /** Loads a user into the cache. Call it before `peek`. @throws ServiceError unavailable */
  async load(id: string): Promise<void> {
    await this.#cache.load(id);
  }

  peek(id: string): User | undefined {
    return this.#cache.peek(id)?.value;
  }

  async #get(id: string, options: QueryOptions): Promise<StoredRecord<User> | undefined> {
    const record = await this.#store.get(id, options);
    if (record === undefined) return undefined;
    return { ...record, value: { ...record.value, isDeactivated: await this.isDeactivated(record.value, options) } };
  }

  /** Changes a user by compare-and-set, and records a change of their access in the audit log. */
  async modify(
    id: string,
    { deadlineMs, actor }: WriteOptions,
    change: (user?: StoredUser) => StoredUser,
  ): Promise<User> {
    await this.requireLevel({ deadlineMs });
    let isDeactivated = false;
    const changeRecord = async (record: StoredRecord<StoredUser> | undefined): Promise<StoredUser> => {
      const changed = change(record?.value);
      // Read this before the write, so that a failure cannot lose the audit event.
      isDeactivated = await this.isDeactivated(changed, { deadlineMs });
      return changed;
    };
    const { previous, value, revision } = await this.#store.update(id, changeRecord, { deadlineMs, actor });
    const user = { ...value, isDeactivated };
    if (value === previous) return user;
    this.#cache.set(id, { id, value: user, revision, expiresAtMs: undefined });
    this.#recordChange(previous && { ...previous, isDeactivated }, user, actor);
    return user;
  }

  #externalIdOf(person: Person): string | undefined {
    return person.invited ? person.invited.externalId : externalIdOf(this.#policy, person);
  }

  #signedOut(user: StoredUser): StoredUser {
    if (user.invited === undefined) return user;
    return { ...user, invited: { ...user.invited, sessionEpoch: newId(this.#dependencies), invitation: undefined } };
  }

  /** Records a change to a user's access or identity in the audit log. */
  #recordChange(before: User | undefined, after: User, actor: Caller | undefined): void {
    const [previousRole, role] = [before, after].map(
      (user) => (user?.disabled === false && !user.isDeactivated && this.roleOf(user)) || 'none',
    );
    const addedGroups = missingFrom(before?.groups, after.groups);
    const removedGroups = missingFrom(after.groups, before?.groups);
    const isSame = (['name', 'email', 'issuer', 'disabled', 'isDeactivated'] as const).every(
      (field) => before?.[field] === after[field],
    );
    if (isSame && previousRole === role && addedGroups.length + removedGroups.length === 0) return;
    const { id, name, email } = after;
    const subject = `${userPrefix}${id}`;
    const previousName = before?.name === name ? undefined : before?.name;
    const movedToSingleSignOn = before?.invited && !after.invited ? true : undefined;
    const details = { role, previousRole, addedGroups, removedGroups, name, previousName, email, movedToSingleSignOn };
    const by = { actor: actor?.name, credential: actor?.credential };
    this.#events?.record({ type: 'user.changed', ...by, subject, target: subject, outcome: 'ok', details });
  }
}

/** Both IDs are indexed, because `oidc.scimClaim` can change. */
function keysOf({ subject, objectId, email, invited }: StoredUser): readonly string[] {
  const values = Object.entries({
    subject: invited ? invited.externalId : subject,
    objectId,
    email: email?.toLowerCase(),
  });
  return values.flatMap(([name, value]) => (value === undefined ? [] : `${name}:${value}`));
}

export function userNotFound(id: string): never {
  throw new ServiceError('notFound', `user ${id} does not exist`);
}

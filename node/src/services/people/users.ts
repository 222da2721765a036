// SPDX-License-Identifier: Apache-2.0
// Stores people. Each single sign-on replaces the user's profile, and their role follows from their groups and this
// node's options. An invited user has a stored role instead. A deleted or merged user leaves a tombstone.
// A lookup by ID follows it to the user who absorbed it, and lists omit it.
import { minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { bareIssuer } from '@shortlink/common/people/user-ids.ts';
import { isUser } from '../../core/access/stored-user.ts';
import type { Profile, StoredUser } from '../../core/access/stored-user.ts';
import { callWithin, shortened } from '../../ports/deadline.ts';
import type { EventService } from '../admin/audit-log/events.ts';
import { IndexedRecords } from '../records/indexed-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import type { StoredRecord } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { Caller, QueryOptions, ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { ifAvailable } from '../shared/if-available.ts';
import { derivedUserId, newId } from '../shared/secrets.ts';
import { Deactivations, invitedAdmins } from './deactivations.ts';
import type { Account } from './deactivations.ts';
import { hasPeopleLevel } from './people-level.ts';
import { RecordCache } from './record-cache.ts';
import { SignInOptions } from './sign-in-options.ts';
import { userEvent } from './user-event.ts';
import { externalIdOf, keyGraceMs, roleOf } from './user-policy.ts';
import type { SignInProfile, UserPolicy } from './user-policy.ts';
import {
  addressesOf,
  addressIn,
  distinct,
  formerIdsMax,
  idsOf,
  ifKnownAs,
  indexKeysOf,
  isMerged,
  noAccount,
  signedOut,
  tombstone,
  union,
} from './user-record.ts';

export interface User extends StoredUser {
  /** Set by the provider through SCIM, independently of `disabled`, which administrators set. */
  readonly isDeactivated: boolean;
  /** Set for an invited administrator who keeps their access until an administrator has signed in through the provider. */
  readonly isStandIn?: boolean | undefined;
}

type Person = Profile & Pick<User, 'invited' | 'isStandIn' | 'suspendedAtMs'>;

/** Beyond this, reading all users takes fewer requests. */
const pointReadsMax = 64;
const authenticationTimeoutMs = 5000;
const clockSkewMs = 5 * minuteMs;

/** All methods that take options throw ServiceError. */
export class Users {
  readonly deactivations: Deactivations;
  readonly signInOptions: SignInOptions;
  readonly #dependencies: ServiceDependencies;
  readonly #store: IndexedRecords<StoredUser>;
  readonly #cache: RecordCache<User>;
  readonly #policy: UserPolicy;
  readonly #events: EventService | undefined;

  constructor(dependencies: ServiceDependencies, policy: UserPolicy, events?: EventService) {
    this.#events = events;
    this.#dependencies = dependencies;
    this.#policy = policy;
    this.#store = new IndexedRecords(dependencies, jsonRecords('user', isUser), indexKeysOf);
    this.deactivations = new Deactivations(dependencies, policy.issuer);
    const ways = { issuer: bareIssuer(policy.issuer), invitations: this.allowsInvitations };
    this.signInOptions = new SignInOptions(dependencies, ways);
    this.#cache = new RecordCache({ get: async (id, options) => this.#get(id, options) }, dependencies.clock);
  }

  get allowsInvitations(): boolean {
    return this.#policy.invitations ?? this.#policy.issuer === '';
  }

  /** Configuring a provider must not lock everyone out. An explicit `auth.invitations=false` makes no exception. */
  get admitsStandIns(): boolean {
    return this.#policy.invitations === undefined && !this.allowsInvitations;
  }

  /** Suspends the invited administrators, because an administrator has signed in through the provider. */
  async dismissStandIns(options: WriteOptions): Promise<void> {
    if (this.allowsInvitations || (await this.deactivations.has(invitedAdmins, options))) return;
    const isDue = ({ invited }: StoredUser): boolean => invited?.role === 'admin';
    if (await this.signInOptions.areShared(options))
      for (const { id } of (await this.allWithTombstones(options)).filter(isDue))
        await this.suspend(id, options, isDue);
    await this.deactivations.add(invitedAdmins.externalId, options);
  }

  /** Returns the deadline for work that authentication does, which precedes that of a request. */
  newCall(): WriteOptions {
    return callWithin(this.#dependencies.clock, authenticationTimeoutMs);
  }

  /** Identifies an account of a provider. It is also the ID of a user who began with that account. */
  idOf({ issuer, subject }: Profile): string {
    return derivedUserId(this.#dependencies, subject, issuer);
  }

  /** The people who successively begin at an address get these IDs. Stored people and keys may share generation 0. */
  idOfAddress(address: string, generation = 0): string {
    return derivedUserId(this.#dependencies, address, generation === 0 ? '' : String(generation));
  }

  /** Whether a user has or had this ID. */
  async isTaken(id: string, options: WriteOptions): Promise<boolean> {
    return (await this.#store.get(id, linearizable(options))) !== undefined;
  }

  /** Returns the user, or else the IDs of the deleted one, under which their events and integrations remain. */
  async findOrRemains(id: string, options: WriteOptions): Promise<StoredUser> {
    return (await this.#follow(id, linearizable(options))) ?? tombstone(id);
  }

  /** Returns the user's address, if an administrator entered it or a provider verified it. */
  confirmedAddressOf({ id, email, invited, isEmailConfirmed }: StoredUser): string | undefined {
    const address = addressIn(email);
    if (address === undefined) return undefined;
    // A user of generation 0 may lack the flag, but has that ID only through an invitation and a verified sign-in.
    return (isEmailConfirmed ?? (invited !== undefined || id === this.idOfAddress(address))) ? address : undefined;
  }

  /** Whether the user has merely claimed their address, as some providers allow. Such an address selects nobody. */
  hasUnverifiedAddress(user: StoredUser): boolean {
    return user.isEmailUnverified === true && this.confirmedAddressOf(user) === undefined;
  }

  /** Whether the user's account is at a provider that is no longer configured. */
  isProviderGone({ invited, issuer }: Person): boolean {
    return invited === undefined && bareIssuer(issuer) !== bareIssuer(this.#policy.issuer);
  }

  /** Returns an invited user who is not stored yet. */
  newInvited(id: string, email: string, name: string, role: Role): StoredUser {
    return {
      ...noAccount,
      id,
      name,
      email,
      disabled: false,
      createdAtMs: Math.floor(this.#dependencies.clock.nowMs()),
      lastSignInAtMs: 0,
      invited: { role, sessionEpoch: newId(this.#dependencies), invitedBy: [] },
    };
  }

  roleOf(person: Person): Role | undefined {
    if (person.suspendedAtMs !== undefined) return undefined;
    if (person.invited === undefined) return roleOf(this.#policy, person);
    return this.allowsInvitations || person.isStandIn === true ? person.invited.role : undefined;
  }

  /** The keys of an invited user are never suspended, because no provider can have removed that user unnoticed. */
  keysValidUntilMs(user: StoredUser): number | undefined {
    const untilMs = user.invited ? Infinity : this.#keysLapseAtMs(user);
    return untilMs > this.#dependencies.clock.nowMs() ? untilMs : undefined;
  }

  #keysLapseAtMs({ lastSignInAtMs, keysLapseAtMs = Infinity }: StoredUser): number {
    return Math.min(keysLapseAtMs, Math.floor(lastSignInAtMs + keyGraceMs(this.#policy)));
  }

  /** Stores the end of the grace period, so that a longer `oidc.keyGraceDays` applies only from the next sign-in. */
  withKeyLapse(user: StoredUser): StoredUser {
    if (user.invited !== undefined || !hasPeopleLevel(this.#dependencies)) return user;
    const keysLapseAtMs = this.#keysLapseAtMs(user);
    return keysLapseAtMs === user.keysLapseAtMs ? user : { ...user, keysLapseAtMs };
  }

  /** Whether the user's keys have been suspended for longer than `oidc.keyGraceDays`, so that the user may have left. */
  async isLongSuspended(user: User, options: WriteOptions): Promise<boolean> {
    const lapseMs = user.invited ? await this.#uninvitedAtMs(user, options) : this.#keysLapseAtMs(user);
    const sinceMs = Math.min(user.suspendedAtMs ?? Infinity, lapseMs);
    return this.#dependencies.clock.nowMs() - sinceMs > keyGraceMs(this.#policy);
  }

  /** Returns when the move to the provider ended an invited user's access, or `Infinity` if it has not. */
  async #uninvitedAtMs({ invited, createdAtMs, lastSignInAtMs }: StoredUser, options: WriteOptions): Promise<number> {
    if (invited === undefined || this.allowsInvitations) return Infinity;
    const move = await this.deactivations.get(invitedAdmins.externalId, options);
    return Math.floor(Math.max(move?.atMs ?? Infinity, createdAtMs, lastSignInAtMs));
  }

  /** Whether the person's account, or the one that has deactivated a guest, is at a provider that is no longer configured. */
  hasFormerAccount({ invited, issuer }: Person): boolean {
    return bareIssuer(invited ? (invited.issuer ?? this.#policy.issuer) : issuer) !== bareIssuer(this.#policy.issuer);
  }

  /** Records which account has deactivated a guest, or that none has. */
  async linkGuest(id: string, externalId: string | undefined, options: WriteOptions): Promise<void> {
    const issuer = externalId !== undefined && hasPeopleLevel(this.#dependencies) ? this.#policy.issuer : undefined;
    await this.modify(id, options, (user = userNotFound(id)) =>
      user.invited ? { ...user, invited: { ...user.invited, externalId, issuer } } : user,
    );
  }

  /** Returns the account whose deactivation covers the person. That of a former provider still does. */
  accountOf(person: Person): Account {
    if (person.invited) return { externalId: person.invited.externalId, issuer: person.invited.issuer };
    if (!this.isProviderGone(person)) return { externalId: this.externalIdOf(person) };
    return {
      externalId: person.issuer === '' ? undefined : (person.objectId ?? person.subject),
      issuer: person.issuer,
    };
  }

  async isDeactivated(person: Person, options: WriteOptions): Promise<boolean> {
    return this.deactivations.has(this.accountOf(person), options);
  }

  /** Returns the users with this SCIM `externalId`. Entra ID gives a person another subject for each client ID. */
  async withExternalId(externalId: string, options: WriteOptions): Promise<readonly StoredUser[]> {
    const records = await this.#store.find([`subject:${externalId}`, `objectId:${externalId}`], options);
    return records.map(({ value }) => value).filter((user) => this.externalIdOf(user) === externalId);
  }

  /** Returns the users who are known under one of these addresses, which are in normal form. */
  async knownAs(addresses: readonly string[], options: WriteOptions): Promise<readonly User[]> {
    const records = await this.#store.find(
      addresses.map((address) => `email:${address}`),
      options,
    );
    // A user of generation 0 may have no index entry for the address with which they began.
    const ids = [...records.map(({ id }) => id), ...addresses.map((address) => this.idOfAddress(address))];
    const wanted = new Set(addresses);
    return (await this.findWithTombstones(ids, options)).filter((user) =>
      addressesOf(user).some((one) => wanted.has(one)),
    );
  }

  /** Records in the audit log that these users have been deactivated or reactivated. */
  recordDeactivation(users: readonly StoredUser[], isDeactivated: boolean, { actor }: WriteOptions): void {
    for (const user of users)
      this.#recordChange({ ...user, isDeactivated: !isDeactivated }, { ...user, isDeactivated }, actor);
  }

  /** Returns the user as whom this account of the provider signs in. */
  async withAccount(profile: Profile, options: WriteOptions): Promise<User | undefined> {
    const accountId = this.idOf(profile);
    const own = await this.find(accountId, linearizable(options));
    if (own !== undefined) return own;
    const records = await this.#store.find([`subject:${profile.subject}`, `account:${accountId}`], options);
    const found = records.find(({ value }) => this.accountIdsOf(value).includes(accountId));
    return found && this.find(found.id, linearizable(options));
  }

  accountIdsOf(user: StoredUser): readonly string[] {
    return [...(user.accountIds ?? []), ...(user.invited ? [] : [this.idOf(user)])];
  }

  /** Creates a user at single sign-on, or updates the one with `knownId`. A disabled user is returned unchanged. */
  async record({ verifiedAddress, ...profile }: SignInProfile, options: WriteOptions, knownId?: string): Promise<User> {
    const nowMs = this.#dependencies.clock.nowMs();
    const id = knownId ?? this.idOf(profile);
    const address = addressIn(profile.email);
    return this.modify(id, options, (user) => {
      if (user?.disabled === true) return user;
      if (user === undefined && knownId !== undefined)
        throw new ServiceError('conflict', 'your user has just been merged or deleted; sign in again');
      const isMoving = user !== undefined && this.isProviderGone(user);
      if (user && !user.invited && !isMoving && !this.accountIdsOf(user).includes(this.idOf(profile)))
        throw new ServiceError('conflict', 'another account has just signed in with the same address');
      const isConfirmed =
        address !== undefined && [verifiedAddress, user && this.confirmedAddressOf(user)].includes(address);
      return this.withKeyLapse({
        ...(user ?? { id, disabled: false, createdAtMs: nowMs }),
        ...noAccount,
        ...profile,
        email: profile.email,
        isEmailConfirmed: isConfirmed || undefined,
        ...(isMoving && { accountIds: union(this.accountIdsOf(user)) }),
        invited: undefined,
        suspendedAtMs: undefined,
        lastSignInAtMs: nowMs,
      });
    });
  }

  /** Stores a user unless they exist, and returns the stored one. */
  async add(user: StoredUser, options: WriteOptions): Promise<User> {
    return this.modify(user.id, options, (existing) => existing ?? user);
  }

  async setDisabled(id: string, disabled: boolean, options: WriteOptions): Promise<User> {
    return this.modify(id, options, (user = userNotFound(id)) =>
      user.disabled === disabled ? user : { ...signedOut(user, newId(this.#dependencies)), disabled },
    );
  }

  /** Invalidates the sessions and the unused URL of an invited user in one write. */
  async signOut(id: string, options: WriteOptions): Promise<void> {
    await this.modify(id, options, (user = userNotFound(id)) => signedOut(user, newId(this.#dependencies)));
  }

  /**
   * Withdraws a user's access until their next sign-in. Below the feature level for that, it ends the grace period of their
   * keys instead, and the caller must delete their sessions. The keys of an invited user have no such period.
   */
  async suspend(id: string, options: WriteOptions, isDue: (user: StoredUser) => boolean = () => true): Promise<User> {
    const nowMs = Math.floor(this.#dependencies.clock.nowMs());
    const known = await this.findOrRemains(id, options);
    const sinceMs = Math.min(nowMs, await this.#uninvitedAtMs(known, options));
    const lapsedMs = Math.max(1, nowMs - keyGraceMs(this.#policy) - clockSkewMs);
    return this.modify(id, options, (user = userNotFound(id)) => {
      if (!isDue(user)) return user;
      if (hasPeopleLevel(this.#dependencies))
        return { ...signedOut(user, newId(this.#dependencies)), suspendedAtMs: user.suspendedAtMs ?? sinceMs };
      return user.invited || user.lastSignInAtMs <= lapsedMs ? user : { ...user, lastSignInAtMs: lapsedMs };
    });
  }

  /** Permanently invalidates the unused invitations that these principals have created. It reads all users. */
  async endInvitationsBy(issuerIds: readonly string[], options: WriteOptions): Promise<void> {
    const isTheirs = ({ invited }: StoredUser): boolean => issuerIds.some((id) => id === invited?.invitation?.issuerId);
    for (const { id } of (await this.#store.all(options)).filter(({ value }) => isTheirs(value)))
      await this.modify(id, options, (user = userNotFound(id)) =>
        user.invited?.invitation && isTheirs(user)
          ? { ...user, invited: { ...user.invited, invitation: { ...user.invited.invitation, issuerId: '' } } }
          : user,
      );
  }

  /** An unavailable shard must not fail an offboarding. The invitations are suspended, and readmission ends them first. */
  async endInvitationsIfAvailable(issuerIds: readonly string[], options: WriteOptions): Promise<void> {
    await ifAvailable(this.endInvitationsBy(issuerIds, shortened(this.#dependencies.clock, options, { share: 0.25 })));
  }

  /** Returns all records in ID order. */
  async allWithTombstones(options: WriteOptions): Promise<readonly User[]> {
    return this.#listed(await this.#store.all(options), options);
  }

  /** Removes a user's profile, and returns it as it was last stored. */
  async delete(
    id: string,
    { deadlineMs, actor }: WriteOptions,
    { mergedInto, endedElsewhere }: Pick<StoredUser, 'mergedInto' | 'endedElsewhere'> = {},
  ): Promise<StoredUser | undefined> {
    const { previous, value, revision } = await this.#store.update(
      id,
      (record) =>
        record?.value.isTombstone === true
          ? record.value
          : { ...tombstone(id, mergedInto), endedElsewhere, formerIds: record?.value.formerIds },
      { deadlineMs, actor },
    );
    this.#cache.set(id, { id, value: { ...value, isDeactivated: false }, revision, expiresAtMs: undefined });
    return previous === value ? undefined : previous;
  }

  /** Returns the user who has this ID, or has absorbed it. */
  async find(id: string, options: QueryOptions): Promise<User | undefined> {
    return ifKnownAs(id, await this.#follow(id, options));
  }

  /** Like `find`, but returns the tombstone of a deleted user. */
  async #follow(id: string, options: QueryOptions): Promise<User | undefined> {
    const first = (await this.#get(id, options))?.value;
    let user = first;
    for (let hops = 0; isMerged(user) && hops < formerIdsMax; hops++)
      user = (await this.#get(user.mergedInto, options))?.value;
    return ifKnownAs(id, user) ?? first;
  }

  /** Returns each of these users once, or their tombstone. */
  async findWithTombstones(ids: readonly string[], options: WriteOptions): Promise<readonly User[]> {
    const wanted = new Set(ids);
    if (wanted.size > pointReadsMax)
      return (await this.allWithTombstones(options)).filter((user) => idsOf(user).some((id) => wanted.has(id)));
    const found = await Promise.all([...wanted].map(async (id) => this.#follow(id, linearizable(options))));
    return distinct(found.filter((user) => user !== undefined));
  }

  /** Lists users in ID order. */
  async list(
    { after, limit }: { readonly after: string | undefined; readonly limit: number },
    options: QueryOptions,
  ): Promise<{ readonly users: readonly User[]; readonly next: string | undefined }> {
    const records: StoredRecord<StoredUser>[] = [];
    let next = after;
    do {
      const page = await this.#store.list({ after: next, limit: limit - records.length }, options);
      records.push(...page.records.filter(({ value }) => value.isTombstone !== true));
      next = page.next;
    } while (next !== undefined && records.length < limit);
    return { users: await this.#listed(records, options), next };
  }

  /** Loads a user into the cache. Call it before `peek`. @throws ServiceError unavailable */
  async load(id: string, how: 'load' | 'reload' = 'load'): Promise<void> {
    await this.#cache[how](id);
    let user = this.#cache.peek(id)?.value;
    for (let hops = 0; isMerged(user) && hops < formerIdsMax; hops++) {
      await this.#cache[how](user.mergedInto);
      user = this.#cache.peek(user.mergedInto)?.value;
    }
  }

  peek(id: string): User | undefined {
    let user = this.#cache.peek(id)?.value;
    for (let hops = 0; isMerged(user) && hops < formerIdsMax; hops++) user = this.#cache.peek(user.mergedInto)?.value;
    return ifKnownAs(id, user);
  }

  async #listed(records: readonly StoredRecord<StoredUser>[], options: WriteOptions): Promise<readonly User[]> {
    const deactivationOf = await this.deactivations.loadAll(options);
    return records.map(({ value }) => ({
      ...value,
      isDeactivated: deactivationOf(this.accountOf(value)) !== undefined,
      ...(this.#mayStandIn(value) && { isStandIn: deactivationOf(invitedAdmins) === undefined }),
    }));
  }

  #mayStandIn({ invited }: StoredUser): boolean {
    return this.admitsStandIns && invited?.role === 'admin';
  }

  async #stateOf(user: StoredUser, options: WriteOptions): Promise<Pick<User, 'isDeactivated' | 'isStandIn'>> {
    return {
      isDeactivated: await this.isDeactivated(user, options),
      ...(this.#mayStandIn(user) && { isStandIn: !(await this.deactivations.has(invitedAdmins, options)) }),
    };
  }

  async #get(id: string, options: QueryOptions): Promise<StoredRecord<User> | undefined> {
    const record = await this.#store.get(id, options);
    if (record === undefined) return undefined;
    return { ...record, value: { ...record.value, ...(await this.#stateOf(record.value, options)) } };
  }

  /** Changes a user by compare-and-set, and records a change of their access in the audit log. */
  async modify(
    id: string,
    { deadlineMs, actor }: WriteOptions,
    change: (user?: StoredUser) => StoredUser,
  ): Promise<User> {
    let state = { isDeactivated: false };
    const changeRecord = async (record: StoredRecord<StoredUser> | undefined): Promise<StoredUser> => {
      const isTombstone = record?.value.isTombstone === true;
      const changed = change(isTombstone ? undefined : record?.value);
      // Only the account from which an ID is derived can get it back.
      if (isTombstone && this.idOf(changed) !== id) userNotFound(id);
      // Read this before the write, so that a failure cannot lose the audit event.
      state = await this.#stateOf(changed, { deadlineMs });
      return changed;
    };
    const { previous, value, revision } = await this.#store.update(id, changeRecord, { deadlineMs, actor });
    const user = { ...value, ...state };
    if (value === previous) return user;
    this.#cache.set(id, { id, value: user, revision, expiresAtMs: undefined });
    this.#recordChange(previous && !previous.isTombstone ? { ...previous, ...state } : undefined, user, actor);
    return user;
  }

  /** Returns the ID under which SCIM deactivates the person. */
  externalIdOf(person: Person): string | undefined {
    if (this.hasFormerAccount(person)) return undefined;
    return person.invited ? person.invited.externalId : externalIdOf(this.#policy, person);
  }

  #recordChange(before: User | undefined, after: User, actor: Caller | undefined): void {
    const event = userEvent(before, after, (user) => this.roleOf(user));
    if (event !== undefined) this.#events?.record({ ...event, actor: actor?.name, credential: actor?.credential });
  }
}

export function userNotFound(id: string): never {
  throw new ServiceError('notFound', `user ${id} does not exist`);
}

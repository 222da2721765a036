// SPDX-License-Identifier: Apache-2.0
// How invitations work. An invitation is a token that opens one session of a user who has no single sign-on. An
// administrator creates it, or the user does for another device. Its hash is part of the user's record, so one
// compare-and-set orders its acceptance against other acceptances, a new invitation, a sign-out and disabling.
//
// An acceptance stores the hash of a random retry key before it creates the session. If the node fails in between, or the
// response is lost, only the browser that chose the key can repeat the request.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { invitationIn } from '@shortlink/common/people/invitation-url.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { creatorIdOf, normalAddress, userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { Invitation, Invited, StoredUser } from '../../core/access/stored-user.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { hashOf, newId, newToken } from '../shared/secrets.ts';
import { isEnabled } from './directory.ts';
import { inheritReports } from './held-keys.ts';
import { bindKey } from './key-migration.ts';
import { hasPeopleLevel } from './people-level.ts';
import { describeAddressee, listedAt, nextIdAt, requirePerson } from './people.ts';
import type { NewSession } from './sessions.ts';
import { personSuspension } from './suspensions.ts';
import { deleteSessions, endInvalidInvitations } from './user-lifecycle.ts';
import type { UserStores } from './user-lifecycle.ts';
import { addressIn, noAccount, principalIdsOf, union } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

interface NewUser {
  readonly email: string;
  readonly name?: string | undefined;
  readonly role: Role;
  readonly teams?: readonly string[] | undefined;
  /** The creator ID that becomes the owner ID. */
  readonly adoptedId?: string | undefined;
}

export type Issuer = Pick<Invitation, 'issuerId' | 'issuerProof'>;

interface Terms extends Issuer {
  readonly expiresAtMs: number | undefined;
}

interface Changes {
  readonly name?: string | undefined;
  readonly role?: Role | undefined;
  readonly email?: string | undefined;
}

export interface IssuedInvitation {
  readonly userId: string;
  readonly token: string;
  readonly expiresAtMs: number;
}

interface FirstInvitation extends IssuedInvitation, Pick<User, 'creatorId'> {
  readonly duplicates: readonly User[];
}

interface Attempt {
  readonly token: string;
  readonly retryKey?: string;
  /** Whether the credential that created an invitation is still an administrator's. */
  readonly isAdmin: (issuer: Issuer) => Promise<boolean>;
}

const defaultDays = 7;
const maxDays = 30;
/** Allows for the clock of a client that asks for the maximum. */
const clockSkewMs = 5 * minuteMs;
const deviceTtlMs = 10 * minuteMs;
const retryWindowMs = 5 * minuteMs;
const invitersMax = 20;

/** All methods that take options throw ServiceError. */
export class Invitations {
  readonly #dependencies: ServiceDependencies;
  readonly #stores: UserStores;

  constructor(dependencies: ServiceDependencies, stores: UserStores) {
    this.#dependencies = dependencies;
    this.#stores = stores;
  }

  async invite(
    { email, name, role, teams = [], adoptedId: creatorId }: NewUser,
    terms: Terms,
    options: WriteOptions,
  ): Promise<FirstInvitation> {
    const stores = this.#stores;
    this.#requireEnabled();
    const expiresAtMs = this.#expiryOf(terms);
    const address = normalAddress(email);
    const id = await this.#freeIdAt(address, options);
    const people = await listedAt(stores, [address], options);
    const user = { ...stores.users.newInvited(id, address, name ?? address, role), creatorId };
    await stores.teams.requireAll(teams, options);
    const leaver = people.find((one) => !isEnabled(one) && !stores.users.hasUnverifiedAddress(one));
    if (leaver !== undefined) throw noAccess(leaver, stores.users.hasFormerAccount(leaver));
    await this.#requireNoProviderUser(user, options);
    const existing = people.find((one) => one.id !== stores.users.idOf(one));
    const stored = existing ?? (await stores.users.add(user, options));
    // The random epoch shows whether this request created the user.
    if (stored.invited?.sessionEpoch !== user.invited?.sessionEpoch)
      throw new ServiceError(
        'conflict',
        `the address ${address} already belongs to ${describeAddressee(stored)}; create a new invitation for that person instead`,
        { field: 'email' },
      );
    for (const team of teams) await stores.teams.addMember(team, creatorIdOf(user), options);
    return { ...(await this.#issue(user.id, { ...terms, expiresAtMs }, options)), creatorId, duplicates: people };
  }

  async inviteAgain(
    { id, role }: { readonly id: string; readonly role: Role | undefined },
    terms: Terms,
    options: WriteOptions,
  ): Promise<IssuedInvitation> {
    const stores = this.#stores;
    const expiresAtMs = this.#expiryOf(terms);
    const user = await requirePerson(stores, id, options);
    if (user.isStandIn !== true) this.#requireEnabled();
    const isReturning = stores.users.isProviderGone(user);
    if (!isReturning) invitedPart(user);
    if (!isEnabled(user)) throw noAccess(user, stores.users.hasFormerAccount(user));
    await this.#requireNoProviderUser(user, options);
    if ((role ?? user.invited?.role) === 'admin') await endInvalidInvitations(stores, user, options);
    if (isReturning) await this.#leaveProvider(user, role, options);
    else if (role !== undefined && stores.users.roleOf(user) === undefined) await this.assign(user, { role }, options);
    await inheritReports(stores, user, options);
    return this.#issue(user.id, { ...terms, expiresAtMs }, options);
  }

  async addDevice(
    id: string,
    session: { readonly sessionId: string; readonly sessionEpoch: string },
    options: WriteOptions,
  ): Promise<IssuedInvitation> {
    return this.#issue(
      id,
      { ...session, issuerId: `${userPrefix}${id}`, expiresAtMs: this.#nowMs() + deviceTtlMs },
      options,
    );
  }

  /** Changes what the provider would otherwise decide. A former provider no longer decides the address. */
  async assign(person: User, { name, role, email }: Changes, options: WriteOptions): Promise<User> {
    const { id } = person;
    const { users } = this.#stores;
    const address = email === undefined ? undefined : normalAddress(email);
    const listed = await listedAt(this.#stores, [address], options);
    const other = listed.find((one) => one.id !== id && !users.hasUnverifiedAddress(one));
    if (other !== undefined && !listed.some((one) => one.id === id)) {
      const message = `the address ${address} already belongs to ${describeAddressee(other)}; merge the two if they are one person`;
      throw new ServiceError('conflict', message, { field: 'email' });
    }
    if (role === 'admin') await endInvalidInvitations(this.#stores, person, options);
    return users.modify(id, options, (user = userNotFound(id)) => {
      const invited = users.isProviderGone(user) && role === undefined ? undefined : invitedPart(user);
      return {
        ...user,
        ...(address !== undefined && { email: address, isEmailUnverified: undefined, isEmailConfirmed: true }),
        // A person without a name is listed under their address.
        name: name ?? (user.name === user.email ? address : undefined) ?? user.name,
        invited: invited && { ...invited, role: role ?? invited.role },
      };
    });
  }

  /** Returns the user whom a token would sign in. It changes nothing. */
  async preview(attempt: Attempt, options: WriteOptions): Promise<User> {
    const { users } = this.#stores;
    const { userId } = invitationIn(attempt.token) ?? invalidInvitation();
    const user = (await users.find(userId, linearizable(options))) ?? invalidInvitation();
    const invitation = this.#invitationFor(user, attempt);
    if (user.isDeactivated) invalidInvitation();
    // A suspension revokes the unused URL, so this one is newer, and ends it.
    const suspension = personSuspension(users, { ...user, suspendedAtMs: undefined });
    if (suspension !== undefined) throw new ServiceError('preconditionFailed', suspension, { reason: 'suspended' });
    // A browser that renews its session has replaced the issuing one by the time that it retries.
    if (invitation.acceptedBy !== undefined) return user;
    return (await this.#hasIssuer(user, invitation, attempt.isAdmin, options)) ? user : invalidInvitation();
  }

  async accept(
    attempt: Required<Attempt>,
    userAgent: string | undefined,
    { deadlineMs }: WriteOptions,
  ): Promise<NewSession> {
    const { users, sessions } = this.#stores;
    const { id } = await this.preview(attempt, { deadlineMs });
    const name = `${userPrefix}${id}`;
    const options = { deadlineMs, actor: { name } };
    const accepted = await users.modify(id, options, (user = invalidInvitation()) => {
      const unused = this.#invitationFor(user, attempt);
      if (unused.acceptedBy !== undefined) return user;
      const nowMs = this.#nowMs();
      const acceptedBy = hashOf(this.#dependencies, attempt.retryKey);
      const invitation = { ...unused, acceptedBy, expiresAtMs: nowMs + retryWindowMs };
      return {
        ...user,
        lastSignInAtMs: nowMs,
        suspendedAtMs: undefined,
        invited: { ...invitedPart(user), invitation },
      };
    });
    const { role, sessionEpoch, invitation } = invitedPart(accepted);
    const method = invitation?.sessionId === undefined ? 'invitation' : 'device';
    return sessions.create({ id: name, token: sessionEpoch, role, method, userAgent }, options);
  }

  /** Prevents a repeated acceptance, which could replace a session that is about to be revoked. */
  async closeRetries(id: string, options: WriteOptions): Promise<void> {
    await this.#stores.users.modify(id, options, (user = userNotFound(id)) =>
      user.invited?.invitation?.acceptedBy === undefined
        ? user
        : { ...user, invited: { ...user.invited, invitation: undefined } },
    );
  }

  /** Describes the user's unused URL, if they have one. */
  async unusedOf(
    user: StoredUser,
    isAdmin: Attempt['isAdmin'],
    options: WriteOptions,
  ): Promise<{ readonly expiresAtMs: number; readonly isValid: boolean } | undefined> {
    const invitation = this.#currentOf(user);
    if (invitation === undefined || invitation.acceptedBy !== undefined) return undefined;
    return { expiresAtMs: invitation.expiresAtMs, isValid: await this.#hasIssuer(user, invitation, isAdmin, options) };
  }

  /** Skips and retires an ID that a stored key names, because that key would act as the new person. */
  async #freeIdAt(address: string, options: WriteOptions): Promise<string> {
    const { users, apiKeys } = this.#stores;
    const keys = await apiKeys.listService(options);
    for (const key of keys.filter(({ creatorId }) => addressIn(creatorId) === address))
      await bindKey(this.#stores, key, options);
    const namedIds = new Set(keys.flatMap((key) => [apiKeys.holderIdOf(key), userIdOf(key.creatorId)]));
    for (;;) {
      const id = await nextIdAt(this.#stores, address, options);
      if (!namedIds.has(id)) return id;
      await users.delete(id, options);
    }
  }

  /** Without this check, someone who is about to lose access could keep a URL for later. */
  async #hasIssuer(
    user: StoredUser,
    { sessionId, ...issuer }: Invitation,
    isAdmin: Attempt['isAdmin'],
    options: WriteOptions,
  ): Promise<boolean> {
    if (sessionId === undefined) return isAdmin(issuer);
    return (await this.#stores.sessions.list(principalIdsOf(user), options)).some(({ id }) => id === sessionId);
  }

  /** Makes the user an invited one. Their account stays listed, so it continues them if its provider returns. */
  async #leaveProvider(user: User, role: Role | undefined, options: WriteOptions): Promise<void> {
    const { users } = this.#stores;
    if (role === undefined) {
      const message = `the role of ${user.name} came from a provider that is no longer configured; specify their role`;
      throw new ServiceError('preconditionFailed', message, { field: 'role' });
    }
    await deleteSessions(this.#stores, user, options);
    await users.modify(user.id, options, (current = userNotFound(user.id)) => ({
      ...current,
      ...noAccount,
      email: addressIn(current.email),
      accountIds: union(users.accountIdsOf(current)),
      invited: current.invited ?? { role, sessionEpoch: newId(this.#dependencies), invitedBy: [] },
    }));
  }

  async #issue(
    userId: string,
    { sessionEpoch, ...terms }: Omit<Invitation, 'hash' | 'rebuilds'> & { readonly sessionEpoch?: string },
    options: WriteOptions,
  ): Promise<IssuedInvitation> {
    const token = newToken(this.#dependencies, 'sli', userId);
    const issuerProof = hasPeopleLevel(this.#dependencies) ? terms.issuerProof : undefined;
    const invitation = { ...terms, issuerProof, hash: hashOf(this.#dependencies, token), rebuilds: this.#rebuilds() };
    const inviters = terms.sessionId === undefined ? [defined(options.actor, 'the caller').name] : [];
    await this.#stores.users.modify(userId, options, (user = userNotFound(userId)) => {
      const invited = invitedPart(user);
      if (user.disabled) throw noAccess(user);
      // The request was authenticated against a cached record.
      if (sessionEpoch !== undefined && sessionEpoch !== invited.sessionEpoch)
        throw new ServiceError('unauthenticated', 'this session has been revoked');
      const invitedBy = [...new Set([...inviters, ...invited.invitedBy])].slice(0, invitersMax);
      return { ...user, invited: { ...invited, invitedBy, invitation } };
    });
    return { userId, token, expiresAtMs: terms.expiresAtMs };
  }

  #currentOf({ invited }: StoredUser): Invitation | undefined {
    const invitation = invited?.invitation;
    return invitation && invitation.rebuilds === this.#rebuilds() && invitation.expiresAtMs > this.#nowMs()
      ? invitation
      : undefined;
  }

  #invitationFor(user: StoredUser, { token, retryKey }: Attempt): Invitation {
    const invitation = this.#currentOf(user) ?? invalidInvitation();
    const hashes = (text: string | undefined, hash: string): boolean =>
      text !== undefined && hashOf(this.#dependencies, text) === hash;
    const isOpen = invitation.acceptedBy === undefined || hashes(retryKey, invitation.acceptedBy);
    return isOpen && hashes(invitationIn(token)?.token, invitation.hash) ? invitation : invalidInvitation();
  }

  #expiryOf({ expiresAtMs }: Terms): number {
    const nowMs = this.#nowMs();
    if (expiresAtMs === undefined) return nowMs + defaultDays * dayMs;
    if (expiresAtMs > nowMs && expiresAtMs <= nowMs + maxDays * dayMs + clockSkewMs) return expiresAtMs;
    throw new ServiceError('invalid', `an invitation must expire within the next ${maxDays} days`, {
      field: 'expiresAt',
    });
  }

  async #requireNoProviderUser({ email }: StoredUser, options: WriteOptions): Promise<void> {
    const { users } = this.#stores;
    const other = (await listedAt(this.#stores, [email], options)).find(
      (user) => !user.invited && !users.hasUnverifiedAddress(user) && users.externalIdOf(user) !== undefined,
    );
    if (other !== undefined) throw isEnabled(other) ? usesProvider(other) : noAccess(other);
  }

  #requireEnabled(): void {
    if (!this.#stores.users.allowsInvitations)
      throw new ServiceError(
        'preconditionFailed',
        'invitations are off; use single sign-on, or set auth.invitations=true to admit guests',
      );
  }

  #rebuilds(): number {
    return currentMap(this.#dependencies.shards).policy.rebuilt?.count ?? 0;
  }

  #nowMs(): number {
    return Math.floor(this.#dependencies.clock.nowMs());
  }
}

/** @throws ServiceError if the user has single sign-on */
function invitedPart(user: StoredUser): Invited {
  if (user.invited === undefined) throw usesProvider(user);
  return user.invited;
}

function usesProvider({ name, email = name }: StoredUser): ServiceError {
  return new ServiceError(
    'preconditionFailed',
    `${email} uses single sign-on, so the provider signs them in and decides their name, address and role`,
  );
}

function noAccess({ name, email = name, disabled }: StoredUser, hasFormerAccount = false): ServiceError {
  const state =
    !disabled && !hasFormerAccount ? 'deactivated; reactivate them at the identity provider' : 'disabled; enable them';
  return new ServiceError(
    'preconditionFailed',
    `${name} is ${state} if they have returned, or delete them if ${email} now belongs to someone else`,
  );
}

/** The same error for every cause, because anyone can derive a user ID from an address. */
function invalidInvitation(): never {
  throw new ServiceError('notFound', 'this invitation is incomplete, used, expired or revoked; ask for a new one', {
    field: 'token',
  });
}

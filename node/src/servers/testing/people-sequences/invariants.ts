// SPDX-License-Identifier: Apache-2.0
// Checks the invariants of docs/spec/people.md after an event, by trying every credential that was ever issued.
import { defined } from '@shortlink/common/assert.ts';
import { creatorIdOf } from '@shortlink/common/people/user-ids.ts';
import type { StoredUser } from '../../../core/access/stored-user.ts';
import type { Principal } from '../../auth/principals.ts';
import type { UserJson } from '../../http/access/user-json.ts';
import { options } from './cluster.ts';
import type { Credential, Outcome, Turn } from './events.ts';

export interface Step extends Turn, Outcome {
  /** The list of people before the event. */
  readonly listed: readonly UserJson[];
}

/** Returns the violations, and updates the states of the credentials. */
export async function checkInvariants(step: Step, listedAfter: readonly UserJson[]): Promise<readonly string[]> {
  const { cluster, world, human, issued } = step;
  const violations = [wrongRecipient(step), unnamedDuplicate(step, listedAfter)];
  if (issued !== undefined) {
    // A key that names no holder still has the access of the person whom the request named.
    const userId = issued.userId ?? (step.named === undefined ? undefined : selectedBy(step)[0]?.id);
    world.credentials.push({ ...issued, userId, state: 'working' });
    if (userId !== undefined) world.users[userId] ??= human.name;
    if (issued.kind === 'sign-in') human.accountUserId = issued.id;
  }
  for (const user of listedAfter) world.owners[creatorIdOf(user)] ??= user.id;
  for (const credential of world.credentials) {
    const principal = await cluster.principalOf(credential.credentials);
    const isWithdrawn = withdraws(step, credential);
    const problems =
      principal === undefined
        ? [isWithdrawn ? undefined : collateral(step, credential)]
        : [
            impersonation(step, credential, principal),
            isWithdrawn || hasLeft(step, credential) ? 'PE-I2: still works' : undefined,
            credential.state === 'revoked' ? 'PE-I4: works again' : undefined,
            excessAccess(credential, principal, listedAfter),
          ];
    violations.push(...problems.map((text) => text?.replace(':', `: the ${credential.kind}`)));
    if (principal !== undefined) credential.state = 'working';
    else if (isWithdrawn) credential.state = 'revoked';
    else if (credential.state === 'working') credential.state = 'suspended';
  }
  const users = await cluster.services.users.allWithTombstones(options);
  return [...violations, ...users.map(invalidFields)].filter((text) => text !== undefined);
}

/** Returns the people whom the request for a key has named, according to the list that an administrator sees. */
function selectedBy({ listed, named }: Step): readonly UserJson[] {
  const people = listed.filter(
    ({ id, email, emailUnverified }) =>
      named === `user:${id}` || (!emailUnverified && [email, `person:${email}`].includes(named)),
  );
  const admitted = people.filter(({ disabled, deactivated, role }) => !disabled && !deactivated && role !== undefined);
  return admitted.length > 0 ? admitted : people;
}

/** Checks for whom a new credential was issued. */
function wrongRecipient(step: Step): string | undefined {
  const { issued, world, human, listed, named, verifiedAddress } = step;
  if (issued === undefined) return undefined;
  if (issued.kind === 'key') {
    const people = selectedBy(step);
    const isRight = named === undefined || (people.length === 1 && [undefined, people[0]?.id].includes(issued.userId));
    return isRight ? undefined : 'PE-I1: the key was not issued for one listed person';
  }
  const id = defined(issued.userId, 'the user');
  const isContinued = listed.some((user) => user.id === id && user.invited && user.email === verifiedAddress);
  const isOwn = issued.kind === 'sign-in' && (world.users[id] === human.name || id === human.accountUserId);
  const isRight = world.users[id] === undefined || isContinued || isOwn;
  return isRight ? undefined : `PE-I1: the ${issued.kind} has become an existing person`;
}

function impersonation({ world }: Step, { userId }: Credential, { creatorId = '' }: Principal): string | undefined {
  return world.owners[creatorId] === userId ? undefined : 'PE-I1: acts as someone else';
}

/** Whether the event must end a credential permanently. */
function withdraws(step: Step, { id, userId }: Credential): boolean {
  const { human, listed, deactivated, offboardedId, revokedId } = step;
  if (id === revokedId || (userId !== undefined && userId === offboardedId)) return true;
  const user = listed.find((one) => one.id === userId);
  if (deactivated === undefined || user === undefined) return false;
  if (!user.invited) return userId === human.accountUserId;
  return deactivated.isActive && deactivated.addresses.some((address) => address === user.email);
}

/** Without guests, a deactivation leaves a human no way in, whatever the addresses of their account. */
function hasLeft({ cluster, world, human, deactivated }: Step, { userId = '' }: Credential): boolean {
  const hasGuests = cluster.invitations === true || world.hasProviderAdmin !== true;
  const isTheirs = world.users[userId] === human.name && world.humans.every((one) => one.accountUserId !== userId);
  return deactivated !== undefined && !hasGuests && isTheirs;
}

function unnamedDuplicate({ listed, offboardedId, remaining }: Step, after: readonly UserJson[]): string | undefined {
  const email = listed.find(({ id }) => id === offboardedId)?.email;
  const isMissed = after.some((user) => user.email === email && !user.disabled && !remaining?.includes(user.id));
  return email !== undefined && isMissed ? 'PE-I2: a probable duplicate is not named' : undefined;
}

function collateral(step: Step, { kind, userId, state }: Credential): string | undefined {
  const { cluster, world, human, listed, issued, hasLostRole } = step;
  if (state !== 'working') return undefined;
  const isInvited = listed.some(({ id, invited }) => id === userId && invited);
  const isSuspended = isInvited && cluster.invitations !== true && world.hasProviderAdmin === true;
  const isReplaced = kind === 'invitation' && issued?.kind === 'sign-in' && issued.userId === userId;
  const isShutOut = userId === human.accountUserId && (hasLostRole === true || isDeniedForLeaver(step));
  return isSuspended || isReplaced || isShutOut ? undefined : 'PE-I3: has stopped working';
}

/** A known account that signs in with the address of a disabled or deactivated person is denied, and suspended. */
function isDeniedForLeaver({ listed, human, deniedAddress }: Step): boolean {
  const others = listed.filter(({ id, emailUnverified }) => id !== human.accountUserId && !emailUnverified);
  const leavers = others.filter(({ disabled, deactivated }) => disabled || deactivated);
  return deniedAddress !== undefined && leavers.some(({ email }) => email === deniedAddress);
}

function excessAccess({ userId }: Credential, { scope }: Principal, listed: readonly UserJson[]): string | undefined {
  if (userId === undefined) return undefined;
  const user = listed.find(({ id }) => id === userId);
  const role = user?.disabled === false ? user.role : undefined;
  return role === 'admin' || (role !== undefined && scope !== 'admin') ? undefined : 'PE-I5: exceeds its person';
}

function invalidFields(user: StoredUser): string | undefined {
  const { invited, issuer, subject, groups, email, isEmailUnverified, isTombstone } = user;
  const hasNoAccount = issuer === '' && subject === '' && groups.length === 0 && isEmailUnverified === undefined;
  const isValid = isTombstone
    ? hasNoAccount && invited === undefined && email === undefined && user.disabled
    : invited === undefined
      ? issuer !== '' && subject !== ''
      : hasNoAccount;
  return isValid ? undefined : `PE-I6: a user has fields of two states: ${JSON.stringify(user)}`;
}

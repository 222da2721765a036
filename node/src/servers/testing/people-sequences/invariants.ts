// SPDX-License-Identifier: Apache-2.0
// Checks the invariants of docs/spec/people.md after an event, by trying every credential that was ever issued.
import { creatorIdOf } from '@shortlink/common/user-ids.ts';
import type { StoredUser } from '../../../services/people/user-record.ts';
import type { Principal } from '../../auth/principals.ts';
import type { UserJson } from '../../http/access/user-json.ts';
import { options } from './cluster.ts';
import type { Credential, Outcome, Turn, World } from './events.ts';

export interface Step extends Turn, Outcome {
  readonly world: World;
  /** The list of people before the event. */
  readonly listed: readonly UserJson[];
}

/** Returns the violations, and updates the states of the credentials. */
export async function checkInvariants(step: Step, listedAfter: readonly UserJson[]): Promise<readonly string[]> {
  const { cluster, world, human, issued } = step;
  if (issued !== undefined) world.credentials.push({ ...issued, holder: human.name, state: 'working' });
  const violations: (string | undefined)[] = [];
  for (const credential of world.credentials) {
    const principal = await cluster.principalOf(credential.credentials);
    const problems =
      principal === undefined
        ? [collateral(step, credential)]
        : [
            impersonation(step, credential, principal),
            unnamedAccess(step, credential, listedAfter),
            credential.state === 'revoked' ? 'PE-I4: works again' : undefined,
            accessWithoutRole(step, credential, principal),
          ];
    violations.push(...problems.map((text) => text?.replace(':', `: the ${credential.kind} of ${credential.holder}`)));
    if (principal !== undefined) credential.state = 'working';
    else if (step.remaining !== undefined && credential.state === 'working') credential.state = 'revoked';
    else if (credential.state === 'working') credential.state = 'suspended';
  }
  const users = await cluster.services.users.allWithTombstones(options);
  return [...violations, ...users.map(invalidFields)].filter((text) => text !== undefined);
}

function impersonation(step: Step, credential: Credential, { creatorId = '' }: Principal): string | undefined {
  const { world, issued, verifiedAddress, listed } = step;
  // The text is no person's owner ID.
  credential.unmatchedAddress = /^person:(.*)/.exec(creatorId)?.[1];
  if (credential.unmatchedAddress !== undefined) return undefined;
  const owner = (world.owners[creatorId] ??= credential.holder);
  if (owner === credential.holder) return undefined;
  const user = listed.find((one) => creatorIdOf(one) === creatorId);
  if (user !== undefined && issued?.credentials === credential.credentials) {
    const isTrusted = user.invited && !user.emailOutdated && user.email === verifiedAddress;
    // An administrator can issue a key for anyone, provided that the response says whose it is.
    const isNamed = step.human.account?.addresses.includes(step.address) !== true || !user.emailOutdated;
    // To the cluster, this is a request for a key for a person who still works here, so it has nothing to warn of.
    const looksCurrent = user.invited && !user.disabled && !user.emailOutdated;
    const isAsRequested = credential.kind === 'key' && step.other.hasLeftUnseen === true && looksCurrent;
    if (isTrusted || isAsRequested || (isNamed && issued.warnings?.includes(user.id))) {
      credential.holder = owner;
      return undefined;
    }
  }
  return `PE-I1: acts as ${owner}`;
}

function unnamedAccess(step: Step, credential: Credential, listed: readonly UserJson[]): string | undefined {
  const { human, remaining, deactivated } = step;
  if (remaining === undefined || credential.holder !== human.name || remaining.includes(credential.id))
    return undefined;
  const isScim = deactivated !== undefined;
  if (!isScim && human.hasClaimed === true && credential.id !== step.offboardedId) return undefined;
  // Nothing connects an account that has never had a person's address to their invitation or keys.
  if (isScim && credential.kind !== 'sign-in' && deactivated.shape === 'mistaken') return undefined;
  // Naming a person names their keys, because disabling them revokes those.
  const holder = listed.find(({ addressKeys = [] }) => addressKeys.some(({ id }) => id === credential.id));
  if (isScim && holder !== undefined && remaining.includes(holder.id)) return undefined;
  const warned = listed.flatMap(({ disabled, remainingKeys = [] }) => (disabled ? remainingKeys : []));
  return isScim && warned.some(({ id }) => id === credential.id) ? undefined : 'PE-I2: still works, and is not named';
}

function collateral(step: Step, credential: Credential): string | undefined {
  const { human, other, deactivated } = step;
  if (credential.state !== 'working' || credential.holder === human.name || other.hasLeft) return undefined;
  // An inactive account covers only those who have no active one.
  const isCovered = deactivated?.isActive === true || other.account?.isActive !== true;
  const sharesAddress = deactivated?.addresses.some(
    (address) => address === credential.unmatchedAddress || (isCovered && address === other.address),
  );
  if (credential.kind !== 'sign-in' && (sharesAddress === true || other.isShadowed === true)) return undefined;
  return 'PE-I3: has stopped working';
}

function accessWithoutRole(step: Step, credential: Credential, { creatorId }: Principal): string | undefined {
  const user = step.listed.find(({ id }) => id === step.human.accountUserId);
  const isTheirs = user !== undefined && creatorIdOf(user) === creatorId && credential.holder === step.human.name;
  return step.hasLostRole === true && isTheirs ? 'PE-I5: works without a role' : undefined;
}

function invalidFields(user: StoredUser): string | undefined {
  const { invited, issuer, subject, groups, email, isEmailUnverified, isTombstone } = user;
  const hasNoAccount = issuer === '' && subject === '' && groups.length === 0 && isEmailUnverified === undefined;
  const isValid = isTombstone
    ? hasNoAccount && invited === undefined && email === undefined && user.disabled
    : invited === undefined
      ? issuer !== '' && subject !== ''
      : hasNoAccount && (invited.addresses === undefined || invited.externalId !== undefined);
  return isValid ? undefined : `PE-I6: a user has fields of two states: ${JSON.stringify(user)}`;
}

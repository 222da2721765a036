// SPDX-License-Identifier: Apache-2.0
// Applies the changes of a person to their address keys, which have roles of their own. The functions throw ServiceError.
import { roles } from '@shortlink/common/roles.ts';
import type { Role } from '@shortlink/common/roles.ts';
import { userPrefix } from '@shortlink/common/user-ids.ts';
import type { AuditEvent } from '../../core/statemachine/rows/event-row.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { apiKeyPrefix, principalIdOf } from './api-keys.ts';
import type { ApiKey } from './api-keys.ts';
import { belongingsOf } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { principalIdsOf, union } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

export interface KeyStores extends PeopleStores {
  readonly sharedReports: {
    revokePersonal(names: readonly string[], options: WriteOptions): Promise<void>;
    inherit(heirId: string, issuerIds: readonly string[], options: WriteOptions): Promise<void>;
  };
}

/** The roles whose permissions each role includes. */
const includedRoles: Readonly<Record<Role, readonly Role[]>> = {
  viewer: ['viewer'],
  member: ['member'],
  contributor: ['viewer', 'member', 'contributor'],
  editor: ['viewer', 'member', 'contributor', 'editor'],
  auditor: ['viewer', 'auditor'],
  admin: roles,
};
export const rememberedKeysMax = 100;

export function includesRole(role: Role | undefined, other: Role): boolean {
  return role !== undefined && includedRoles[role].includes(other);
}

/** The only permission that the roles `viewer` and `member` have in common. */
export function readOwnGrant(creatorId: string): string {
  return `read owner=${encodeURIComponent(creatorId)}`;
}

/** Lets the reports of the active keys among these outlast them. */
export async function inheritReports(
  stores: KeyStores,
  id: string,
  keys: readonly ApiKey[],
  options: WriteOptions,
): Promise<void> {
  const active = keys.filter((key) => stores.apiKeys.statusOf(key) === 'active');
  await stores.sharedReports.inherit(`${userPrefix}${id}`, active.map(principalIdOf), options);
}

/** Returns the active keys whose role has permissions that this role lacks. */
export function keysBeyond(
  { apiKeys }: PeopleStores,
  role: Role | undefined,
  keys: readonly ApiKey[],
): readonly ApiKey[] {
  return keys.filter((key) => apiKeys.mayBeActive(key) && key.role !== 'custom' && !includesRole(role, key.role));
}

/**
 * A key that has always had its holder's role gets the new one. Any other key only loses the permissions that the new
 * role lacks. Returns the keys whose permissions changed.
 */
export async function changeKeyRoles(
  stores: PeopleStores,
  user: User,
  role: Role,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { apiKeys } = stores;
  const { keys } = await belongingsOf(stores, user, options);
  const changes = keys.map(async ({ id, role: own, creatorId, keepsRole, grants }) => {
    if (own === 'custom') return [];
    const follows = own === user.invited?.role && keepsRole !== true && grants === undefined;
    const next = follows ? role : roles.findLast((one) => includesRole(own, one) && includesRole(role, one));
    const access = next === undefined ? { role: 'custom' as const, grants: [readOwnGrant(creatorId)] } : { role: next };
    const key = await apiKeys.reassign(id, { ...(!follows && { keepsRole: true }), ...access }, options);
    return next === own ? [] : [key];
  });
  return (await Promise.all(changes)).flat();
}

/** Revokes keys when the user with this ID is offboarded, and returns them. */
export async function revokeKeys(
  stores: KeyStores,
  userId: string,
  keys: readonly ApiKey[],
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { users, apiKeys } = stores;
  const revoked = await Promise.all(keys.map(async ({ id }) => apiKeys.revoke(id, options)));
  if (keys.length === 0 || !(await users.find(userId, linearizable(options)))) return revoked;
  await users.modify(userId, options, (current = userNotFound(userId)) => ({
    ...current,
    revokedKeyIds: union(
      current.revokedKeyIds,
      keys.map(({ id }) => id),
    ).slice(-rememberedKeysMax),
  }));
  await inheritReports(stores, userId, keys, options);
  return revoked;
}

/** Returns a test for the events of a user and their address keys. Keys are matched by ID, because names are not unique. */
export async function eventsOfPerson(
  stores: PeopleStores,
  id: string,
  options: WriteOptions,
): Promise<(event: AuditEvent) => boolean> {
  const person = await stores.users.findOrRemains(id, options);
  const { keysEver: keys } = await belongingsOf(stores, person, options);
  const keyIds = union(
    keys.map((key) => key.id),
    person.revokedKeyIds,
  );
  const parents = new Set(keyIds.map((keyId) => principalIdOf({ id: keyId })));
  const actors = new Set<string | undefined>(principalIdsOf(person));
  // A stored event may have no credential, but a key or token is often named after the address.
  const names = new Set<string | undefined>(keys.map(({ creatorId }) => creatorId));
  return ({ actor, credential = '' }) => {
    const [parent = ''] = credential.split('/');
    return actors.has(actor) || (parent.startsWith(apiKeyPrefix) ? parents.has(parent) : names.has(actor));
  };
}

// SPDX-License-Identifier: Apache-2.0
// The keys that an administrator has created for a person, who is their holder. The functions throw ServiceError.
import { ServiceError } from '@shortlink/common/errors.ts';
import { parseOwner } from '@shortlink/common/people/owner-names.ts';
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import type { AuditEvent } from '../../core/statemachine/rows/event-row.ts';
import type { BanService } from '../links/bans/bans.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { apiKeyPrefix, isUnrevoked, principalIdOf } from './api-keys.ts';
import type { PeopleStores } from './directory.ts';
import { hasOnlyKeys, idsOf, principalIdsOf, union } from './user-record.ts';
import { userNotFound } from './users.ts';

export interface KeyStores extends PeopleStores {
  readonly sharedReports: {
    revokePersonal(names: readonly string[], options: WriteOptions): Promise<void>;
    inherit(heirId: string, issuerIds: readonly string[], options: WriteOptions): Promise<void>;
  };
}

export interface DetachStores extends PeopleStores {
  readonly bans: BanService;
}

export const rememberedKeysMax = 100;

export async function heldKeysOf(
  { apiKeys }: PeopleStores,
  user: Pick<StoredUser, 'id' | 'formerIds'>,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  return (await apiKeys.listHeld(idsOf(user), options)).filter(isUnrevoked);
}

/** Lets the reports of a person's active keys outlast those keys. */
export async function inheritReports(stores: KeyStores, user: StoredUser, options: WriteOptions): Promise<void> {
  const active = (await heldKeysOf(stores, user, options)).filter((key) => stores.apiKeys.statusOf(key) === 'active');
  await stores.sharedReports.inherit(`${userPrefix}${user.id}`, active.map(principalIdOf), options);
}

/** Revokes the held keys of an offboarded user, and returns them. */
export async function revokeKeys(
  stores: KeyStores,
  user: StoredUser,
  options: WriteOptions,
): Promise<readonly ApiKey[]> {
  const { users, apiKeys } = stores;
  const keys = await heldKeysOf(stores, user, options);
  if (keys.length === 0) return [];
  const ids = keys.map(({ id }) => id);
  // A repeated request no longer finds a revoked key, so the revocation comes last.
  await users.modify(user.id, options, (current = userNotFound(user.id)) => ({
    ...current,
    revokedKeyIds: union(current.revokedKeyIds, ids).slice(-rememberedKeysMax),
  }));
  await inheritReports(stores, user, options);
  return Promise.all(ids.map(async (id) => apiKeys.revoke(id, options)));
}

/** Whether a key with this creator ID would act as a person, or as a deleted one who can return. */
export async function isOwnerIdOfPerson(
  { users }: PeopleStores,
  creatorId: string,
  options: WriteOptions,
): Promise<boolean> {
  const name = parseOwner(creatorId);
  if (name.kind === 'user') return users.isTaken(name.id, options);
  return name.kind === 'address' && (await users.knownAs([name.address], options)).some(writesAs(creatorId));
}

/**
 * Makes a key an application's. If its creator ID is a person's, the key gets one of its own, and the links stay with the
 * person. Someone who has only ever had keys gives up the address instead, so that the application keeps its links.
 */
export async function detachKey(stores: DetachStores, key: ApiKey, options: WriteOptions): Promise<ApiKey> {
  const { users, apiKeys } = stores;
  if (!isUnrevoked(key)) throw new ServiceError('preconditionFailed', `API key ${key.id} is revoked; create a new key`);
  if (key.userId !== undefined)
    throw new ServiceError('preconditionFailed', `API key ${key.id} is a personal key; create a service key instead`);
  const name = parseOwner(key.creatorId);
  const people = name.kind === 'address' ? await users.knownAs([name.address], options) : [];
  for (const { id } of people.filter(writesAs(key.creatorId)).filter(hasOnlyKeys))
    await users.modify(id, options, (user = userNotFound(id)) =>
      hasOnlyKeys(user) ? { ...user, creatorId: undefined } : user,
    );
  if (!(await isOwnerIdOfPerson(stores, key.creatorId, options)))
    return apiKeys.reassign(key.id, { isApplication: true }, options);
  return giveOwnId(stores, key, options);
}

/** Detaches the application keys that would act as the person who is about to get this ID. */
export async function vacateId(stores: DetachStores, id: string, options: WriteOptions): Promise<void> {
  for (const key of (await stores.apiKeys.listService(options)).filter(isUnrevoked))
    if (key.isApplication === true && key.creatorId === `${userPrefix}${id}`) await giveOwnId(stores, key, options);
}

async function giveOwnId(stores: DetachStores, key: ApiKey, options: WriteOptions): Promise<ApiKey> {
  const creatorId = principalIdOf(key);
  await stores.bans.extendToOwner([key.creatorId], creatorId, options);
  return stores.apiKeys.reassign(key.id, { isApplication: true, creatorId }, options);
}

function writesAs(creatorId: string): (user: StoredUser) => boolean {
  return (user) => user.creatorId === creatorId;
}

/** Returns a test for the events of a user and their held keys. Keys are matched by ID, because names are not unique. */
export async function eventsOfPerson(
  stores: PeopleStores,
  id: string,
  options: WriteOptions,
): Promise<(event: AuditEvent) => boolean> {
  const person = await stores.users.findOrRemains(id, options);
  const keys = await stores.apiKeys.listHeld(idsOf(person), options);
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

// SPDX-License-Identifier: Apache-2.0
// Implements the operations on API keys.
import type { Json } from '@shortlink/api/operation.ts';
import type { apiKey, apiKeyOperations, newApiKey } from '@shortlink/api/resources/access.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, looksLikeUser } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey, NewApiKey } from '../../../core/access/stored-key.ts';
import { anonymousCreatorId } from '../../../services/links/fields/link-fields.ts';
import { apiKeyPrefix, principalIdOf } from '../../../services/people/api-keys.ts';
import type { ApiKeys } from '../../../services/people/api-keys.ts';
import { detachKey } from '../../../services/people/held-keys.ts';
import { describePerson } from '../../../services/people/people.ts';
import { keySuspension, loadHolder } from '../../../services/people/suspensions.ts';
import type { User } from '../../../services/people/users.ts';
import { linearizable } from '../../../services/shared/dependencies.ts';
import { authenticationDisabled, mayTakeOver, requireMayTakeOver } from '../../auth/authorization.ts';
import { checkGrants, formatGrant, grantWarning, ownerOf, parseGrant } from '../../auth/grants.ts';
import { limitedTo } from '../../auth/user-principals.ts';
import { describeKey } from '../../shared/describe-change.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';
import type { PeopleServices } from './people-services.ts';

function apiKeyJson(apiKeys: ApiKeys, key: ApiKey): Json<typeof apiKey> {
  return {
    id: key.id,
    name: key.name,
    role: key.role,
    grants: key.role === 'custom' ? key.grants : undefined,
    creatorId: key.creatorId,
    userId: key.userId,
    holderId: apiKeys.holderIdOf(key),
    application: key.isApplication || undefined,
    status: apiKeys.statusOf(key),
    createdAt: formatTimestamp(key.createdAtMs),
    createdBy: key.createdBy,
    expiresAt: optionalTimestamp(key.expiresAtMs),
    requestsPerMinute: key.requestsPerMinute,
    revokedAt: optionalTimestamp(key.revokedAtMs),
    lastUsedAt: optionalTimestamp(key.lastUsedAtMs),
    managed: key.managedRegion === undefined ? undefined : true,
  };
}

/** Like `apiKeyJson`, and looks up whether the key is suspended. */
export async function checkedKeyJson(stores: PeopleServices, given: ApiKey): Promise<Json<typeof apiKey>> {
  const { apiKeys } = stores;
  if (apiKeys.statusOf(given) !== 'active') return apiKeyJson(apiKeys, given);
  await loadHolder(stores, given);
  // Loading may have given the key its holder.
  const key = apiKeys.isUnbound(given) ? (apiKeys.peek(given.id) ?? given) : given;
  const suspension = keySuspension(stores, key);
  return { ...apiKeyJson(apiKeys, key), ...(suspension !== undefined && { status: 'suspended', suspension }) };
}

export async function checkedKeysJson(stores: PeopleServices, keys: readonly ApiKey[]): Promise<Json<typeof apiKey>[]> {
  return Promise.all(keys.map(async (key) => checkedKeyJson(stores, key)));
}

export function apiKeyHandlers(stores: PeopleServices): Handlers<typeof apiKeyOperations> {
  const { apiKeys, authenticator } = stores;
  const toJson = async (key: ApiKey): Promise<Json<typeof apiKey>> => checkedKeyJson(stores, key);
  return {
    createApiKey: async ({ body }, { options, describeChange }) => {
      // Without this check, anyone could create an admin key while authentication is disabled, and the key would remain
      // valid after authentication is enabled.
      if (!authenticator.isConfigured) throw authenticationDisabled('API keys');
      const { request, holder } = await newKeyOf(stores, body, options);
      const { key, token } = await apiKeys.create(request, options);
      describeKey(describeChange, key);
      return { ...apiKeyJson(apiKeys, key), token, warnings: holder && limitWarnings(stores, key, holder) };
    },
    listApiKeys: async ({ limit, cursor }, { options }) => {
      const { keys, next } = await apiKeys.list({ limit, after: cursor }, options);
      return { apiKeys: await checkedKeysJson(stores, keys), nextCursor: next };
    },
    getApiKey: async ({ id }, { options }) => toJson(await apiKeys.get(id, options)),
    updateApiKey: async (
      { id, body: { expiresAt, requestsPerMinute, application, takeOver } },
      { options, principal, describeChange },
    ) => {
      describeChange(`${apiKeyPrefix}${id}`, { takenOver: takeOver });
      if (takeOver) requireMayTakeOver(principal);
      const old = await apiKeys.get(id, linearizable(options));
      // Extending an expired key, or detaching one from a demoted person, must not revive its invitations.
      if (apiKeys.statusOf(old) === 'expired' || (application && old.role === 'admin')) {
        const issuers = await authenticator.issuersOf(principalIdOf(old));
        if (issuers[0]?.scope !== 'admin') await stores.users.endInvitationsBy([principalIdOf(old)], options);
      }
      let key = application && (await detachKey(stores, old, options));
      if ((application ?? takeOver) && mayTakeOver(principal))
        key = await apiKeys.reassign(id, { createdBy: options.actor?.name ?? '' }, options);
      if (key === undefined || expiresAt !== undefined || requestsPerMinute !== undefined)
        key = await apiKeys.update(id, { expiresAtMs: expiresAt, requestsPerMinute }, options);
      describeKey(describeChange, key);
      return toJson(key);
    },
    revokeApiKey: async ({ id }, { options, describeChange }) => {
      describeChange(`${apiKeyPrefix}${id}`);
      describeKey(describeChange, await apiKeys.revoke(id, options));
    },
  };
}

function limitWarnings({ users }: PeopleServices, key: ApiKey, holder: User): readonly string[] | undefined {
  const role = users.roleOf(holder);
  const accessOf = (one: ApiKey): string => JSON.stringify([one.role, one.grants?.map(parseGrant)]);
  if (role === undefined || accessOf(limitedTo(key, role)) === accessOf(key)) return undefined;
  return [`the key has at most the access of ${describePerson(holder)}, whose role is ${role}`];
}

/** Resolves the person whom the creator ID or the owner grant names. */
async function newKeyOf(
  { owners }: PeopleServices,
  body: Json<typeof newApiKey>,
  options: RequestOptions,
): Promise<{ readonly request: NewApiKey; readonly holder: User | undefined }> {
  const { name, role, grants, creatorId, expiresAt, requestsPerMinute } = body;
  if (looksLikeUser(name))
    throw new ServiceError('invalid', `the name "${name}" looks like a person's; choose one without "user:"`, {
      field: 'name',
    });
  const owner = ownerOf(checkGrants(grants ?? []));
  for (const [i, warning] of (grants ?? []).map(grantWarning).entries())
    if (warning !== undefined) throw new ServiceError('invalid', warning, { field: `grants[${i}]` });
  const holderOf = async (text: string): Promise<User | undefined> =>
    owners.holderFor(text, body.application === true, options);
  const named = creatorId ?? owner ?? name;
  const holder = await holderOf(named);
  if (owner !== undefined && owner !== named && (holder === undefined || (await holderOf(owner))?.id !== holder.id))
    throw new ServiceError('invalid', `creatorId must match the owner in the grants, "${owner}"`, {
      field: 'creatorId',
    });
  if ((role === 'member' || role === 'contributor') && creatorId === undefined && name === anonymousCreatorId) {
    const message = `a ${role} named "${name}" would own every link that has no creator; choose another name or set creatorId`;
    throw new ServiceError('invalid', message, { field: 'creatorId' });
  }
  const ownerId = holder === undefined ? named : creatorIdOf(holder);
  const request = {
    name,
    role: role ?? 'custom',
    grants: grants?.map((text) => {
      const grant = parseGrant(text);
      return grant?.item === 'owner' && grant.value !== ownerId ? formatGrant({ ...grant, value: ownerId }) : text;
    }),
    creatorId: ownerId,
    holderId: holder?.id,
    isApplication: body.application,
    expiresAtMs: expiresAt ?? undefined,
    requestsPerMinute,
  } as const;
  return { request, holder };
}

function optionalTimestamp(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : formatTimestamp(ms);
}

// SPDX-License-Identifier: Apache-2.0
// Implements the operations on API keys.
import type { Json } from '@shortlink/api/operation.ts';
import type { apiKey, apiKeyOperations, newApiKey } from '@shortlink/api/resources/access.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, looksLikeUser } from '@shortlink/common/user-ids.ts';
import { anonymousCreatorId } from '../../../services/links/fields/link-fields.ts';
import { apiKeyPrefix } from '../../../services/people/api-keys.ts';
import type { ApiKey, ApiKeys, NewApiKey } from '../../../services/people/api-keys.ts';
import { isEnabled } from '../../../services/people/directory.ts';
import { describePerson, findPerson, holderFieldsOf, lostAddressWarnings } from '../../../services/people/people.ts';
import { authenticationDisabled } from '../../auth/authorization.ts';
import { checkGrants, grantWarning, ownerOf } from '../../auth/grants.ts';
import { describeKey } from '../../shared/describe-change.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';
import type { PeopleServices } from './people-services.ts';

export function apiKeyJson(apiKeys: ApiKeys, key: ApiKey): Json<typeof apiKey> {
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

export function apiKeyHandlers(stores: PeopleServices): Handlers<typeof apiKeyOperations> {
  const { apiKeys, authenticator } = stores;
  const toJson = (key: ApiKey): Json<typeof apiKey> => apiKeyJson(apiKeys, key);
  return {
    createApiKey: async ({ body }, { options, describeChange, namedPeople }) => {
      // Without this check, anyone could create an admin key while authentication is disabled, and the key would remain
      // valid after authentication is enabled.
      if (!authenticator.isConfigured) throw authenticationDisabled('API keys');
      const request = newKeyOf(body);
      const named = namedPeople?.find((user) => creatorIdOf(user) === request.creatorId);
      const holder = await holderFieldsOf(stores, request.creatorId, named, options);
      const warnings = await successorWarnings(stores, { ...request, ...holder }, options);
      const { key, token } = await apiKeys.create({ ...request, ...holder }, options);
      describeKey(describeChange, key);
      return { ...toJson(key), token, ...(warnings.length > 0 && { warnings }) };
    },
    listApiKeys: async ({ limit, cursor }, { options }) => {
      const { keys, next } = await apiKeys.list({ limit, after: cursor }, options);
      return { apiKeys: keys.map(toJson), nextCursor: next };
    },
    getApiKey: async ({ id }, { options }) => toJson(await apiKeys.get(id, options)),
    updateApiKey: async ({ id, body: { expiresAt, requestsPerMinute, application } }, { options, describeChange }) => {
      describeChange(`${apiKeyPrefix}${id}`);
      const key = await apiKeys.update(
        id,
        { expiresAtMs: expiresAt, requestsPerMinute, isApplication: application },
        options,
      );
      describeKey(describeChange, key);
      return toJson(key);
    },
    revokeApiKey: async ({ id }, { options, describeChange }) => {
      describeChange(`${apiKeyPrefix}${id}`);
      describeKey(describeChange, await apiKeys.revoke(id, options));
    },
  };
}

/** Describes what a person's new key would share with their predecessor or successor at an address. */
async function successorWarnings(
  stores: PeopleServices,
  { creatorId, holderId, isApplication }: NewApiKey,
  options: RequestOptions,
): Promise<readonly string[]> {
  if (holderId === undefined || isApplication === true) return [];
  const { apiKeys } = stores;
  // A predecessor may know any application key, because a stored one need not name its person.
  const others = (await apiKeys.listWritingAs(creatorId, options)).filter(
    (key) => apiKeys.holderIdOf(key) !== holderId,
  );
  const holder = await findPerson(stores, holderId, options);
  const offboarded =
    holder === undefined || isEnabled(holder)
      ? []
      : [`this gives the access of ${describePerson(holder)}, who has been offboarded; for a successor, revoke it`];
  return [...others.map(sharingWarning), ...lostAddressWarnings(holder), ...offboarded];
}

function sharingWarning({ name, id, creatorId }: ApiKey): string {
  return `the API key ${name} (${id}) shares the links and teams of ${creatorId}; revoke or replace it if another person knows it`;
}

function newKeyOf(body: Json<typeof newApiKey>): NewApiKey {
  const { name, role, grants, creatorId, expiresAt, requestsPerMinute } = body;
  if (looksLikeUser(name))
    throw new ServiceError('invalid', `the name "${name}" looks like a person's; choose one without "user:"`, {
      field: 'name',
    });
  const owner = ownerOf(checkGrants(grants ?? []));
  for (const [i, warning] of (grants ?? []).map(grantWarning).entries())
    if (warning !== undefined) throw new ServiceError('invalid', warning, { field: `grants[${i}]` });
  if (owner !== undefined && creatorId !== undefined && creatorId !== owner)
    throw new ServiceError('invalid', `creatorId must match the owner in the grants, "${owner}"`, {
      field: 'creatorId',
    });
  if ((role === 'member' || role === 'contributor') && creatorId === undefined && name === anonymousCreatorId) {
    const message = `a ${role} named "${name}" would own every link that has no creator; choose another name or set creatorId`;
    throw new ServiceError('invalid', message, { field: 'creatorId' });
  }
  return {
    name,
    role: role ?? 'custom',
    grants,
    creatorId: creatorId ?? owner ?? name,
    isApplication: body.application,
    expiresAtMs: expiresAt ?? undefined,
    requestsPerMinute,
  };
}

function optionalTimestamp(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : formatTimestamp(ms);
}

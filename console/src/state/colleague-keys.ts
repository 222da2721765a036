// SPDX-License-Identifier: Apache-2.0
// Finds the API keys of people who sign in without an identity provider.
import type { Api } from '@shortlink/client';
import { api } from './api.ts';

export type Colleague = Api.ApiKey & { readonly role: Exclude<Api.ApiKey['role'], 'custom'> };

export const emailAddress = /^[^\s@<>,;:]+@[^\s@<>,;:]+$/;

export function isColleague(key: Api.ApiKey): key is Colleague {
  return key.role !== 'custom' && emailAddress.test(key.creatorId);
}

/** Includes expired keys, which can be extended. */
export async function unrevokedKeys(options?: { signal: AbortSignal }): Promise<readonly Api.ApiKey[]> {
  const keys: Api.ApiKey[] = [];
  let cursor: string | undefined;
  do {
    const page = await api.listApiKeys({ cursor, limit: 1000 }, options);
    keys.push(...page.apiKeys.filter(({ status }) => status !== 'revoked'));
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return keys.toSorted((a, b) => a.name.localeCompare(b.name));
}

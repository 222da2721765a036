// SPDX-License-Identifier: Apache-2.0
// A test API with typed clients for each way in which a person gets access.
import { randomUUID } from 'node:crypto';
import { apiMethods } from '@shortlink/client/api-client.ts';
import type { Methods } from '@shortlink/client/api.gen.ts';
import { errorOf, ShortlinkError } from '@shortlink/client/errors.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { onTestFinished } from 'vitest';
import type { Claims } from '../../ports/identity-provider.ts';
import { migrateKeys } from '../../services/people/key-migration.ts';
import { listedAt, nextIdAt } from '../../services/people/people.ts';
import { profileOf } from '../../services/people/profiles.ts';
import { signIn } from '../../services/people/provider-sign-in.ts';
import { adminToken, startApi, userPolicy } from './api-fixture.ts';
import { checkResponse } from './check-response.ts';

export const dayMs = 86_400_000;
export const email = 'ann@example.com';
export type People = Awaited<ReturnType<typeof startPeople>>;

/** Returns a client that keeps its cookie, and never retries. */
export function clientOf(origin: string, given: Readonly<Record<string, string>>): Methods {
  const own: Record<string, string> = { 'x-shortlink-session': '1', ...given };
  return apiMethods(async ({ path, headers, ...init }) => {
    const response = await fetch(origin + path, { ...init, signal: null, headers: { ...headers, ...own } });
    const cookie = response.headers.get('set-cookie')?.split(';')[0];
    if (cookie !== undefined) own['cookie'] = cookie;
    if (!response.ok) throw await errorOf(response);
    if (response.status === 204) return undefined;
    const body: unknown = await response.json();
    checkResponse(init.method, path, body);
    return body;
  });
}

/** Returns 200 for any success. */
export async function statusOf(request: Promise<unknown>): Promise<unknown> {
  return request.then(
    () => 200,
    (error: unknown) => (error instanceof ShortlinkError ? error.status : error),
  );
}

export async function rolesOf(...clients: readonly Methods[]): Promise<unknown[]> {
  const requests = clients.map(async (client) => client.getSession());
  return Promise.all(
    requests.map(async (request) =>
      request.then(
        ({ role }) => role,
        async () => statusOf(request),
      ),
    ),
  );
}

export async function startPeople(options: Parameters<typeof startApi>[0] = {}) {
  const api = await startApi({ eventsKeepMs: 90 * dayMs, ...options });
  onTestFinished(async () => api.server.close());
  api.shards.nowMs = Math.max(Date.now(), options.restartedShards?.nowMs ?? 0);
  const policy = { ...userPolicy, ...options.userOptions, groupsClaim: 'groups' };
  const browser = (headers: Readonly<Record<string, string>> = {}): Methods => clientOf(api.origin, headers);
  const using = ({ token }: { readonly token?: string }): Methods => browser({ authorization: `Bearer ${token}` });
  const admin = using({ token: adminToken });
  return {
    api,
    admin,
    browser,
    using,
    /** The ID of the first person at the address. In recorded rows, they have `earlierId`. */
    id: api.users.idOfAddress(email, 1),
    earlierId: api.users.idOfAddress(email),
    invite: async (role: Role = 'member') => admin.inviteUser({ body: { email, name: 'Ann', role } }),
    accept: async ({ token }: { readonly token: string }, retryKey: string = randomUUID(), client = browser()) => {
      await client.acceptInvitation({ body: { token, retryKey } });
      return client;
    },
    /** Stores a key whose creator ID is the address, as only earlier releases create it, and migrates it. */
    addPerson: async (role: Role = 'member') => {
      const call = { deadlineMs: Infinity };
      const [holder] = await listedAt(api, [email], call);
      const holderId = holder?.id ?? (await nextIdAt(api, email, call));
      const { key, token } = await api.apiKeys.create({ name: 'Ann', role, creatorId: email, holderId }, call);
      await migrateKeys(api, () => call);
      return { ...key, token };
    },
    singleSignOn: async (changes: Claims = {}, subject = 'ann') => {
      const claims = { email, email_verified: true, groups: ['members'], ...changes };
      const identity = { issuer: policy.issuer, subject, claims, userInfo: async () => ({}) };
      const { token } = await signIn(api, await profileOf(identity, policy), Infinity);
      return browser({ cookie: `shortlink-session=${token}` });
    },
    read: async ({ token }: { readonly token: string }) => statusOf(browser().readSharedReport({ body: { token } })),
  };
}

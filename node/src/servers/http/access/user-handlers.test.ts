// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { CreatedPersonalKey, User } from '@shortlink/client/api.gen.ts';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { maxPersonalKeys } from '../../../services/people/api-keys.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { freshMs } from '../../../services/people/record-cache.ts';
import { maxSessionsPerParent } from '../../../services/people/sessions.ts';
import { Teams } from '../../../services/people/teams.ts';
import { Users } from '../../../services/people/users.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, startApi, userPolicy } from '../../testing/api-fixture.ts';
import type { ApiFixture, RequestOptions } from '../../testing/api-fixture.ts';
import { signedIn } from '../../testing/signed-in.ts';

const admin = { token: adminToken };
const keys = '/api/v1/personal-keys';
const dayMs = 86_400_000;
let api: ApiFixture;
let ann: Awaited<ReturnType<typeof signedIn>>;
beforeEach(async () => {
  api = await startApi({ eventsKeepMs: dayMs });
  api.shards.nowMs = Date.now();
  ann = await signedIn(api, 'ann', ['members']);
});
afterEach(async () => api.server.close());

async function createKey(name = 'laptop', as = ann.session): Promise<CreatedPersonalKey> {
  return (await api.request('POST', keys, { ...as, body: { name } })).body as CreatedPersonalKey;
}

async function issueToken(as: RequestOptions) {
  return api.request('POST', '/api/v1/tokens', { ...as, body: { grants: [`read owner=user:${ann.id}`] } });
}

async function statuses(...credentials: readonly RequestOptions[]): Promise<number[]> {
  return Promise.all(credentials.map(async (one) => (await api.request('GET', '/api/v1/session', one)).status));
}

describe('users', () => {
  test('only admins can list users, but any caller can look up user names unless it uses a signed token', async () => {
    const { body } = await api.request('GET', '/api/v1/users', admin);
    expect(body).toMatchObject({ users: [{ id: ann.id, name: 'ann', role: 'member', disabled: false }] });
    for (const path of ['', `/${ann.id}`])
      expect((await api.request('GET', `/api/v1/users${path}`, ann.session)).status).toBe(403);
    const names = `/api/v1/users:names?id=${ann.id}&id=${'0'.repeat(24)}`;
    const bob = await signedIn(api, 'bob', ['viewers']);
    expect((await api.request('GET', names, bob.session)).body).toEqual({ users: [{ id: ann.id, name: 'ann' }] });
    const signed = (await issueToken(admin)).body as { token: string };
    expect((await api.request('GET', names, signed)).status).toBe(403);
  });

  test('an address is listed as unverified only if it selects nobody', async () => {
    const email = 'eve@example.com';
    const profile = { issuer: userPolicy.issuer, name: 'Eve', groups: ['members'], email };
    const options = api.users.newCall();
    const owner = await api.users.record({ ...profile, subject: 'eve', verifiedAddress: email }, options);
    await api.users.record({ ...profile, subject: 'eve', isEmailUnverified: true }, options);
    const claimant = await api.users.record({ ...profile, subject: 'fin', isEmailUnverified: true }, options);

    for (const path of ['/api/v1/users', '/api/v1/users:colleagues']) {
      const { users } = (await api.request('GET', path, admin)).body as { users: User[] };
      expect(users.filter((user) => user.emailUnverified).map(({ id }) => id)).toEqual([claimant.id]);
    }
    const body = { name: 'laptop', role: 'member', creatorId: `person:${email}` };
    const key = await api.request('POST', '/api/v1/api-keys', { ...admin, body });
    expect(key.body).toMatchObject({ creatorId: `user:${owner.id}` });
  });

  test.for([
    ['enabled', 'PATCH', { disabled: false }],
    ['deleted', 'DELETE', undefined],
  ] as const)(
    'a new account at the address of a disabled user is denied until they are %s',
    async ([, method, body]) => {
      const profile = { issuer: userPolicy.issuer, subject: 'new', name: 'Ann', groups: ['members'] };
      const signInAgain = async () => signIn(api, { ...profile, email: 'Ann@example.com' }, 5000);
      const path = `/api/v1/users/${ann.id}`;
      await api.request('PATCH', path, { ...admin, body: { disabled: true } });
      await expect(signInAgain()).rejects.toThrow('An earlier account with your address is disabled');
      await api.request(method, path, { ...admin, body });
      expect((await signInAgain()).user).toMatchObject({ subject: 'new', disabled: false });
    },
  );

  test('the denied first sign-in of a disabled guest names them for the audit log', async () => {
    const email = 'guest@example.com';
    const { body } = await api.request('POST', '/api/v1/users', { ...admin, body: { email, role: 'member' } });
    const { userId } = body as { userId: string };
    await api.request('PATCH', `/api/v1/users/${userId}`, { ...admin, body: { disabled: true } });
    const profile = { issuer: userPolicy.issuer, subject: 'guest', name: 'Guest', groups: ['members'], email };
    await expect(signIn(api, profile, 5000)).rejects.toMatchObject({ kind: 'denied', user: `user:${userId}` });
  });

  test('disabling someone who has only claimed an address does not lock out its owner', async () => {
    const profile = { issuer: userPolicy.issuer, name: 'Eve', groups: ['members'], email: 'eve@example.com' };
    const claimant = await signIn(api, { ...profile, subject: 'fin', isEmailUnverified: true }, 5000);
    await api.users.setDisabled(claimant.user.id, true, api.users.newCall());
    expect((await signIn(api, { ...profile, subject: 'eve' }, 5000)).user).toMatchObject({ disabled: false });
  });

  test.each(['disabling', 'deleting'])(
    "%s a user permanently revokes all of that user's credentials",
    async (action) => {
      const key = { token: (await createKey()).token };
      const signed = (await issueToken(key)).body as { token: string };
      const bob = await signedIn(api, 'bob', ['members']);
      const all = [ann.session, key, signed, bob.session];
      expect(await statuses(...all)).toEqual([200, 200, 200, 200]);
      const path = `/api/v1/users/${ann.id}`;
      if (action === 'deleting') await api.request('DELETE', path, admin);
      else await api.request('PATCH', path, { ...admin, body: { disabled: true } });
      expect(await statuses(...all)).toEqual([401, 401, 401, 200]);
      const enabled = await api.request('PATCH', path, { ...admin, body: { disabled: false } });
      expect(enabled.status).toBe(action === 'deleting' ? 404 : 200);
      const again = await signedIn(api, 'ann', ['members']);
      expect(await statuses(...all, again.session)).toEqual([401, 401, 401, 200, 200]);
    },
  );

  test("a disabled user's credentials are rejected, and they stay invalid after the user is enabled again", async () => {
    const all = [ann.session, { token: (await createKey()).token }];
    await api.users.setDisabled(ann.id, true, { deadlineMs: Infinity });
    expect(await statuses(...all)).toEqual([401, 401]);
    await api.request('PATCH', `/api/v1/users/${ann.id}`, { ...admin, body: { disabled: false } });
    expect(await statuses(...all)).toEqual([401, 401]);
  });

  test('a personal key that is created while its user is being deleted stays invalid after a new sign-in', async () => {
    await api.request('DELETE', `/api/v1/users/${ann.id}`, admin);
    const late = { name: 'late', creatorId: `user:${ann.id}` };
    const { token } = await api.apiKeys.createPersonal(ann, late, { deadlineMs: Infinity });
    await signedIn(api, 'ann', ['members']);
    expect(await statuses({ token })).toEqual([401]);
  });

  test('a sign-in is audited under the user’s ID', async () => {
    const { body } = await api.request('GET', '/api/v1/events?type=session.created', admin);
    expect(body).toMatchObject({ events: [{ type: 'session.created', actor: `user:${ann.id}`, subject: 'oidc' }] });
  });

  test('admins cannot disable or delete themselves', async () => {
    const { id, session } = await signedIn(api, 'root', ['admins']);
    expect((await api.request('PATCH', `/api/v1/users/${id}`, { ...session, body: { disabled: true } })).status).toBe(
      412,
    );
    expect((await api.request('DELETE', `/api/v1/users/${id}`, session)).status).toBe(412);
  });

  test('the default role applies only to users of the current issuer who have no group with a role', () => {
    const users = new Users(fakeDependencies(api.shards), {
      ...userPolicy,
      roles: ['cn=a = viewer'],
      defaultRole: 'member',
    });
    const profile = { issuer: userPolicy.issuer, subject: 's', name: 'n', groups: [] };
    expect(users.roleOf(profile)).toBe('member');
    expect(users.roleOf({ ...profile, groups: ['cn=a'] })).toBe('viewer');
    expect(users.roleOf({ ...profile, issuer: 'https://former.example.com' })).toBeUndefined();
  });

  test('a group that is an email address matches in any letter case, unlike other groups', async () => {
    const roles = ['ann@example.com=admin', 'kim@example.com=admin', 'staff=editor'];
    const users = new Users(fakeDependencies(api.shards), { ...userPolicy, roles });
    const roleOf = (group: string) =>
      users.roleOf({ issuer: userPolicy.issuer, subject: 's', name: 'n', groups: [group] });
    // The Kelvin sign becomes "k" in lower case.
    expect(['Ann@Example.com', 'Staff', '\u212Aim@example.com'].map(roleOf)).toEqual(['admin', undefined, undefined]);
    await api.request('PUT', '/api/v1/teams/sales', { ...admin, body: { groups: ['bob@example.com'] } });
    const { session } = await signedIn(api, 'bob', ['members', 'Bob@Example.com']);
    expect(await statuses({ ...session, headers: { ...session.headers, 'x-shortlink-team': 'sales' } })).toEqual([200]);
  });

  test('existing users lose their role if oidc.emailDomains excludes their email address', () => {
    const users = new Users(fakeDependencies(api.shards), { ...userPolicy, emailDomains: ['@Example.com'] });
    const profile = { issuer: userPolicy.issuer, subject: 's', name: 'n', groups: ['members'] };
    const email = 'ann@example.COM';
    expect(users.roleOf({ ...profile, email })).toBe('member');
    for (const other of [{}, { email: 'ann@other.example' }, { email, isEmailUnverified: true }])
      expect(users.roleOf({ ...profile, ...other })).toBeUndefined();
  });
});

describe('a personal key', () => {
  test("acts as its user regardless of the key's name, and always has the user's current role", async () => {
    const { token } = await createKey('bob');
    const link = await api.request('POST', '/api/v1/links', { token, body: { url: 'https://example.com/' } });
    expect(link.body).toMatchObject({ creatorId: `user:${ann.id}` });
    await signedIn(api, 'ann', ['viewers']);
    expect((await api.request('GET', '/api/v1/session', { token })).body).toMatchObject({
      name: 'ann',
      role: 'viewer',
    });
  });

  test('is suspended if its user has not signed in within the grace period, and works again after a sign-in', async () => {
    const { token } = await createKey();
    api.shards.nowMs += userPolicy.keyGraceDays * dayMs - 1;
    expect(await statuses({ token })).toEqual([200]);
    api.shards.nowMs += 1;
    expect(await statuses({ token })).toEqual([401]);
    await signedIn(api, 'ann', ['members']);
    expect(await statuses({ token })).toEqual([200]);
  });

  test('can be created only from a single sign-on session', async () => {
    const { token } = await createKey();
    const marker = { 'x-shortlink-session': '1' };
    const { headers } = await api.request('POST', '/api/v1/session', { headers: marker, body: { token } });
    const ofKey = { token: undefined, headers: { ...marker, cookie: headers.get('set-cookie')?.split(';')[0] ?? '' } };
    for (const as of [admin, { token }, ofKey]) expect(await createKey('more', as)).toMatchObject({ status: 403 });
    expect((await issueToken(ann.session)).status).toBe(403);
  });

  test('is visible to its user and to admins, but not to other users', async () => {
    const { id, token } = await createKey();
    const bob = await signedIn(api, 'bob', ['editors']);
    expect((await api.request('GET', keys, bob.session)).body).toEqual({ personalKeys: [] });
    expect((await api.request('DELETE', `${keys}/${id}`, bob.session)).status).toBe(404);
    expect((await api.request('GET', '/api/v1/api-keys', admin)).body).toMatchObject({
      apiKeys: [{ id, userId: ann.id }],
    });
    expect((await api.request('GET', keys, { token })).body).toMatchObject({ personalKeys: [{ id, name: 'laptop' }] });
    expect((await api.request('DELETE', `${keys}/${id}`, ann.session)).status).toBe(204);
    expect(await statuses({ token })).toEqual([401]);
  });

  test('is not reactivated by a retry of its create request after revocation, nor are its signed tokens', async () => {
    const request = { name: 'laptop', creatorId: `user:${ann.id}` };
    const create = async () =>
      api.apiKeys.createPersonal(ann, request, { deadlineMs: Infinity, idempotencyKey: 'setup' });
    const { key, token } = await create();
    const signed = (await issueToken({ token })).body as { token: string };
    expect(await statuses(signed)).toEqual([200]);
    await api.request('DELETE', `${keys}/${key.id}`, ann.session);
    await create();
    expect(await statuses({ token }, signed)).toEqual([401, 401]);
  });

  test('can create links for a team, and stops working once its user has left that team', async () => {
    const create = async () => api.request('POST', keys, { ...ann.session, body: { name: 'ci', team: 'sales' } });
    expect((await create()).status).toBe(403);
    for (const name of ['sales', 'other'])
      await api.request('PUT', `/api/v1/teams/${name}`, { ...admin, body: { groups: ['members'] } });
    const key = { token: ((await create()).body as CreatedPersonalKey).token };
    const link = await api.request('POST', '/api/v1/links', { ...key, body: { url: 'https://example.com/' } });
    expect(link.body).toMatchObject({ creatorId: 'team:sales' });
    const issued = await api.request('POST', '/api/v1/tokens', { ...key, body: { grants: ['read owner=team:sales'] } });
    const all = [key, issued.body as { token: string }];
    expect(await statuses(...all, { ...key, headers: { 'x-shortlink-team': 'other' } })).toEqual([200, 200, 403]);

    // Another node changes the team, so this node notices the change only when its cache expires.
    const elsewhere = new Teams({ ...fakeDependencies(api.shards), random: new SystemRandom() });
    await elsewhere.put(
      { name: 'sales', groups: [], members: [] },
      { deadlineMs: Infinity, checkNew: async () => undefined },
    );
    api.shards.nowMs += freshMs;
    expect(await statuses(...all, ann.session)).toEqual([401, 401, 200]);
  });

  test('can list and revoke only itself if it is bound to a team', async () => {
    await api.request('PUT', '/api/v1/teams/sales', { ...admin, body: { groups: ['members'] } });
    const created = await api.request('POST', keys, { ...ann.session, body: { name: 'ci', team: 'sales' } });
    const bound = created.body as CreatedPersonalKey;
    const other = await createKey();
    const listed = async (as: RequestOptions) => (await api.request('GET', keys, as)).body;
    const headers = { 'x-shortlink-team': 'sales' };
    expect(await listed({ token: other.token, headers })).toMatchObject({ personalKeys: [{}, {}] });
    for (const as of [{ token: bound.token }, { token: bound.token, headers }]) {
      expect(await listed(as)).toMatchObject({ personalKeys: [{ id: bound.id }] });
      expect((await api.request('DELETE', `${keys}/${other.id}`, as)).status).toBe(404);
    }
    expect((await api.request('DELETE', `${keys}/${bound.id}`, { token: bound.token })).status).toBe(204);
    expect(await statuses({ token: bound.token }, { token: other.token })).toEqual([401, 200]);
  });

  test('cannot be created once its user has reached the key limit, even by concurrent requests', async () => {
    for (let i = 0; i < maxPersonalKeys; i++) await createKey();
    expect(await Promise.all([createKey(), createKey()])).toMatchObject([{ status: 412 }, { status: 412 }]);
    expect(await api.apiKeys.listPersonal(ann, { deadlineMs: Infinity })).toHaveLength(maxPersonalKeys);
  });
});

test('if a sign-in exceeds the session limit, the oldest session of the same user or token is revoked', async () => {
  const ofToken = async () =>
    api.sessions.create({ id: 'admin-token', token: adminToken, role: 'admin' }, { deadlineMs: Infinity });
  const oldest = await ofToken();
  const second = await ofToken();
  for (let i = 1; i < maxSessionsPerParent; i++) await ofToken();
  for (const { token } of [oldest, second]) await api.sessions.load(token);
  expect([oldest, second].map(({ token }) => api.sessions.verify(token) !== undefined)).toEqual([false, true]);
  for (let i = 1; i < maxSessionsPerParent; i++) await signedIn(api, 'ann', ['members']);
  expect(await statuses(ann.session)).toEqual([200]);
  const newest = await signedIn(api, 'ann', ['members']);
  expect(await statuses(ann.session, newest.session)).toEqual([401, 200]);
});

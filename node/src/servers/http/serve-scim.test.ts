// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// The requests have the forms in the documentation of Okta, Entra ID and OneLogin, and in the source code of Pocket ID
// and authentik.
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { signIn } from '../../services/people/provider-sign-in.ts';
import { freshMs } from '../../services/people/record-cache.ts';
import { ScimUsers } from '../../services/people/scim-users.ts';
import { Users } from '../../services/people/users.ts';
import { fakeDependencies } from '../../services/testing/fake-shards.ts';
import { adminToken, apiToken, startApi, userPolicy } from '../testing/api-fixture.ts';
import type { ApiFixture, RequestOptions } from '../testing/api-fixture.ts';
import { providerUser, storeRecorded } from '../testing/recorded-people.ts';
import { signedIn } from '../testing/signed-in.ts';
import type { SingleSignOn } from './access/sign-in-handlers.ts';
import { userSchema } from './scim/schemas.ts';

const admin = { token: adminToken };
const options = { deadlineMs: Infinity };
const singleSignOn = { publicUrl: 'https://links.example.com' } as SingleSignOn;
let api: ApiFixture;
beforeEach(async () => {
  api = await startApi({ eventsKeepMs: 86_400_000, singleSignOn });
  api.shards.nowMs = Date.now();
});
afterEach(async () => api.server.close());

async function scim(method: string, path: string, body?: unknown, token = adminToken) {
  const headers = { 'content-type': 'application/scim+json; charset=utf-8' };
  const response = await api.request(method, `/scim/v2${path}`, { token, headers, body });
  return { ...response, body: response.body as Readonly<Record<string, unknown>> };
}

/** Returns the path of the new SCIM user. `signedIn` uses a person's name as their subject. */
async function provision(externalId: string, more = {}): Promise<string> {
  const { body } = await scim('POST', '/Users', { userName: `${externalId}@example.com`, externalId, ...more });
  return `/Users/${body['id'] as string}`;
}

const patch = async (path: string, ...Operations: readonly object[]) => scim('PATCH', path, { Operations });
const setActive = async (path: string, active: boolean) => patch(path, { op: 'replace', value: { active } });
const find = async (filter: string) => (await scim('GET', `/Users?filter=${encodeURIComponent(filter)}`)).body;
const signInAs = async (name: string) => signedIn(api, name, ['members']);

async function statuses(...credentials: readonly RequestOptions[]): Promise<number[]> {
  return Promise.all(credentials.map(async (one) => (await api.request('GET', '/api/v1/session', one)).status));
}

test('Okta can find, create, replace and page through users, and its password is discarded', async () => {
  const query = '/Users?filter=userName%20eq%20%22Ann%40example.com%22&startIndex=1&count=100';
  expect((await scim('GET', query)).body).toMatchObject({ totalResults: 0, itemsPerPage: 0, Resources: [] });
  const emails = [{ primary: true, value: 'ann@example.com', type: 'work' }];
  const user = {
    schemas: [userSchema.id],
    userName: 'ann@example.com',
    name: { givenName: 'Ann' },
    emails,
    active: true,
  };
  const request = { ...user, externalId: '00u1', locale: 'en-GB', groups: [], password: 'secret' };
  const { status, headers, body } = await scim('POST', '/Users', request);
  const path = `/Users/${body['id'] as string}`;
  expect([status, headers.get('content-type')]).toEqual([201, 'application/scim+json']);
  expect(headers.get('location')).toBe(`https://links.example.com/scim/v2${path}`);
  expect(body).toEqual({ ...user, externalId: '00u1', id: body['id'], meta: expect.any(Object) });
  expect((await scim('GET', query)).body).toMatchObject({ totalResults: 1, Resources: [body] });
  const replacement = { ...user, id: body['id'], name: { familyName: 'Lee' }, active: false, meta: {} };
  expect((await scim('PUT', path, replacement)).body).toEqual({
    ...replacement,
    externalId: '00u1',
    meta: expect.any(Object),
  });
  await expect(signInAs('00u1')).rejects.toThrow('deactivated');
  await provision('00u2');
  const page = await scim('GET', '/Users?startIndex=2&count=100');
  expect(page.body).toMatchObject({ totalResults: 2, startIndex: 2, itemsPerPage: 1 });
});

test('Entra ID can patch with capitalized operations, quoted booleans, filters and unknown attributes', async () => {
  const enterprise = 'urn:ietf:params:scim:schemas:extension:enterprise:2.0:User';
  const path = await provision('o1', { roles: [], title: null, [enterprise]: { department: 'Sales' } });
  await patch(
    path,
    { op: 'Add', path: 'emails[type eq "work"].value', value: 'old@example.com' },
    { op: 'Add', path: 'emails[type eq "other"].Value', value: 'home@example.org' },
    { op: 'Replace', path: 'emails[type eq "work"].value', value: 'new@example.com' },
    { op: 'Remove', path: 'emails[type eq "other"]' },
    { op: 'Add', path: 'phoneNumbers[type eq "mobile"].value', value: '1' },
    { op: 'Add', path: `${enterprise}:manager`, value: 'o2' },
    { op: 'Replace', path: 'name.familyName', value: 'Lee' },
    { op: 'replace', value: { 'name.givenName': 'Ann', userName: 'lee@example.com' } },
    { op: 'Replace', path: 'active', value: 'False' },
  );
  expect(await find('emails[type eq "work"].value eq "new@example.com" and externalId eq "o1"')).toMatchObject({
    Resources: [
      {
        userName: 'lee@example.com',
        name: { familyName: 'Lee', givenName: 'Ann' },
        emails: [{ type: 'work', value: 'new@example.com' }],
        active: false,
      },
    ],
  });
  expect(await find('externalId eq "O1"')).toMatchObject({ totalResults: 0 });
  const { body } = await scim('GET', `${path}?attributes=name.givenName`);
  expect(body).toEqual({ schemas: [userSchema.id], id: body['id'], name: { givenName: 'Ann' } });
});

test('Pocket ID can list, create, replace and delete groups, which grant nothing', async () => {
  const list = async () => (await scim('GET', '/Groups?count=1000&startIndex=1')).body;
  expect(await list()).toMatchObject({ totalResults: 0, Resources: [] });
  const { session } = await signInAs('ann');
  const members = [{ value: (await provision('ann')).slice('/Users/'.length) }];
  const created = await scim('POST', '/Groups', { externalId: 'g1', displayName: 'admins', members });
  const path = `/Groups/${created.body['id'] as string}`;
  expect(await list()).toMatchObject({ Resources: [{ externalId: 'g1', meta: { lastModified: expect.any(String) } }] });
  expect([created.status, (await api.request('GET', '/api/v1/users', session)).status]).toEqual([201, 403]);
  expect((await scim('PUT', path, { externalId: 'g1', displayName: 'staff', members })).body['displayName']).toBe(
    'staff',
  );
  expect([(await scim('DELETE', path)).status, (await scim('DELETE', path)).status]).toEqual([204, 404]);
  expect((await scim('POST', '/Groups', { externalId: 'g2' })).status).toBe(400);
});

test('authentik can discover users without an address, and patch groups in chunks of the advertised size', async () => {
  await provision('outpost', { name: { formatted: 'Outpost', familyName: ' ' }, emails: [], photos: [] });
  expect((await scim('GET', '/Users')).body).toMatchObject({ Resources: [{ emails: [] }] });
  const { id } = (await scim('POST', '/Groups', { displayName: 'staff', externalId: 'g1' })).body;
  const path = `/Groups/${id as string}`;
  const { maxOperations } = (await scim('GET', '/ServiceProviderConfig')).body['bulk'] as { maxOperations: number };
  const additions = Array.from({ length: maxOperations }, () => ({
    op: 'add',
    path: 'members',
    value: [{ value: 'a' }],
  }));
  expect((await patch(path, ...additions)).status).toBe(200);
  expect((await patch(path, { op: 'remove', path: 'members', value: [{ value: 'a' }] })).status).toBe(200);
  await patch(path, { op: 'replace', value: { id, displayName: 'crew', externalId: 'g1' } });
  expect((await scim('GET', path)).body).toMatchObject({ id, displayName: 'crew' });
  expect((await scim('GET', '/Groups?filter=displayName+eq+%22Crew%22')).body).toMatchObject({ Resources: [{ id }] });
  const search = async (body: object) => (await scim('POST', '/.search', body)).body['Resources'];
  expect(await search({ attributes: ['displayName'] })).toMatchObject([{}, { displayName: 'crew' }]);
  expect(await search({ filter: 'userName eq "outpost@example.com"' })).toHaveLength(1);
});

test('OneLogin can create a user once its template has an externalId', async () => {
  const template = {
    schemas: ['urn:scim:schemas:core:1.0'],
    userName: 'ann',
    name: { givenName: 'Ann', formatted: '' },
  };
  expect((await scim('POST', '/Users', template)).body['detail']).toContain('externalId is required');
  expect((await scim('POST', '/Users', { ...template, externalId: '35666371' })).status).toBe(201);
});

describe('a deactivation', () => {
  test.each([
    ['an operation without a path', async (path: string) => setActive(path, false)],
    [
      'a qualified path',
      async (path: string) => patch(path, { op: 'add', path: `${userSchema.id}:Active`, value: false }),
    ],
    ['DELETE', async (path: string) => scim('DELETE', path)],
  ])('by %s permanently revokes the credentials of that person only', async (title, deactivate) => {
    const ann = await signInAs('ann');
    const bob = await signInAs('bob');
    const key = await api.request('POST', '/api/v1/personal-keys', { ...ann.session, body: { name: 'laptop' } });
    const all = [ann.session, { token: (key.body as { token: string }).token }, bob.session];
    await provision('bob');
    const path = await provision('ann', { userName: 'bob', emails: [{ value: 'bob@example.com' }] });
    expect(await statuses(...all)).toEqual([200, 200, 200]);
    await deactivate(path);
    expect(await statuses(...all)).toEqual([401, 401, 200]);
    await expect(signInAs('ann')).rejects.toThrow('deactivated');
    await (title === 'DELETE' ? provision('ann') : setActive(path, true));
    expect(await statuses(...all, (await signInAs('ann')).session)).toEqual([401, 401, 200, 200]);
  });

  test('holds if it arrives before the first sign-in, and through later changes of other attributes', async () => {
    const path = await provision('ann', { active: false });
    await patch(path, { op: 'replace', path: 'userName', value: 'former' });
    await scim('PUT', path, { userName: 'former' });
    await expect(signInAs('ann')).rejects.toThrow('deactivated');
    expect((await api.request('GET', '/api/v1/users', admin)).body).toEqual({ users: [] });
  });

  test('rejects credentials even if deleting them fails, and a reactivation does not revive them', async () => {
    const { session } = await signInAs('ann');
    const path = await provision('ann');
    vi.spyOn(api.sessions, 'deleteAll').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
    expect((await setActive(path, false)).status).toBe(503);
    api.shards.nowMs += freshMs;
    expect(await statuses(session)).toEqual([401]);
    await setActive(path, true);
    api.shards.nowMs += freshMs;
    expect(await statuses(session)).toEqual([401]);
  });

  test('and an administrator’s disabling cannot undo each other', async () => {
    const { id } = await signInAs('ann');
    const path = await provision('ann');
    const user = `/api/v1/users/${id}`;
    await api.request('PATCH', user, { ...admin, body: { disabled: true } });
    await setActive(path, false);
    expect((await api.request('GET', '/api/v1/users', admin)).body).toMatchObject({ users: [{ deactivated: true }] });
    expect((await api.request('PATCH', user, { ...admin, body: { disabled: false } })).status).toBe(412);
    await setActive(path, true);
    await expect(signInAs('ann')).rejects.toThrow('disabled');
    await setActive(path, false);
    await api.request('DELETE', user, admin);
    await expect(signInAs('ann')).rejects.toThrow('deactivated');
  });

  test.each([
    ['userName', { userName: 'Ann@example.com' }],
    ['emails', { userName: 'alee', emails: [{ value: 'other@example.com' }, { value: 'ANN@example.com' }] }],
  ])('is not confirmed by any method if a wrong externalId leaves the person in %s their access', async (_, names) => {
    const { id } = await signInAs('ann');
    const failure = { status: 412, body: { detail: expect.stringContaining('still has access') } };
    expect(await scim('POST', '/Users', { ...names, externalId: 'nickname', active: false })).toMatchObject(failure);
    const path = await provision('nickname', names);
    const before = (await scim('GET', path)).body;
    api.shards.nowMs += 1000;
    expect(await setActive(path, false)).toMatchObject(failure);
    expect(await scim('PUT', path, { userName: 'renamed', active: false })).toMatchObject(failure);
    expect(await scim('DELETE', path)).toMatchObject(failure);
    // Pocket ID retries only if lastModified has not advanced.
    expect((await scim('GET', path)).body).toEqual({ ...before, active: true });
    for (const filter of ['', 'active eq true', 'externalId eq "nickname"'])
      expect(await find(filter)).toMatchObject({ Resources: [{ active: true }] });
    await api.request('PATCH', `/api/v1/users/${id}`, { ...admin, body: { disabled: true } });
    expect(await find('')).toMatchObject({ Resources: [{ active: false }] });
    expect((await scim('DELETE', path)).status).toBe(204);
  });

  test('with a wrong externalId is withdrawn when the person signs in, and takes effect once that is corrected', async () => {
    const path = await provision('nickname', { userName: 'ann@example.com', active: false });
    const { session } = await signInAs('ann');
    expect((await scim('GET', path)).body['active']).toBe(true);
    expect((await patch(path, { op: 'replace', path: 'externalId', value: 'ann' })).body['active']).toBe(false);
    expect(await statuses(session)).toEqual([401]);
  });

  test('is not confirmed if Okta has reused the account for a new person, but still revokes its old holder', async () => {
    const leaver = await signInAs('ann');
    const path = await provision('ann');
    const profile = { issuer: userPolicy.issuer, subject: 'hire', name: 'Ann', email: 'ann@example.com' };
    await signIn(api, { ...profile, groups: ['members'] }, Infinity);
    expect((await scim('PUT', path, { userName: 'ann@example.com', active: false })).status).toBe(412);
    expect([(await scim('GET', path)).body['active'], ...(await statuses(leaver.session))]).toEqual([true, 401]);
  });

  test('revokes the person’s shared reports permanently', async () => {
    const { session } = await signInAs('ann');
    const path = await provision('ann');
    const { body } = await api.request('POST', '/api/v1/shared-reports', { ...session, body: { tag: 'sale' } });
    const { token } = body as { token: string };
    const read = async () => (await api.request('POST', '/api/v1/shared-reports:read', { body: { token } })).status;
    expect(await read()).toBe(200);
    for (const active of [false, true]) await setActive(path, active);
    await signInAs('ann');
    expect(await read()).toBe(404);
  });

  test('is confirmed if its address now belongs to a person with an account of their own', async () => {
    const { session } = await signInAs('ann');
    await provision('ann', { userName: 'ann.lee' });
    const path = await provision('leaver', { userName: 'ann@example.com' });
    expect([(await setActive(path, false)).status, ...(await statuses(session))]).toEqual([200, 200]);
  });

  test('stays with the leaver if their account is given to a new person', async () => {
    const path = await provision('leaver', { active: false });
    await patch(path, { op: 'replace', value: { externalId: 'hire', active: true } });
    await expect(signInAs('leaver')).rejects.toThrow('deactivated');
    const { session } = await signInAs('hire');
    await setActive(path, false);
    expect(await statuses(session)).toEqual([401]);
  });

  test('matches the object ID if oidc.scimClaim is oid, and never a user of another issuer', async () => {
    const dependencies = { ...fakeDependencies(api.shards), random: new SystemRandom() };
    const stores = { ...api, users: new Users(dependencies, { ...userPolicy, scimClaim: 'oid' }) };
    const profile = { issuer: userPolicy.issuer, subject: 's', objectId: 'o', name: 'n', groups: ['members'] };
    const { token } = await signIn(stores, profile, 1000);
    await new ScimUsers(dependencies, stores).create({ userName: 'ann', externalId: 'o', active: false }, options);
    expect(api.sessions.verify(token)).toBeUndefined();
    await expect(signIn(stores, profile, 1000)).rejects.toThrow('deactivated');
    await signIn(stores, { ...profile, subject: 'o', objectId: 'other' }, 1000);
    expect(stores.users.roleOf({ ...profile, objectId: undefined })).toBeUndefined();
    const issuer = 'https://next.example.com';
    await signIn(
      { ...api, users: new Users(dependencies, { ...userPolicy, issuer }) },
      { ...profile, issuer, subject: 'o' },
      1000,
    );
  });

  test('is audited', async () => {
    const { id } = await signInAs('ann');
    const path = await provision('ann');
    await setActive(path, false);
    await provision('stranger', { active: false });
    const lostRole = expect.objectContaining({ previousRole: 'member', role: 'none' });
    const details = { userName: 'ann@example.com', active: false, matchedUsers: 1 };
    expect((await api.request('GET', '/api/v1/events', admin)).body).toMatchObject({
      events: expect.arrayContaining([
        expect.objectContaining({ type: 'user.changed', actor: 'root', target: `user:${id}`, details: lostRole }),
        expect.objectContaining({ actor: 'root', subject: `PATCH /scim/v2${path}`, target: 'scim:ann', details }),
        expect.objectContaining({ target: 'scim:stranger', details: expect.objectContaining({ matchedUsers: 0 }) }),
      ]),
    });
  });
});

test('only admins and keys with the grant can use SCIM, and the grant allows nothing else', async () => {
  const issue = async (path: string, body: object, token = adminToken) =>
    ((await api.request('POST', `/api/v1/${path}`, { token, body })).body as { token: string }).token;
  const grants = ['write scim=users'];
  const key = await issue('api-keys', { name: 'okta', grants });
  const tokens = [
    key,
    'wrong',
    apiToken,
    await issue('tokens', { grants }, apiToken),
    await issue('api-keys', { name: 'e', role: 'editor' }),
  ];
  const responses = await Promise.all(tokens.map(async (token) => scim('GET', '/Users', undefined, token)));
  expect(responses.map(({ status }) => status)).toEqual([200, 401, 403, 403, 403]);
  expect((await api.request('GET', '/api/v1/users', { token: key })).status).toBe(403);
});

test('invalid requests are rejected with a SCIM error, and change nothing', async () => {
  const path = await provision('ann');
  const deactivate = { op: 'replace', path: 'active', value: false };
  for (const [response, status, scimType] of [
    [await scim('POST', '/Users', { userName: 'bob' }), 400, 'invalidValue'],
    [await scim('POST', '/Users', '{'), 400, 'invalidSyntax'],
    [await scim('POST', '/Users', { userName: 'ANN@example.com', externalId: 'bob' }), 409, 'uniqueness'],
    [await scim('POST', '/Users', { userName: 'bob', externalId: 'ann', active: false }), 409, 'uniqueness'],
    [await patch(path, { ...deactivate, value: 'no' }), 400, 'invalidValue'],
    [await patch(path, deactivate, { op: 'remove', path: 'externalId' }), 400, 'mutability'],
    [await patch(path, { ...deactivate, path: '/active' }), 400, 'invalidPath'],
    [await patch(path, { ...deactivate, op: 'move' }), 400, 'invalidSyntax'],
    [await scim('GET', '/Users?filter=userName+eq+"a"+or+active+eq+true'), 400, 'invalidFilter'],
    [await scim('GET', '/Users?filter=title+eq+"a"'), 400, 'invalidFilter'],
    [await setActive('/Users/unknown', false), 404, undefined],
    [await scim('GET', '/Roles'), 404, undefined],
  ] as const)
    expect([response.status, response.body['status'], response.body['scimType']]).toEqual([
      status,
      String(status),
      scimType,
    ]);
  expect(await find('active eq true')).toMatchObject({ totalResults: 1 });
});

test('accounts and users without index entries are found, and creates and lookups then read no list', async () => {
  await storeRecorded(api.shards, providerUser.rows);
  const cookie = `shortlink-session=${providerUser.sessionToken}`;
  const session = { token: undefined, headers: { cookie, 'x-shortlink-session': '1' } };
  const path = `/Users/${providerUser.accountId}`;
  expect(await statuses(session)).toEqual([200]);
  expect((await scim('POST', '/Users', { userName: 'ANN@example.com', externalId: 'twin' })).status).toBe(409);
  // The first deactivation builds the indexes of users and keys.
  await provision('leaver', { active: false });
  const reads = vi.spyOn(api.shards, 'read');
  await provision('bob');
  await provision('carl', { active: false });
  for (const filter of ['userName eq "Ann@example.com"', 'externalId eq "carl" and active eq false'])
    expect(await find(filter)).toMatchObject({ totalResults: 1 });
  const types = new Set(reads.mock.calls.flatMap(([, operations]) => operations.map(({ type }) => type)));
  expect([...types]).toEqual(['record']);
  await setActive(path, false);
  expect(await statuses(session)).toEqual([401]);
});

test('only one of two concurrent identical creates succeeds', async () => {
  const create = async () => api.scimUsers.create({ userName: 'ann', externalId: 'ann' }, options);
  const results = await Promise.allSettled([create(), create()]);
  expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
});

test('a deeply nested schema and an object in place of a number get 400', async () => {
  const nested = `${`{"${userSchema.id}":`.repeat(5000)}{}${'}'.repeat(5000)}`;
  const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/scim+json' };
  expect((await fetch(`${api.origin}/scim/v2/Users`, { method: 'POST', headers, body: nested })).status).toBe(400);
  expect((await scim('POST', '/.search', { count: { toString: 1 } })).status).toBe(400);
  expect((await scim('POST', '/Users', { [userSchema.id]: { userName: 'ann', externalId: '1' } })).status).toBe(201);
});

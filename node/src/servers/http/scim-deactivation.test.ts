// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';
import { providerUser, storeRecorded } from '../testing/recorded-people.ts';
import { signedIn } from '../testing/signed-in.ts';
import type { SingleSignOn } from './access/sign-in-handlers.ts';

const admin = { token: adminToken };
const read = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const singleSignOn = { publicUrl: 'https://links.example.com' } as SingleSignOn;
let api: ApiFixture;
beforeEach(async () => {
  api = await startApi({ eventsKeepMs: 86_400_000, singleSignOn });
  api.shards.nowMs = Date.now();
});
afterEach(async () => api.server.close());

const signInAs = async (name: string) => signedIn(api, name, ['members']);

/** Creates the account of the person "ann", and returns a function that patches it. */
async function provision(userName: string) {
  const { body } = await api.request('POST', '/scim/v2/Users', { ...admin, body: { userName, externalId: 'ann' } });
  const path = `/scim/v2/Users/${(body as { id: string }).id}`;
  return async (value: object) =>
    api.request('PATCH', path, { ...admin, body: { Operations: [{ op: 'replace', value }] } });
}

async function events(type: string) {
  const { body } = await api.request('GET', `/api/v1/events?type=${type}`, admin);
  return (body as { events: readonly { details?: Readonly<Record<string, unknown>> }[] }).events;
}

test.each(['ann@example.com', 'alee'])(
  'a request that deactivates the account %s and changes its externalId deactivates both IDs',
  async (userName) => {
    const { session } = await signInAs('ann');
    const patch = await provision(userName);
    expect(await patch({ externalId: 'new', active: false })).toMatchObject({ status: 200, body: { active: false } });
    expect((await api.request('GET', '/api/v1/session', session)).status).toBe(401);
    await expect(signInAs('new')).rejects.toThrow('deactivated');
    expect((await events('admin.request')).at(-1)?.details).toMatchObject({ matchedUsers: 1 });
    await patch({ active: true });
    await signInAs('new');
    await expect(signInAs('ann')).rejects.toThrow('deactivated');
  },
);

test('a deactivation that fails after it took effect is audited once when it is repeated', async () => {
  await signInAs('ann');
  const patch = await provision('alee');
  vi.spyOn(api.users, 'withExternalId').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
  expect((await patch({ active: false })).status).toBe(503);
  await expect(signInAs('ann')).rejects.toThrow('deactivated');
  for (let i = 0; i < 2; i++) expect((await patch({ active: false })).status).toBe(200);
  expect((await events('user.changed')).map(({ details }) => details?.['role'])).toEqual(['member', 'none']);
});

test('an account deactivates the guest at its address only when it becomes inactive', async () => {
  const invite = async () =>
    api.request('POST', '/api/v1/users', { ...admin, body: { email: 'ann@example.com', role: 'member' } });
  const guests = async () => (await api.users.list({ limit: 10, after: undefined }, read)).users;
  await invite();
  const patch = await provision('ann@example.com');
  await patch({ userName: 'deleted-ann', active: false });
  expect((await events('admin.request')).at(-1)?.details).toMatchObject({ matchedUsers: 1 });
  const [leaver] = await guests();
  expect(leaver).toMatchObject({ isDeactivated: true });
  await api.request('DELETE', `/api/v1/users/${leaver?.id}`, admin);
  await invite();
  expect(await patch({ userName: 'ann@example.com', active: false })).toMatchObject({ body: { active: false } });
  expect(await guests()).toMatchObject([{ isDeactivated: false }]);
});

test('a deactivation that races with a change of the externalId covers the new one', async () => {
  const patch = await provision('alee');
  const add = api.users.deactivations.add.bind(api.users.deactivations);
  vi.spyOn(api.users.deactivations, 'add').mockImplementationOnce(async (...request) => {
    await patch({ externalId: 'new' });
    return add(...request);
  });
  expect(await patch({ active: false })).toMatchObject({ body: { externalId: 'new', active: false } });
  await expect(signInAs('new')).rejects.toThrow('deactivated');
});

test('a recorded deactivation that has only its time denies a sign-in', async () => {
  await storeRecorded(api.shards, providerUser.rows);
  await expect(signInAs('bob')).rejects.toThrow('deactivated');
});

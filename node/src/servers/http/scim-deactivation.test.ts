// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';
import { signedIn } from '../testing/signed-in.ts';
import type { SingleSignOn } from './access/sign-in-handlers.ts';

const admin = { token: adminToken };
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

test('below feature level 7, a deactivation has the format of release 0.5', async () => {
  api.shards.level = 6;
  const options = { deadlineMs: Infinity };
  await api.users.deactivations.set('ann', true, options);
  expect(await api.users.deactivations.get('ann', options)).toStrictEqual({ atMs: expect.any(Number) });
});

// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { email, startPeople, statusOf } from '../../testing/people-fixture.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

test.for(['an invitation', 'single sign-on'])(
  'a key for the former address of someone with %s whom SCIM renamed is not theirs',
  async (method) => {
    const { api, invite, singleSignOn, addPerson } = await startPeople();
    const { userId } = method === 'an invitation' ? await invite() : await (await singleSignOn()).getSession();
    const account = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
    expect((await addPerson()).holderId).toBe(userId);
    await api.scimUsers.update(account.id, (old) => ({ ...old, userName: 'lee@example.com' }), options);
    expect((await addPerson()).holderId).not.toBe(userId);
  },
);

test.for(['recorded', 'unknown'])(
  'an application key whose person is %s does not act as the holder of a new key',
  async (person) => {
    const { api, admin, addPerson, using, singleSignOn } = await startPeople();
    const { userId: leaverId = '' } = await (await singleSignOn()).getSession();
    const left = await admin.createApiKey({
      body: { name: 'left', role: 'member', creatorId: email, application: true },
    });
    await admin.deleteUser({ id: leaverId });
    // Such a stored key need not name its person.
    if (person === 'unknown') await api.apiKeys.reassign(left.id, { holderId: undefined }, options);
    const key = await addPerson();
    const { holderId: id = '' } = key;
    await admin.setTeam({ name: 'sales', body: { members: [`person:${id}`] } });
    const given = await admin.createLink({ body: { url, creatorId: `person:${id}` } });
    await admin.createApiKey({ body: { name: 'second', role: 'member', creatorId: `person:${id}` } });
    await admin.revokeApiKey({ id: key.id });
    const successor = await singleSignOn({}, 'successor');
    for (const { code } of [given, await successor.createLink({ body: { url } })]) {
      expect(await statusOf(successor.getLink({ code }))).toBe(200);
      expect(await statusOf(using(left).getLink({ code }))).toBe(404);
    }
    expect((await using(left).listTeams()).teams).toEqual([]);
  },
);
